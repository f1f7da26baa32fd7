package org.beaconrelay.machines.tunnel;

import static java.util.Objects.requireNonNull;
import static org.beaconrelay.machines.tunnel.FrameReader.requireFields;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.List;
import org.beaconrelay.machines.Events;
import org.beaconrelay.machines.ResetReason;
import org.beaconrelay.machines.session.BrokerSession;
import org.beaconrelay.machines.session.CounterRanges;
import org.beaconrelay.machines.session.EndKind;
import org.beaconrelay.machines.session.PeerBudget;
import org.beaconrelay.machines.session.ProtocolException;
import org.beaconrelay.machines.session.Request;
import org.jspecify.annotations.Nullable;

/// The broker's end of a [Tunnel]. It sends the first HELLO, passes the bridge's answers to the
/// session, and keeps the bridge's services and notices.
public final class BrokerTunnel extends Tunnel {
  /// The most sessions that a HELLO names. A tunnel cannot continue any other, so this must exceed
  /// the number of bridges that a broker uses. The frame has room for 256.
  public static final int MAX_WANTED = 16;

  /// The callbacks through which a tunnel reports to the broker's plan.
  public interface Owner {
    /// The bridge has accepted the broker, and has said which session the tunnel belongs to. The
    /// owner must call [#join] or [#close].
    ///
    /// @param continues whether the bridge still knows the session
    void onHello(SessionId id, boolean continues, ServiceOffer offer) throws ProtocolException;

    /// The connections are about to leave the tunnel.
    ///
    /// @param relayStops whether this is because the relay stops
    void onRetiring(boolean relayStops);

    /// The bridge has sent another [#notice] or [#fleetNotice].
    ///
    /// @param text the state of the bridge, in words
    void onNotice(String text);

    /// The bridge stops. The session gets no further connections.
    void onStop();

    /// The bridge has ended the session with all its connections.
    void onQuit(ResetReason reason);

    /// The tunnel has left its session, because its path is dead. The owner must close it before
    /// the session resets a connection for want of a tunnel.
    void onParked(IOException problem);

    /// The bridge has answered in a parked tunnel, which is in its session again.
    void onUnparked();

    void onEnd();
  }

  private final Owner owner;
  private ServiceOffer offer = ServiceOffer.NONE;
  private BridgeNotice notice = BridgeNotice.NONE;
  private int tag;
  private @Nullable BrokerSession session;
  private @Nullable TunnelGroup<BrokerTunnel> group;

  public BrokerTunnel(SecuredLink link, Events events, CounterRanges counters, Owner owner) {
    super(link, events, counters);
    this.owner = owner;
  }

  /// Sends the first frame.
  ///
  /// @param wanted the sessions that this tunnel could continue. The bridge takes the first one
  ///   that it knows.
  public void greet(List<SessionId> wanted, PeerBudget budget) {
    unread.chargeTo(budget);
    writer.brokerHello(wanted);
    flush();
  }

  /// Lets the tunnel carry the connections of a session.
  public void join(BrokerSession to, TunnelGroup<BrokerTunnel> among) {
    session = to;
    group = among;
    activate(to, among);
    among.add(this);
    inSession.distance.onRoundTrip(ageMs(), socket.loop().nowMs());
    measureRoundTrip(); // first, while no data is in front of it
    to.add(inSession);
  }

  /// Parks the last tunnel of a session with connections. A bridge that has only paused answers
  /// there first, and then needs no handshake with each of its brokers.
  @Override
  void onDeadPath(IOException problem) {
    socket.flush(); // the OPENs of connections whose other tunnel has just ended
    boolean isLast = requireNonNull(group).all().size() == 1;
    if (isLast && isActive() && !isIdle() && socket.pendingBytes() == 0) {
      park(problem);
      owner.onParked(problem);
    } else {
      fail(problem);
    }
  }

