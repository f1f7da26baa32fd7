package org.beaconrelay.endpoint.tls;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import javax.security.auth.x500.X500Principal;

/// Finds the names in a certificate that a relay would read in a proof of possession. By default
/// docs/protocol.md, section 7, allows none: no subjectAltName, and a subject that is empty or one
/// common name of hexadecimal digits. The common names `bridge` and `broker` are allowed too: the
/// announce says the same.
final class ShownNames {
  private static final String SUBJECT_ALT_NAME = "2.5.29.17";

  /// RFC 2253 escapes separators in the common name, so this pattern matches only a single
  /// attribute.
  private static final Pattern NAMELESS_SUBJECT =
      Pattern.compile("(CN=([0-9A-Fa-f]+|bridge|broker))?");

  /// The types of GeneralName by tag (RFC 5280, section 4.2.1.6).
  private static final List<String> KINDS =
      List.of(
          "other name", "email", "DNS", "X.400", "directory", "EDI", "URI", "IP", "registered ID");

  private ShownNames() {}

  /// Lists the names for messages: `subject CN=store, DNS store.example`.
  ///
  /// @return an empty string if there are none
  static String of(X509Certificate certificate) {
    List<String> names = new ArrayList<>();
    String subject = certificate.getSubjectX500Principal().getName(X500Principal.RFC2253);
    if (!NAMELESS_SUBJECT.matcher(subject).matches()) {
      names.add("subject " + subject);
    }
    if (certificate.getExtensionValue(SUBJECT_ALT_NAME) != null) {
      names.addAll(alternatives(certificate));
    }
    return String.join(", ", names);
  }

  private static List<String> alternatives(X509Certificate certificate) {
    try {
      Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
      if (alternatives != null) {
        return alternatives.stream().map(ShownNames::text).toList();
      }
    } catch (CertificateParsingException e) {
      // Report it, because the relay may be able to read it.
    }
    return List.of("a subjectAltName that cannot be read");
  }

  /// @param name the tag, then the value: a string, or bytes, of which only the type is shown
  private static String text(List<?> name) {
    String kind = KINDS.get((Integer) name.get(0));
    return name.get(1) instanceof String value ? kind + " " + value : kind;
  }
}
