package org.beaconrelay.endpoint.tls;

import io.netty.handler.ssl.OpenSslCachingX509KeyManagerFactory;
import io.netty.handler.ssl.util.SimpleKeyManagerFactory;
import java.security.KeyStore;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.ManagerFactoryParameters;

/// Gives Netty a key manager in the form that it can cache. With any other, it would give BoringSSL
/// the key anew in each handshake.
public final class CachedKeys extends SimpleKeyManagerFactory {
  private final KeyManager keys;

  private CachedKeys(KeyManager keys) {
    this.keys = keys;
  }

  public static KeyManagerFactory of(KeyManager keys) {
    return new OpenSslCachingX509KeyManagerFactory(new CachedKeys(keys));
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
