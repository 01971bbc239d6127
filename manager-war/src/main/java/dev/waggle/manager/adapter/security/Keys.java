package dev.waggle.manager.adapter.security;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.util.Set;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.sec.SECObjectIdentifiers;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** Helpers for the swarm's two key types: ECDSA, and RSA for a CA that the operator supplies. */
final class Keys {
  private static final byte UNCOMPRESSED_POINT = 4;

  private Keys() {}

  static ContentSigner signer(PrivateKey key) {
    try {
      return new JcaContentSignerBuilder(algorithm(key.getAlgorithm())).build(key);
    } catch (OperatorCreationException e) {
      throw new IllegalArgumentException("a key that cannot sign: " + key.getAlgorithm(), e);
    }
  }

  static boolean isP256(PublicKey key) {
    return usesCurve(
        Set.of(SECObjectIdentifiers.secp256r1), SubjectPublicKeyInfo.getInstance(key.getEncoded()));
  }

  /**
   * Whether every JDK can use that ECDSA key. The native provider supports more curves and
   * encodings, and a node in an application server runs without it.
   */
  static boolean isPortable(SubjectPublicKeyInfo key) {
    return usesCurve(
        Set.of(
            SECObjectIdentifiers.secp256r1,
            SECObjectIdentifiers.secp384r1,
            SECObjectIdentifiers.secp521r1),
        key);
  }

  private static boolean usesCurve(Set<ASN1ObjectIdentifier> curves, SubjectPublicKeyInfo key) {
    return key.getAlgorithm().getParameters() instanceof ASN1ObjectIdentifier curve
        && curves.contains(curve)
        && key.getPublicKeyData().getBytes()[0] == UNCOMPRESSED_POINT;
  }

  static boolean isPair(PrivateKey privateKey, PublicKey publicKey)
      throws GeneralSecurityException {
    if (!privateKey.getAlgorithm().equals(publicKey.getAlgorithm())) {
      return false;
    }
    byte[] probe = "probe".getBytes(US_ASCII);
    Signature signature = Signature.getInstance(algorithm(privateKey.getAlgorithm()));
    signature.initSign(privateKey);
    signature.update(probe);
    byte[] signed = signature.sign();
    signature.initVerify(publicKey);
    signature.update(probe);
    return signature.verify(signed);
  }

  private static String algorithm(String key) {
    return switch (key) {
      case "EC" -> "SHA256withECDSA";
      case "RSA" -> "SHA256withRSA";
      default -> throw new IllegalArgumentException("key algorithm: " + key);
    };
  }
}
