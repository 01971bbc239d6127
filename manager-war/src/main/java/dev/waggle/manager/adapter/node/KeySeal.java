package dev.waggle.manager.adapter.node;

import dev.waggle.json.ChecksummedJson;
import dev.waggle.node.MembershipFile;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/** Encrypts a set of named keys with an unlock key: a nonce, then AES-256-GCM ciphertext. */
final class KeySeal {
  private static final int NONCE = 12;
  private static final int TAG = 16;

  private KeySeal() {}

  static byte[] seal(MembershipFile keys, byte[] unlockKey) {
    byte[] nonce = new byte[NONCE];
    new SecureRandom().nextBytes(nonce);
    try {
      byte[] text = cipher(Cipher.ENCRYPT_MODE, unlockKey, nonce).doFinal(keys.toBytes());
      return ByteBuffer.allocate(NONCE + text.length).put(nonce).put(text).array();
    } catch (GeneralSecurityException e) {
      throw new AssertionError("AES-GCM of this JDK", e);
    }
  }

  /** Decrypts the keys. Returns empty if the unlock key is wrong. */
  static Optional<MembershipFile> open(byte[] sealed, byte[] unlockKey) {
    if (sealed.length < NONCE + TAG || unlockKey.length == 0) {
      return Optional.empty();
    }
    try {
      byte[] plain =
          cipher(Cipher.DECRYPT_MODE, unlockKey, sealed)
              .doFinal(sealed, NONCE, sealed.length - NONCE);
      return Optional.of(ChecksummedJson.fromBytes(plain, MembershipFile.class));
    } catch (GeneralSecurityException _) {
      return Optional.empty();
    }
  }

  private static Cipher cipher(int mode, byte[] key, byte[] nonce) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(
        mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(TAG * 8, nonce, 0, NONCE));
    return cipher;
  }
}
