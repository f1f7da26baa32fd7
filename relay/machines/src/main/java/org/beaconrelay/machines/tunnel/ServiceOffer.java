package org.beaconrelay.machines.tunnel;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.beaconrelay.machines.session.ProtocolException;

/// The list of services that a bridge offers a broker, and the payload of the SERVICES frame. It
/// also decides which service a broker gets if it names none.
///
/// On the wire, each name follows its length (1 byte). An empty name marks the name before it as
/// the default service. Bridges of 0.8.0 do not mark an only service, so that is also the default
/// one if its name is a port, unless the name comes twice.
///
/// @param defaultName the one of `names` that is the default service; empty if there is none
public record ServiceOffer(SortedSet<String> names, String defaultName) {
  /// The number of names that always fit into the frame.
  public static final int MAX_SERVICES = 60;

  public static final ServiceOffer NONE = new ServiceOffer(List.of());

  /// The name that a broker asks for in place of an empty one, if the offer has no default service.
  /// The bridge then refuses the caller, and names the broker in its log.
  public static final String NO_DEFAULT = "0";

  public static final String NO_DEFAULT_PROBLEM =
      "--listen names no service, and a bridge offers this broker no default service";

  private static final Pattern PORT = Pattern.compile("[0-9]{1,5}|unix");
  private static final String DEFAULT = "default:";

  /// The offer in an enrolment. Its names are no services: they say that the bridge accepts a new
  /// key at each renewal, the broker's options report, and a token. A broker needs all three.
  public static final ServiceOffer ENROLMENT =
      new ServiceOffer(List.of("new-key", "report", "token"));

  public ServiceOffer(Collection<String> names) {
    this(new TreeSet<>(names), "");
  }

  /// Whether it has this service. An empty name means the default service.
  public boolean has(String name) {
    return names.contains(resolve(name));
  }

  /// The request that a broker sends to this bridge for a caller.
  ///
  /// A bridge of 0.8.0 can answer an empty name with its only service, even if that has a name. It
  /// never does so if it offers a service that is called [#NO_DEFAULT].
  public OpenRequest requestFor(OpenRequest wanted) {
    return wanted.service().isEmpty() && !has("") && !has(NO_DEFAULT)
        ? new OpenRequest(NO_DEFAULT, wanted.caller())
        : wanted;
  }

  /// The advice for a listener without a name, if this offer has no default service.
  public String adviceWithoutDefault() {
    String orDefault =
        "give a bridge a --service without a name, and ask its operator to allow that with `beacon"
            + " change`";
    return switch (names.size()) {
      case 0 -> "To use it, " + orDefault;
      case 1 -> "Write --listen ADDRESS=%s, or %s".formatted(this, orDefault);
      default -> "Write --listen ADDRESS=NAME with one of %s, or %s".formatted(this, orDefault);
    };
  }

  /// The whole message for that case.
  public String explainNoDefault() {
    return NO_DEFAULT_PROBLEM + ". " + adviceWithoutDefault();
  }

  /// The name of the service that a broker means by `name`.
  public String resolve(String name) {
    return name.isEmpty() ? defaultName : name;
  }

  /// Whether a bridge could have given this name to a service without one.
  public static boolean isPort(String name) {
    return PORT.matcher(name).matches();
  }

  /// The entry for a default service in a broker's list of allowed services, such as
  /// `default:8200`. No service can have that name, so no other service can match the entry.
  public static String listedDefault(String port) {
    return DEFAULT + port;
  }

  /// Whether this entry of a broker's list is a [#listedDefault].
  public static boolean isListedDefault(String entry) {
    return entry.startsWith(DEFAULT) && isPort(nameOfListed(entry));
  }

  /// The name by which brokers ask for this entry of their list.
  public static String nameOfListed(String entry) {
    return entry.startsWith(DEFAULT) ? entry.substring(DEFAULT.length()) : entry;
  }

  /// The entry for this service in a broker's list of allowed services.
  public String listed(String name) {
    return !name.isEmpty() && name.equals(defaultName) ? listedDefault(name) : name;
  }

  /// The services of this offer that a broker may use.
  ///
  /// @param allowed names, or a [#listedDefault]; empty for all
  public ServiceOffer limitedTo(Set<String> allowed) {
    return allowed.isEmpty()
        ? this
        : only(
            names.stream()
                .filter(name -> allowed.contains(name) || allowed.contains(listed(name)))
                .collect(Collectors.toSet()));
  }

  /// The services of this offer that are among `kept`.
  public ServiceOffer only(Set<String> kept) {
    SortedSet<String> left = new TreeSet<>(names);
    left.retainAll(kept);
    return new ServiceOffer(left, left.contains(defaultName) ? defaultName : "");
  }

  /// Whether both offers have a default service, and call it the same.
  public boolean hasSameDefault(ServiceOffer other) {
    return has("") && other.has("") && defaultName.equals(other.defaultName);
  }

  public byte[] toBytes() {
    ByteBuf out = Unpooled.buffer();
    for (String name : names) {
      out.writeByte(name.length()).writeCharSequence(name, StandardCharsets.US_ASCII);
      if (!name.isEmpty() && name.equals(defaultName)) {
        out.writeByte(0);
      }
    }
    if (defaultName.isEmpty() && isOnlyAPort(names)) {
      out.writeBytes(ByteBufUtil.getBytes(out));
    }
    return ByteBufUtil.getBytes(out);
  }

  /// @throws ProtocolException if the payload is not as described above
  public static ServiceOffer read(ByteBuf in) throws ProtocolException {
    SortedSet<String> names = new TreeSet<>();
    String previous = "";
    String defaultName = "";
    boolean isRepeated = false;
    while (in.isReadable()) {
      int length = in.readUnsignedByte();
      if (in.readableBytes() < length) {
        throw new ProtocolException("the bridge sent a damaged list of services");
      }
      String name = in.readString(length, StandardCharsets.US_ASCII);
      if (!OpenRequest.isName(name)) {
        throw new ProtocolException("the bridge sent an invalid service name");
      }
      if (name.isEmpty() && !previous.isEmpty()) {
        defaultName = previous;
      } else {
        isRepeated |= !names.add(name);
      }
      previous = name;
    }
    return new ServiceOffer(names, isOnlyAPort(names) && !isRepeated ? names.first() : defaultName);
  }

  private static boolean isOnlyAPort(SortedSet<String> names) {
    return names.size() == 1 && isPort(names.first());
  }

  /// The names for a message, such as `8200 (default), db`.
  @Override
  public String toString() {
    return names.stream()
        .map(name -> name.equals(defaultName) && names.size() > 1 ? name + " (default)" : name)
        .collect(Collectors.joining(", "));
  }
}
