package org.beaconrelay.cluster;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.beaconrelay.base.text.Messages;
import org.beaconrelay.base.threads.Failures;
import org.beaconrelay.base.threads.Waits;
import org.beaconrelay.cluster.ClusterSettings.MemberName;
import org.beaconrelay.server.Addresses;
import org.beaconrelay.server.ReplicaLinks;
import org.beaconrelay.server.rendezvous.Liveness;
import org.beaconrelay.server.replicas.Offer;
import org.beaconrelay.server.replicas.Offers;
import org.beaconrelay.server.replicas.RemoteBridge;

/// A member of a cluster: keeps one connection to every other member, and tells it which bridge
/// links wait here. There is no leader and no quorum: a member that is alone serves what it has.
///
/// **Thread:** any. **Owns:** a listening socket, and the connections to other members.
public final class Cluster implements Offers.Listener, AutoCloseable {
  private static final Duration LOOKUP_INTERVAL = Duration.ofSeconds(1);
  private static final Duration ACCEPT_PAUSE = Duration.ofMillis(50);
  private static final int CONNECT_TIMEOUT_MS = 1_000;

  /// How long a member still counts after its connection has ended. If both members have connected
  /// at the same time, the other connection replaces it.
  private static final Duration REPLACEMENT_TIME = Duration.ofMillis(200);

  /// Accepted connections that are not authenticated yet. At the limit the oldest is closed, so
  /// that strangers cannot keep members out.
  private static final int MAX_STRANGERS = 64;

  private final ClusterSettings settings;
  private final ReplicaLinks links;
  private final Messages log;
  private final MemberProblems problems;
  private final ServerSocket server;
  private final Hello own;
  private final Members members;

  /// The connections that get changes: the sessions of `members`, in a form that needs no lock.
  private final List<ReplicaSession> listeners = new CopyOnWriteArrayList<>();

  private final SequencedSet<Socket> strangers = new LinkedHashSet<>();

  /// The id of the member that was last found at an address.
  private final Map<InetSocketAddress, Long> found = new ConcurrentHashMap<>();

  /// The addresses that other members have dialled to reach this one. Behind NAT, it may not reach
  /// them itself. It still dials them, because an address can move to another member.
  private final Set<String> ownAddresses = ConcurrentHashMap.newKeySet();

  private final Set<InetSocketAddress> dialling = ConcurrentHashMap.newKeySet();
  private final AtomicLong strangerCount = new AtomicLong();
  private final Thread search;
  private volatile Map<MemberName, List<InetSocketAddress>> named = Map.of();
  private volatile boolean closed;

  private Cluster(ServerSocket server, ClusterSettings settings, ReplicaLinks links, Messages log) {
    this.server = server;
    this.settings = settings;
    this.links = links;
    this.log = log;
    this.problems = new MemberProblems(log);
    long id = new SecureRandom().nextLong();
    this.own =
        new Hello(settings.requireProof(), server.getLocalPort(), links.hopAddress().getPort(), id);
    this.members = new Members(id);
    this.search =
        Thread.ofVirtual().name("beacon-cluster").unstarted(Failures.retrying(this::search));
  }

  /// Opens the port for other members. Call it before the relay starts, so that a port in use is
  /// reported in time.
  public static ServerSocket listen(InetSocketAddress address) throws IOException {
    return new ServerSocket(address.getPort(), /* backlog= */ 0, address.getAddress());
  }

  /// Joins the other members.
  ///
  /// @param server accepts their connections
  /// @param links the links of the relay
  public static Cluster start(
      ServerSocket server, ClusterSettings settings, ReplicaLinks links, Messages log) {
    Cluster cluster = new Cluster(server, settings, links, log);
    links.offers().setListener(cluster);
    Thread.ofVirtual().name("beacon-cluster-accept").start(Failures.retrying(cluster::accept));
    cluster.search.start();
    return cluster;
  }

  // ---- connect to members

