package org.beaconrelay.app.curves;

import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.InvalidParameterException;
import java.security.Key;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.SignatureSpi;
import java.security.interfaces.ECKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.util.List;

/// ECDSA by AWS-LC, only on the curves that the JDK accepts. The library knows weaker ones too, and
/// the checks of certificates rely on their refusal.
///
/// If it refuses the first key, the JDK tries its next provider.
final class NativeSignature extends SignatureSpi {
  /// The JDK's keys have these very objects as their parameters.
  private static final List<ECParameterSpec> CURVES =
      List.of(named("secp256r1"), named("secp384r1"), named("secp521r1"));

  private final Signature signature;

  NativeSignature(String algorithm, Provider library) throws NoSuchAlgorithmException {
    this.signature = Signature.getInstance(algorithm, library);
  }

  private static ECParameterSpec named(String name) {
    try {
      AlgorithmParameters parameters = AlgorithmParameters.getInstance("EC");
      parameters.init(new ECGenParameterSpec(name));
      return parameters.getParameterSpec(ECParameterSpec.class);
    } catch (GeneralSecurityException e) {
      throw new AssertionError("every JDK has " + name, e);
    }
  }

  private static void requireStrong(Key key) throws InvalidKeyException {
    if (!(key instanceof ECKey ec && ec.getParams() != null && CURVES.contains(ec.getParams()))) {
      throw new InvalidKeyException("the key is not on P-256, P-384 or P-521");
    }
  }

  @Override
  protected void engineInitVerify(PublicKey key) throws InvalidKeyException {
    requireStrong(key);
    signature.initVerify(key);
  }

  @Override
  protected void engineInitSign(PrivateKey key) throws InvalidKeyException {
    requireStrong(key);
    signature.initSign(key);
  }

  @Override
  protected void engineUpdate(byte next) throws SignatureException {
    signature.update(next);
  }

  @Override
  protected void engineUpdate(byte[] bytes, int offset, int length) throws SignatureException {
    signature.update(bytes, offset, length);
  }

  @Override
  protected byte[] engineSign() throws SignatureException {
    return signature.sign();
  }

  @Override
  protected boolean engineVerify(byte[] signed) throws SignatureException {
    return signature.verify(signed);
  }

  @Override
  @Deprecated
  protected void engineSetParameter(String name, Object value) {
    throw new InvalidParameterException(name);
  }

  @Override
  @Deprecated
  protected Object engineGetParameter(String name) {
    throw new InvalidParameterException(name);
  }
}
