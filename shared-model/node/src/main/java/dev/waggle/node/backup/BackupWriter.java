package dev.waggle.node.backup;

import dev.waggle.model.meta.Sha256;
import java.io.IOException;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;

/**
 * A stream that turns its content into a {@link BackupFile}, with one chunk in memory. Without
 * {@link #finish} the file has no checksum, so a failed backup never looks complete.
 */
public final class BackupWriter extends OutputStream {
  private final DigestOutputStream out;
  private final ChunkCipher cipher;
  private final byte[] chunk = new byte[ChunkCipher.CHUNK];
  private int filled;

  /** Writes the header. The caller closes {@code to}. */
  public BackupWriter(OutputStream to, BackupHeader header, String secret) throws IOException {
    this.cipher = new ChunkCipher(header, secret);
    this.out = new DigestOutputStream(to, Sha256.newDigest());
    out.write(header.toBytes());
  }

  @Override
  public void write(int b) throws IOException {
    write(new byte[] {(byte) b}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    int done = 0;
    while (done < length) {
      if (filled == chunk.length) {
        send(false);
      }
      int part = Math.min(length - done, chunk.length - filled);
      System.arraycopy(bytes, offset + done, chunk, filled, part);
      filled += part;
      done += part;
    }
  }

  /** Writes the last chunk and the checksum. */
  public void finish() throws IOException {
    send(true);
    out.write(out.getMessageDigest().digest());
    out.flush();
  }

  private void send(boolean last) throws IOException {
    try {
      out.write(cipher.next(Cipher.ENCRYPT_MODE, chunk, filled, last));
    } catch (GeneralSecurityException e) {
      throw new AssertionError("every JDK has AES-GCM", e);
    }
    filled = 0;
  }
}
