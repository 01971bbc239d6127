package dev.waggle.node.backup;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.waggle.model.spec.Payload;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * The unencrypted start of a backup. Each chunk's tag covers it.
 *
 * @param byUnlockKey whether the secret is the swarm's unlock key, and not a passphrase
 * @param iterations of PBKDF2 with HMAC-SHA512
 * @param salt random, so that no two files have the same key
 * @param takenAt in whole seconds
 */
public record BackupHeader(boolean byUnlockKey, int iterations, Payload salt, Instant takenAt) {
  /** The newest format. Every format starts with magic and version, and ends with a checksum. */
  public static final int FORMAT = 1;

  private static final String MAGIC = "WAGGLEBK";
  private static final int SALT = 16;
  static final int BYTES = MAGIC.length() + Integer.BYTES + 1 + Integer.BYTES + SALT + Long.BYTES;

  private static final int ITERATIONS = 210_000;

  /** Limits key derivation, so that a crafted file cannot keep a node busy for hours. */
  private static final int MAX_ITERATIONS = 10_000_000;

  public static BackupHeader create(boolean byUnlockKey, Instant takenAt) {
    byte[] salt = new byte[SALT];
    new SecureRandom().nextBytes(salt);
    return new BackupHeader(
        byUnlockKey, ITERATIONS, Payload.owning(salt), takenAt.truncatedTo(ChronoUnit.SECONDS));
  }

  /** Whether the file starts with the magic bytes, or is a prefix of them. */
  public static boolean hasMagic(ByteBuffer file) {
    int length = Math.min(MAGIC.length(), file.limit());
    return file.slice(0, length).equals(ByteBuffer.wrap(MAGIC.getBytes(US_ASCII), 0, length));
  }

  static BackupHeader read(ByteBuffer file) throws BadBackup {
    ByteBuffer in = file.slice(MAGIC.length(), BYTES - MAGIC.length());
    int format = in.getInt();
    if (format != FORMAT) {
      throw new BadBackup(
          "the backup has format "
              + format
              + ", and this version of Waggle reads up to "
              + FORMAT
              + ": install a newer version");
    }
    boolean byUnlockKey = in.get() != 0;
    int iterations = in.getInt();
    byte[] salt = new byte[SALT];
    in.get(salt);
    long seconds = in.getLong();
    if (iterations < 1
        || iterations > MAX_ITERATIONS
        || seconds < 0
        || seconds > Instant.MAX.getEpochSecond()) {
      throw new BadBackup("the backup's header is invalid: use another backup");
    }
    return new BackupHeader(
        byUnlockKey, iterations, Payload.owning(salt), Instant.ofEpochSecond(seconds));
  }

  byte[] toBytes() {
    return ByteBuffer.allocate(BYTES)
        .put(MAGIC.getBytes(US_ASCII))
        .putInt(FORMAT)
        .put((byte) (byUnlockKey ? 1 : 0))
        .putInt(iterations)
        .put(salt.bytes())
        .putLong(takenAt.getEpochSecond())
        .array();
  }
}
