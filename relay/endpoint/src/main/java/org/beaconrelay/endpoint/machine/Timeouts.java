package org.beaconrelay.endpoint.machine;

import java.time.Duration;

/// All times that the state machines of bridge and broker wait.
public final class Timeouts {
  // ---- connections

  /// OPEN waits so long for the caller's first bytes, so that they travel with it.
  public static final Duration FIRST_BYTES = Duration.ofNanos(500_000);

  /// A CONFIRM waits so long for DATA that makes it unnecessary.
  public static final long CONFIRM_DELAY_MS = 200;

  /// How long a connection can be without a tunnel, and how long a bridge keeps an unused session.
  public static final long RESUME_MS = 60_000;

  /// How long the data in front of a reset can stand still before it is discarded.
  public static final long LAST_DATA_MS = 5_000;

  /// The same if it is complete, because a FIN came before the reset.
  public static final long COMPLETE_DATA_MS = 30_000;

  /// A pause of this length counts as the end of an answer.
  public static final long ANSWER_PAUSE_MS = 1_000;

  /// How often a session looks at what has no event: other sessions' use of memory, and tunnels and
  /// sessions that end when they are empty.
  public static final long POLL_MS = 200;

  // ---- tunnels

  /// A tunnel that has received nothing for so long sends a PING. That also keeps proxies, load
  /// balancers and address translation from cutting it.
  public static final long KEEPALIVE_MS = 4_000;

  /// The same while a tunnel of its session waits for an answer.
  public static final long PROBE_MS = 1_000;

  /// A tunnel is dead if nothing arrives for so long after a PING.
  public static final long DEAD_PATH_MS = 5_000;

  /// A tunnel is replaced so long before a certificate expires. One that begins later than twice
  /// this time before is replaced halfway.
  public static final long EXPIRY_MARGIN_MS = 60_000;

  /// How long a broker has to read why it is denied.
  public static final long DENIED_MS = 1_000;

  // ---- the broker

  /// If a relay has not accepted the TCP connection by then, the next one is tried too (RFC 8305,
  /// section 5).
  public static final long CONNECT_HEAD_START_MS = 250;

  /// The same if it has, but there is no tunnel yet. The bridge may wait at another relay.
  public static final long PAIRING_HEAD_START_MS = 2_000;

  /// When a broker that waits at a relay reports that there is no bridge. Links that a busy bridge
  /// replaces are back earlier.
  public static final long NO_BRIDGE_MS = 1_000;

  /// How long the addresses of the relays are used, and how long a dial waits for new ones.
  public static final long LOOKUP_MS = 1_000;

  /// How long a broker waits for the bridge's HELLO.
  public static final long BRIDGE_HELLO_MS = 3_000;

  /// The least time between two shared tunnels of an event loop. It bounds the handshakes while
  /// tunnels lead to the wrong bridge, or end at once.
  public static final long TUNNEL_INTERVAL_MS = 500;

  /// The pause after a failed attempt to get a tunnel through a second relay, and after a bridge
  /// has denied access for good.
  public static final long SLOW_RETRY_MS = 5_000;

  /// A relay through which a tunnel was lost is tried last for so long: one that stands still
  /// accepts connections, but does not answer.
  public static final long SUSPICION_MS = 10_000;

  /// A session's bridge is gone if the broker has met only others for so long.
  public static final long BRIDGE_GONE_MS = 5_000;

  /// How long connections look for another relay while theirs stops.
  public static final long OTHER_RELAY_MS = 800;

  /// How long a caller waits for the next bridge while one stops. That one can take its whole drain
  /// timeout.
  public static final long SUCCESSOR_MS = 5_000;

  /// How often the load of an event loop and of its connections is measured.
  public static final long LOAD_MS = 1_000;

  /// How long a tunnel or session stays that is no longer needed.
  public static final long SURPLUS_MS = 10_000;

  /// How often tunnels of `beacon-tunnel/1` are checked. Two or three checks find out that the host
  /// of a bridge is gone.
  public static final long SINGLE_TUNNEL_CHECK_MS = 5_000;

  // ---- the bridge

  /// How long a shared tunnel may be without the broker's HELLO, and how long an enrolment may
  /// take.
  public static final long BROKER_HELLO_MS = 10_000;

  /// The least time for a broker's handshake, however many links are paired after it.
  public static final long HANDSHAKE_GRACE_MS = 2_000;

  /// The least average time between new links while no counterpart is a broker. It limits the load
  /// that strangers can cause. It must be short: brokers that arrive while no link waits queue at
  /// the relay, which serves the newest first.
  public static final long STRANGER_INTERVAL_MS = 20;

  /// How often a bridge replaces a waiting link while connections need a tunnel.
  public static final long LINK_RENEWAL_MS = 600;

  /// How long it does that for connections whose tunnel retires, but still works.
  public static final long REPLACEMENT_MS = 10_000;

  /// How often the access of each broker is checked.
  public static final long ACCESS_CHECK_MS = 1_000;

  /// Access ends if it could not be checked for so long, because it may have been revoked.
  public static final long UNCHECKED_MS = 30_000;

  /// How long a connection waits for another one to end while the limit is reached.
  public static final long ROOM_MS = 30_000;

  /// How long it waits before it displaces one that exceeds the share of another broker.
  public static final long DISPLACE_MS = 5_000;

  /// How long a broker has to close an idle tunnel itself.
  public static final long RETIRE_MS = 2_000;

  /// How often a bridge looks for tunnels with expired certificates, and brokers that have gone.
  public static final long SWEEP_MS = 10_000;

  /// How long an OPEN can be on its way after the bridge has sent STOP.
  public static final long STOP_MS = 5_000;

  private Timeouts() {}
}
