package dev.waggle.manager.adapter.images;

import dev.waggle.model.image.Blob;
import dev.waggle.model.meta.Sha256;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.security.MessageDigest;

/** Reads a stored blob, and deletes it if it turns out damaged. */
final class BlobInput extends BlockInput {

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
    try {
      file.readFully(bytes, offset, count);
    } catch (IOException e) {
      store.suspect(blob); // the error may pass, or an operator is copying the file in
      throw e;
    }
    hash.update(bytes, offset, count);
    remaining -= count;
    if (remaining == 0 && fromStart && !BlobStore.digest(hash).equals(blob.digest())) {
      store.discard(blob);
      throw new IOException(blob.digest() + " is damaged");
    }
    return count;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
