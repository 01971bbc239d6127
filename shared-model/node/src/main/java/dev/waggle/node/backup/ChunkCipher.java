package dev.waggle.node.backup;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.text.Normalizer;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The cipher of one backup: AES-256-GCM for each chunk. The nonce holds the chunk's number and
 * whether it is the last, so chunks cannot be reordered or dropped. Confined to one thread.
 */
final class ChunkCipher {
  /** Plaintext bytes of each chunk but the last. */
  static final int CHUNK = 64 << 10;

  static final int TAG = 16;
  private static final int NONCE = 12;
  private static final int KEY_BITS = 256;

  private final byte[] header;
  private final SecretKeySpec key;
  private final Cipher cipher;
  private long number;

  /** Derives the key, which takes a second or two. */
  ChunkCipher(BackupHeader header, String secret) {
    this.header = header.toBytes();
    // Keyboards differ in how they compose accents.
    char[] text = Normalizer.normalize(secret, Normalizer.Form.NFC).toCharArray();
    try {
      SecretKey derived =
          SecretKeyFactory.getInstance("PBKDF2WithHmacSHA512")
              .generateSecret(
                  new PBEKeySpec(text, header.salt().bytes(), header.iterations(), KEY_BITS));
      this.key = new SecretKeySpec(derived.getEncoded(), "AES");
      this.cipher = Cipher.getInstance("AES/GCM/NoPadding");
    } catch (GeneralSecurityException e) {
      throw new AssertionError("every JDK has PBKDF2 and AES-GCM", e);
    }
  }

  /** Encrypts or decrypts the next chunk. */
  byte[] next(int mode, byte[] chunk, int length, boolean last) throws GeneralSecurityException {
    byte[] nonce = ByteBuffer.allocate(NONCE).putLong(number++).putInt(last ? 1 : 0).array();
    cipher.init(mode, key, new GCMParameterSpec(TAG * Byte.SIZE, nonce));
    cipher.updateAAD(header);
    return cipher.doFinal(chunk, 0, length);
  }
}
