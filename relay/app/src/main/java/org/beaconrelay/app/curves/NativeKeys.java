package org.beaconrelay.app.curves;

import java.security.GeneralSecurityException;
import java.security.InvalidAlgorithmParameterException;
import java.security.InvalidParameterException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyPairGeneratorSpi;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.ProviderException;
import java.security.SecureRandom;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECPrivateKeySpec;
import java.security.spec.X509EncodedKeySpec;

/// Creates keys on P-256 with AWS-LC, and returns them as keys of the JDK. The library's own have a
/// longer encoding, which would go into invitations and files.
///
/// It refuses any other curve, and the JDK then tries its next provider.
final class NativeKeys extends KeyPairGeneratorSpi {
  private static final String CURVE = "secp256r1";

  private final KeyPairGenerator generator;

  NativeKeys(Provider library) throws NoSuchAlgorithmException {
    this.generator = KeyPairGenerator.getInstance("EC", library);
  }

  @Override
  public void initialize(int bits, SecureRandom random) {
    throw new InvalidParameterException("only " + CURVE);
  }

  /// @param random is not used: the library has its own source
  @Override
  public void initialize(AlgorithmParameterSpec curve, SecureRandom random)
      throws InvalidAlgorithmParameterException {
    if (!(curve instanceof ECGenParameterSpec named && named.getName().equals(CURVE))) {
      throw new InvalidAlgorithmParameterException("only " + CURVE);
    }
    generator.initialize(curve, random);
  }

  @Override
  public KeyPair generateKeyPair() {
    KeyPair made = generator.generateKeyPair();
    try {
      KeyFactory jdk = KeyFactory.getInstance("EC");
      ECPublicKey known =
          (ECPublicKey) jdk.generatePublic(new X509EncodedKeySpec(made.getPublic().getEncoded()));
      ECPrivateKeySpec secret =
          new ECPrivateKeySpec(((ECPrivateKey) made.getPrivate()).getS(), known.getParams());
      return new KeyPair(known, jdk.generatePrivate(secret));
    } catch (GeneralSecurityException e) {
      throw new ProviderException("the JDK cannot read a key of AWS-LC", e);
    }
  }
}