  private void search() {
    do {
      named = MemberAddresses.of(settings);
      Set<InetSocketAddress> addresses = new LinkedHashSet<>();
      named.values().forEach(addresses::addAll);
      found.keySet().retainAll(addresses);
      for (InetSocketAddress address : addresses) {
        if (!isFound(address) && dialling.add(address)) {
          try {
            startThread(() -> dial(address));
          } catch (OutOfMemoryError noThread) {
            dialling.remove(address);
            throw noThread;
          }
        }
      }
    } while (Waits.sleep(LOOKUP_INTERVAL)); // close() interrupts it
  }

  /// Whether the address has led to this member, or to one that is connected.
  private boolean isFound(InetSocketAddress address) {
    Long id = found.get(address);
    return id != null && members.contains(id);
  }

  private boolean isOwn(InetSocketAddress address) {
    return ownAddresses.contains(Addresses.format(address));
  }

  private void dial(InetSocketAddress address) {
    try (Socket socket = new Socket()) {
      InetSocketAddress listen = settings.listen();
      if (!listen.getAddress().isAnyLocalAddress()) {
        // Members connect their hops to the address that they see.
        socket.bind(new InetSocketAddress(listen.getAddress(), 0));
      }
      socket.connect(address, CONNECT_TIMEOUT_MS);
      ReplicaSession session = open(socket, true);
      found.put(address, session.id());
      if (session.id() != own.id()) {
        ownAddresses.remove(Addresses.format(address)); // a mapped port has moved
      }
      problems.solved(address);
      dialling.remove(address);
      serve(session);
    } catch (UnfitMemberException e) {
      problems.unfit(address, String.valueOf(e.getMessage()));
    } catch (IOException e) {
      if (!isOwn(address)) {
        problems.unreachable(address, String.valueOf(e.getMessage()));
      }
    } finally {
      dialling.remove(address);
    }
  }

  // ---- accept members

  private void accept() {
    while (!closed) {
      try {
        Socket socket = server.accept();
        admit(socket);
        startThread(() -> welcome(socket));
      } catch (IOException _) {
        Waits.sleep(ACCEPT_PAUSE); // closed, or out of descriptors
      }
    }
  }

  private ReplicaSession open(Socket socket, boolean dialled) throws IOException {
    MemberConnection connection = MemberConnection.open(socket, dialled, settings.tls().get(), own);
    if (connection.ownAddress() != null) {
      ownAddresses.add(connection.ownAddress());
    }
    return new ReplicaSession(connection, links);
  }

  /// Each message wakes a thread, which costs several times as much CPU with virtual threads.
  private static void startThread(Runnable task) {
    Thread.ofPlatform().daemon().name("beacon-member").start(task);
  }

  private void admit(Socket socket) throws IOException {
    synchronized (strangers) {
      if (strangers.size() >= MAX_STRANGERS) {
        strangers.removeFirst().close();
      }
      strangers.add(socket);
    }
  }

  private void welcome(Socket socket) {
    try (socket) {
      ReplicaSession session;
      try {
        session = open(socket, false);
      } catch (UnfitMemberException e) {
        strangerCount.incrementAndGet();
        problems.unfit(
            new InetSocketAddress(socket.getInetAddress(), 0), String.valueOf(e.getMessage()));
        return;
      } catch (IOException _) {
        strangerCount.incrementAndGet();
        return;
      } finally {
        synchronized (strangers) {
          strangers.remove(socket);
        }
      }
      serve(session);
    } catch (IOException _) {
      // Closing the socket has released its descriptor.
    }
  }

  // ---- connected members

