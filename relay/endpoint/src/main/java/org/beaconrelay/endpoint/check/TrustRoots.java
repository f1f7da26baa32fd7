package org.beaconrelay.endpoint.check;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.beaconrelay.base.pki.Sha256;
import org.beaconrelay.endpoint.check.CheckReport.Kind;
import org.beaconrelay.endpoint.check.CheckReport.TrustRoot;

/// The certificates that a check has seen, each once.
///
/// **Thread:** confined to one.
final class TrustRoots {
  private final Set<TrustRoot> roots = new LinkedHashSet<>();

  /// @param which tells it from others of its kind; may be empty
  void add(Kind kind, String which, X509Certificate certificate) {
    String until = "valid until " + endOf(certificate);
    roots.add(
        new TrustRoot(
            kind, Sha256.of(certificate), which.isEmpty() ? until : which + ", " + until));
  }

  List<TrustRoot> toList() {
    return roots.stream().sorted(Comparator.comparing(TrustRoot::kind)).toList();
  }

  static Instant endOf(X509Certificate certificate) {
    return certificate.getNotAfter().toInstant();
  }
}
