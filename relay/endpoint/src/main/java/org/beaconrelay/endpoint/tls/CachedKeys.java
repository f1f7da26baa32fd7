package org.beaconrelay.endpoint.tls;

import io.netty.handler.ssl.util.SimpleKeyManagerFactory;
import java.security.KeyStore;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.ManagerFactoryParameters;

/// Gives Netty a key manager. Netty keeps BoringSSL's copy of the key between handshakes, as long
/// as the manager returns the same key and certificate objects.
///
/// Netty's `OpenSslCachingX509KeyManagerFactory` would add a second cache, which never frees the
/// key if two threads fill it at the same time.
public final class CachedKeys extends SimpleKeyManagerFactory {
  private final KeyManager keys;

  private CachedKeys(KeyManager keys) {
    this.keys = keys;
  }

  public static KeyManagerFactory of(KeyManager keys) {
    return new CachedKeys(keys);
  }

  @Override
  protected void engineInit(KeyStore store, char[] password) {}

  @Override
  protected void engineInit(ManagerFactoryParameters parameters) {}

  @Override
  protected KeyManager[] engineGetKeyManagers() {
    return new KeyManager[] {keys};
  }
}
