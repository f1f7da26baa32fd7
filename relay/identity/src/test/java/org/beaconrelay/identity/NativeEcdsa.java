package org.beaconrelay.identity;

import com.amazon.corretto.crypto.provider.AmazonCorrettoCryptoProvider;
import java.security.Provider;
import java.security.Security;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// Lets AWS-LC sign and verify, as it does in a real process. The JDK's ECDSA would take half of
/// the time of this module's tests. JUnit applies it to all of them: see pom.xml.
public final class NativeEcdsa extends Provider implements BeforeAllCallback {
  private static final long serialVersionUID = 1L;

  public NativeEcdsa() {
    super("NativeEcdsa", "1", "ECDSA by AWS-LC");
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    if (AmazonCorrettoCryptoProvider.INSTANCE.getLoadingError() == null) {
      Security.insertProviderAt(this, 1); // does nothing the second time
    }
  }

  @Override
  public @Nullable Service getService(String type, String algorithm) {
    return type.equals("Signature") && algorithm.endsWith("ECDSA")
        ? AmazonCorrettoCryptoProvider.INSTANCE.getService(type, algorithm)
        : null;
  }
}
