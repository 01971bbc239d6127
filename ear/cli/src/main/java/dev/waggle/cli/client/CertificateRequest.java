package dev.waggle.cli.client;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.Signature;
import java.util.HexFormat;

/** PKCS #10 without a subject, for an ECDSA P-256 key. The JDK has no API for it. */
final class CertificateRequest {
  private static final int SEQUENCE = 0x30;
  private static final int BIT_STRING = 0x03;
  private static final String VERSION_AND_NO_SUBJECT = "0201003000";
  private static final String NO_ATTRIBUTES = "a000";
  private static final String ECDSA_WITH_SHA256 = "300a06082a8648ce3d040302";
  private static final HexFormat HEX = HexFormat.of();

  private CertificateRequest() {}

  /** Returns the signed request as PEM text. */
  static String of(KeyPair key) {
    String info =
        der(
            SEQUENCE,
            VERSION_AND_NO_SUBJECT + HEX.formatHex(key.getPublic().getEncoded()) + NO_ATTRIBUTES);
    try {
      Signature signer = Signature.getInstance("SHA256withECDSA");
      signer.initSign(key.getPrivate());
      signer.update(HEX.parseHex(info));
      String signature = der(BIT_STRING, "00" + HEX.formatHex(signer.sign()));
      return ClientFiles.pem(
          "CERTIFICATE REQUEST", HEX.parseHex(der(SEQUENCE, info + ECDSA_WITH_SHA256 + signature)));
    } catch (GeneralSecurityException e) {
      throw new AssertionError("every JDK has ECDSA", e);
    }
  }

  /** Encodes a DER element in hex. With P-256, no content exceeds 255 bytes. */
  private static String der(int tag, String content) {
    int length = content.length() / 2;
    return "%02x%s%02x%s".formatted(tag, length < 128 ? "" : "81", length, content);
  }
}
