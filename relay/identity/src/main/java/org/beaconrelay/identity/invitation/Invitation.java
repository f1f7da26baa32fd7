package org.beaconrelay.identity.invitation;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import org.beaconrelay.base.pki.PkiException;
import org.beaconrelay.endpoint.tls.EndpointIdentity;
import org.jspecify.annotations.Nullable;

/// An invitation: all that a broker needs to get a certificate from its bridge.
///
/// Its text is one line: the prefix of its [Kind] and URL-safe base64 of a zlib stream (RFC 1950),
/// whose checksum detects an incomplete copy.
///
/// **Thread:** immutable.
///
/// @param relay options that say where the relay is, and how the broker authenticates it
/// @param bridgeCa the CA certificate whose hash is the info_hash
/// @param certificate an enrolment certificate: see [org.beaconrelay.protocol.EnrolmentMark]
/// @param key an EC key, the private key of `certificate`
public record Invitation(
    SequencedMap<String, String> relay,
    X509Certificate bridgeCa,
    X509Certificate certificate,
    PrivateKey key,
    Kind kind) {
  /// Who can use an invitation. The position is its first byte.
  public enum Kind {
    /// The first broker that comes.
    ONE_TIME("beacon1_"),
    /// Any number of brokers.
    REUSABLE("beacon1_"),
    /// Any broker whose token passes a [Login]. It has a prefix of its own, so that tools can
    /// refuse the others in a place that is not secret.
    JOIN("beaconjoin1_");

    private final String prefix;

    Kind(String prefix) {
      this.prefix = prefix;
    }
  }

  /// The start of an invitation of any kind.
  private static final Pattern PREFIX = Pattern.compile("beacon(join)?1_");

  private static final int MAX_BYTES = 1 << 16;
  private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9_-]+");

  /// The characters that mail programs put into a long line: blanks of all kinds, line ends, `>` in
  /// front of a quoted line, `=` at a soft break, and soft hyphens.
  private static final Pattern WRAPPING = Pattern.compile("[\\s\\p{Z}\\p{Cf}>=]+");

  /// The invitation as one line of text. It contains the private key.
  public String toText() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(new DeflaterOutputStream(bytes))) {
      out.writeByte(kind.ordinal());
      Fields.write(out, relay);
      Fields.write(out, bridgeCa);
      Fields.write(out, certificate);
      Fields.write(out, key.getEncoded());
    } catch (IOException e) {
      throw new IllegalStateException("an array takes all bytes", e);
    }
    return kind.prefix
        + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.toByteArray());
  }

  /// Finds the invitation in a text, such as a whole mail.
  ///
  /// @throws PkiException if there is none, or more than one, or if a part of it is missing or
  ///   changed; the message contains nothing of it
  public static Invitation parse(String text) throws PkiException {
    String joined = WRAPPING.matcher(text).replaceAll("");
    Set<Invitation> found = new HashSet<>();
    Matcher prefix = PREFIX.matcher(joined);
    if (!prefix.find()) {
      throw new PkiException(
          "is not an invitation, nor a file with one: `beacon invite NAME` at the bridge prints it."
              + " It begins with beacon1_ or beaconjoin1_");
    }
    do {
      Matcher base64 = BASE64.matcher(joined).region(prefix.end(), joined.length());
      Invitation invitation = base64.lookingAt() ? decode(base64.group()) : null;
      if (invitation != null && invitation.kind.prefix.equals(prefix.group())) {
        found.add(invitation);
      }
    } while (prefix.find());
    if (found.isEmpty()) {
      throw new PkiException("is damaged: copy the whole line again");
    }
    if (found.size() > 1) {
      throw new PkiException("has several invitations: keep only the one for this broker");
    }
    return found.iterator().next();
  }

  /// @param base64 with any text behind it, which does not matter: the zlib stream has its own end
  /// @return null if a part of it is missing or changed
  private static @Nullable Invitation decode(String base64) {
    int length = base64.length() % 4 == 1 ? base64.length() - 1 : base64.length();
    byte[] bytes = Base64.getUrlDecoder().decode(base64.substring(0, length));
    try {
      byte[] fields =
          new InflaterInputStream(new ByteArrayInputStream(bytes)).readNBytes(MAX_BYTES);
      DataInputStream in = new DataInputStream(new ByteArrayInputStream(fields));
      int kind = in.readUnsignedByte();
      if (kind >= Kind.values().length) {
        return null;
      }
      return new Invitation(
          Fields.readSettings(in),
          Fields.readCertificate(in),
          Fields.readCertificate(in),
          KeyFactory.getInstance("EC")
              .generatePrivate(new PKCS8EncodedKeySpec(Fields.readBytes(in))),
          Kind.values()[kind]);
    } catch (IOException | GeneralSecurityException | IllegalArgumentException _) {
      return null; // without the cause, because parsers quote their input
    }
  }

  Invitation withRelay(SequencedMap<String, String> other) {
    return new Invitation(other, bridgeCa, certificate, key, kind);
  }

  /// Whether several brokers can use it.
  public boolean reusable() {
    return kind != Kind.ONE_TIME;
  }

  /// With this, a broker can connect to a bridge, and do nothing but enrol.
  public EndpointIdentity identity() {
    return new EndpointIdentity(bridgeCa, List.of(certificate), key);
  }

  @Override
  public String toString() {
    return "Invitation[hidden]";
  }
}