  @Override
  void unpark() {
    activate(requireNonNull(session), requireNonNull(group));
    group.add(this);
    session.add(inSession);
    owner.onUnparked();
  }

  @Override
  void onRoundTrip(long ms) {
    inSession.distance.onRoundTrip(ms, socket.loop().nowMs());
    if (inSession.distance.needsSamples()) {
      measureRoundTrip();
    }
  }

  /// See [MinRoundTrip#shortestMs].
  public long shortestRoundTripMs() {
    return inSession.distance.shortestMs();
  }

  /// Whether new connections of the session may use this tunnel.
  public boolean isUsable() {
    return isActive() && inSession.isUsable();
  }

  /// Words a caller's request for the offer of the tunnel that carries its OPEN. The bridge reads
  /// it by that offer, in which an empty name can mean another service than in the tunnel before.
  public static Request requestFor(OpenRequest wanted) {
    return tunnel -> ((BrokerTunnel) tunnel).offer.requestFor(wanted).toBytes();
  }

  /// Asks the bridge to refuse the connections to these services that wait for room. Call it only
  /// if its notice says that it is full.
  public void withdrawWaiting(ServiceOffer services) {
    writer.send(TunnelFrame.NOTICE, TunnelFrame.ROOM_ELSEWHERE, services.toBytes());
    flush();
  }

  /// The tag of the bridge, from its HELLO or DENIED; 0 if it has none.
  public int tag() {
    return tag;
  }

  public BridgeNotice notice() {
    return notice;
  }

  public FleetNotice fleetNotice() {
    return path.fleet();
  }

  @Override
  void onNotice(int kind, ByteBuf payload) throws ProtocolException {
    if (kind == TunnelFrame.OF_BRIDGE) {
      notice = BridgeNotice.read(payload);
      owner.onNotice(notice.text());
    } else if (kind == TunnelFrame.OF_FLEET) {
      path.onNoticeReceived(FleetNotice.read(payload));
      owner.onNotice(fleetNotice().text());
    }
  }

  @Override
  void onOther(TunnelFrame type, int number, ByteBuf in) throws IOException {
    switch (type) {
      case SERVICES -> offer = ServiceOffer.read(in);
      case HELLO -> {
        if (hasJoined()) {
          throw new ProtocolException("the bridge sent a second HELLO");
        }
        tag = number;
        requireFields(type, in, SessionId.LENGTH + 1);
        owner.onHello(SessionId.read(in), in.readBoolean(), offer);
      }
      case OPENED -> {
        requireFields(type, in, Integer.BYTES + 2 * Long.BYTES);
        requireNonNull(session)
            .receiveOpened(inSession, number, in.readInt(), in.readLong(), in.readLong());
      }
      case GONE -> {
        requireFields(type, in, Integer.BYTES);
        requireNonNull(session).receiveGone(inSession, number, in.readInt());
      }
      case REFUSED -> receiveEnd(type, number, in, EndKind.REFUSED);
      case STOP -> owner.onStop();
      case PONG -> {
        if (number < 0 && session != null) {
          session.receiveReceipt(inSession, -number);
        }
      }
      case QUIT -> {
        owner.onQuit(ResetReason.PEER_ENDED);
        close();
      }
      case DENIED -> {
        tag = hasJoined() ? tag : number;
        requireFields(type, in, 1);
        DeniedException denial = new DeniedException("this broker", DenyReason.of(in.readByte()));
        recordFailure(denial); // first, because the end of the session closes this tunnel
        owner.onQuit(ResetReason.DENIED);
        throw denial;
      }
      default -> throw new ProtocolException("the bridge sent %s".formatted(type));
    }
  }

  @Override
  void onRetiring(boolean relayStops) {
    owner.onRetiring(relayStops); // first, because an empty tunnel ends at once
    requireNonNull(session).retire(inSession);
  }

  @Override
  void onEnd() {
    owner.onEnd();
  }
}
