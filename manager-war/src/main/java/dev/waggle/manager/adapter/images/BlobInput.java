package dev.waggle.manager.adapter.images;

import dev.waggle.model.image.Blob;
import dev.waggle.model.meta.Sha256;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.security.MessageDigest;

/** Reads a stored blob, and deletes it if it turns out damaged. */
final class BlobInput extends BlockInput {
  static final class Damaged extends IOException {
    private static final long serialVersionUID = 1L;
  }

  private final BlobStore store;
  private final Blob blob;
  private final boolean fromStart;
  private final MessageDigest hash = Sha256.newDigest();

  /** Not a channel: there an interrupt would look like a read error. */
  private final RandomAccessFile file;

  private long remaining;

  BlobInput(BlobStore store, Blob blob, long offset) throws IOException {
    this.store = store;
    this.blob = blob;
    this.fromStart = offset == 0;
    this.remaining = blob.size() - offset;
    this.file = new RandomAccessFile(store.file(blob).toFile(), "r");
    file.seek(offset);
  }

  @Override
  protected int readBlock(byte[] bytes, int offset, int length) throws IOException {
    if (remaining == 0) {
      return -1;
    }
    int count = (int) Math.min(length, remaining);
    if (!readIntact(bytes, offset, count)) {
      store.discard(blob);
      throw new Damaged();
    }
    return count;
  }

  private boolean readIntact(byte[] bytes, int offset, int count) {
    try {
      file.readFully(bytes, offset, count);
    } catch (IOException e) {
      return false; // a bad sector, or the file was truncated
    }
    hash.update(bytes, offset, count);
    remaining -= count;
    return remaining > 0 || !fromStart || BlobStore.digest(hash).equals(blob.digest());
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
