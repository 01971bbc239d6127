package dev.waggle.node.backup;

import dev.waggle.model.meta.Sha256;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.function.Consumer;
import javax.crypto.Cipher;

/**
 * A backup with a valid checksum: a {@link BackupHeader}, encrypted chunks, and the SHA-256 of
 * both. The checksum needs no secret, and distinguishes a damaged file from a wrong passphrase.
 */
public final class BackupFile {
  private static final int SUM_BYTES = 32;
  private static final int SEALED_BYTES = ChunkCipher.CHUNK + ChunkCipher.TAG;

  private final BackupHeader header;
  private final ByteBuffer chunks;

  private BackupFile(BackupHeader header, ByteBuffer chunks) {
    this.header = header;
    this.chunks = chunks;
  }

  /**
   * Checks the bytes from 0 to the buffer's limit.
   *
   * @throws BadBackup if they are not a backup, damaged, truncated, or of a newer format
   */
  public static BackupFile of(ByteBuffer file) throws BadBackup {
    if (!BackupHeader.hasMagic(file)) {
      throw new BadBackup(
          "the file is not a backup of Waggle: name one that \"waggle backup\" wrote");
    }
    int sumOffset = file.limit() - SUM_BYTES;
    if (sumOffset < BackupHeader.BYTES + ChunkCipher.TAG || !hasSum(file, sumOffset)) {
      throw new BadBackup(
          "the backup is damaged or truncated: its checksum is wrong. Use another copy");
    }
    BackupHeader header = BackupHeader.read(file);
    ByteBuffer chunks = file.slice(BackupHeader.BYTES, sumOffset - BackupHeader.BYTES);
    int last = (chunks.limit() - 1) % SEALED_BYTES + 1;
    if (last < ChunkCipher.TAG) {
      throw altered();
    }
    return new BackupFile(header, chunks);
  }

  private static boolean hasSum(ByteBuffer file, int sumOffset) {
    MessageDigest sum = Sha256.newDigest();
    sum.update(file.slice(0, sumOffset));
    return ByteBuffer.wrap(sum.digest()).equals(file.slice(sumOffset, SUM_BYTES));
  }

  public BackupHeader header() {
    return header;
  }

  /**
   * Returns the decrypted content.
   *
   * @throws BadBackup if the secret is wrong, or the file was altered
   */
  public byte[] decrypt(String secret) throws BadBackup {
    int count = (chunks.limit() - 1) / SEALED_BYTES + 1;
    ByteBuffer content = ByteBuffer.allocate(chunks.limit() - count * ChunkCipher.TAG);
    decrypt(secret, content::put);
    return content.array();
  }

  /** Verifies that the backup decrypts, with only one chunk in memory. */
  public void check(String secret) throws BadBackup {
    decrypt(secret, _ -> {});
  }

  private void decrypt(String secret, Consumer<byte[]> content) throws BadBackup {
    ChunkCipher cipher = new ChunkCipher(header, header.byUnlockKey() ? secret.strip() : secret);
    ByteBuffer in = chunks.duplicate();
    byte[] chunk = new byte[SEALED_BYTES];
    while (in.hasRemaining()) {
      boolean first = in.position() == 0;
      int length = Math.min(chunk.length, in.remaining());
      in.get(chunk, 0, length);
      try {
        content.accept(cipher.next(Cipher.DECRYPT_MODE, chunk, length, !in.hasRemaining()));
      } catch (GeneralSecurityException _) {
        throw first ? wrongSecret() : altered();
      }
    }
  }

  private BadBackup wrongSecret() {
    return new BadBackup(
        header.byUnlockKey()
            ? "wrong key: this backup needs the swarm's unlock key of " + header.takenAt()
            : "wrong passphrase: this backup needs the one that was given at " + header.takenAt());
  }

  private static BadBackup altered() {
    return new BadBackup("the backup was altered after it was written: use another copy");
  }
}