  private void serve(ReplicaSession session) {
    if (session.id() == own.id()) {
      return;
    }
    ownAddresses.remove(Addresses.format(session.address()));
    ReplicaSession unused = members.add(session);
    if (unused != null) {
      unused.close();
    }
    if (unused == session) {
      return;
    }
    listeners.add(session);
    if (closed) {
      session.close();
    }
    String why = "this replica has had an error";
    try {
      if (unused == null) {
        log.inform(
            "cluster: replica %s has joined: replicas=%d"
                .formatted(Addresses.format(session.address()), members.count()));
      }
      startThread(session::send);
      why = session.receive();
    } finally { // a member that stays listed is never dialled again
      listeners.remove(session);
      Waits.sleep(REPLACEMENT_TIME);
      if (members.remove(session) && !closed) {
        log.warn(
            "cluster: replica %s is gone: %s: replicas=%d"
                .formatted(Addresses.format(session.address()), why, members.count()));
      }
    }
  }

  /// Disconnects the members whose certificates [ClusterSettings#tls] has not accepted for `delay`,
  /// as after the removal of their CA. Pairs continue. Call it regularly, on one thread.
  public void endDistrusted(Duration delay) {
    for (ReplicaSession session : listeners) {
      session.closeIfDistrusted(settings.tls().get(), delay, System.nanoTime());
    }
  }

  @Override
  public void onChange(Offer offer, boolean isWithdrawn) {
    for (ReplicaSession session : listeners) {
      session.tell(offer, isWithdrawn);
    }
  }

  // ---- status

  /// Where it accepts other members.
  public InetSocketAddress address() {
    return (InetSocketAddress) server.getLocalSocketAddress();
  }

  /// The other members, by address.
  public List<MemberStatus> members() {
    return members.all().stream()
        .map(
            session ->
                new MemberStatus(
                    session.address(), session.liveness() == Liveness.ALIVE, session.knownLinks()))
        .sorted(Comparator.comparing(member -> Addresses.format(member.address())))
        .toList();
  }

  /// Passes on each bridge link that waits at another member, with the address of that member.
  public void forEachRemoteBridge(BiConsumer<InetSocketAddress, RemoteBridge> consumer) {
    for (ReplicaSession session : members.all()) {
      InetSocketAddress address = session.address();
      session.knownBridges().forEach(bridge -> consumer.accept(address, bridge));
    }
  }

  /// The members that the settings name, and [#members] lacks.
  public List<AbsentMember> absentMembers() {
    List<InetSocketAddress> connected = members().stream().map(MemberStatus::address).toList();
    List<AbsentMember> absent = new ArrayList<>();
    named.forEach(
        (name, addresses) -> {
          if (addresses.isEmpty()) {
            absent.add(new AbsentMember(name.host(), "its name has no address"));
          }
          List<InetSocketAddress> present =
              addresses.stream()
                  .filter(
                      address -> isFound(address) || isOwn(address) || connected.contains(address))
                  .toList();
          addresses.stream()
              .filter(address -> !present.contains(address) && !isSecondAddress(address, present))
              .forEach(
                  address ->
                      absent.add(
                          new AbsentMember(Addresses.format(address), problems.latest(address))));
        });
    return absent.stream().distinct().toList();
  }

  /// Whether an address probably belongs to a member that is connected at another address. A name
  /// can have addresses of IPv4 and IPv6, and Debian gives a host's own name one on loopback.
  ///
  /// @param present of the same name
  private boolean isSecondAddress(InetSocketAddress address, List<InetSocketAddress> present) {
    InetAddress own = settings.listen().getAddress();
    InetAddress ip = address.getAddress();
    return (ip.isLoopbackAddress() && !own.isLoopbackAddress() && !own.isAnyLocalAddress())
        || (!present.isEmpty()
            && present.stream()
                .noneMatch(
                    other ->
                        other.getAddress() instanceof Inet4Address == ip instanceof Inet4Address));
  }

  /// How often a member has joined or left.
  public long changes() {
    return members.changes();
  }

  /// Connections that were closed because the other side did not authenticate as a member.
  public long strangers() {
    return strangerCount.get();
  }

  /// Leaves the cluster: other members forget the links of this relay at once. Pairs continue.
  @Override
  public void close() {
    closed = true;
    search.interrupt();
    try {
      server.close();
    } catch (IOException _) {
      // The descriptor is released anyway.
    }
    members.all().forEach(ReplicaSession::close);
  }
}
