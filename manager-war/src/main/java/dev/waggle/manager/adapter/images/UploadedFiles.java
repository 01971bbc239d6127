package dev.waggle.manager.adapter.images;

import dev.waggle.json.MalformedJsonException;
import dev.waggle.model.image.Blob;
import dev.waggle.model.image.ImageContent;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The files of an image that a client sends: each is its length in 8 bytes, and then its bytes,
 * plain or as gzip. The sender is not trusted, so a file has no name: only the digest that is
 * computed here identifies it. Closing deletes all that was not kept.
 */
public final class UploadedFiles implements AutoCloseable {
  private final BlobStore store;
  private final Spool spool;
  private final List<Blob> files = new ArrayList<>();
  private long remaining;

  /**
   * Fails unless there is room.
   *
   * @param size the announced bytes of all files, unpacked
   */
  public UploadedFiles(BlobStore store, long size) throws IOException {
    if (size > ArchiveEntries.MAX_BYTES) {
      throw new IOException(ArchiveEntries.TOO_LARGE);
    }
    store.requireSpace(size);
    this.store = store;
    this.spool = new Spool(store);
    this.remaining = size;
  }

  /** Needs no lock, so a slow client holds up nobody. */
  public void receive(InputStream body) throws IOException {
    PushbackInputStream in = new PushbackInputStream(body);
    try {
      for (int first; (first = in.read()) >= 0; ) {
        in.unread(first);
        if (files.size() == ArchiveEntries.MAX_ENTRIES) {
          throw new IOException("it has more than 1,000 files: build it with fewer layers");
        }
        InputStream packed = new Part(in, new DataInputStream(in).readLong());
        try (InputStream plain = ArchiveEntries.decompressed(packed)) {
          Blob file =
              spool.write(
                  new ArchiveEntries.Limited(plain, remaining, "it is larger than announced"));
          files.add(file);
          remaining -= file.size();
        }
        packed.transferTo(OutputStream.nullOutputStream());
      }
    } catch (EOFException e) {
      throw new IOException("the upload is cut off: try again", e);
    }
  }

  /**
   * Stores the image of that config. The caller holds {@link BlobStore#addLock}.
   *
   * @param known the stored layers that the sender may use without sending them
   */
  public ImageContent keep(String config, Collection<Blob> known) throws IOException {
    Blob file =
        find(files, config).orElseThrow(() -> new IOException("the upload lacks its config"));
    try {
      ImageContent content =
          ImageArchives.content(
              file,
              digest -> find(files, digest).or(() -> find(known, digest).filter(store::verify)),
              spool,
              layer ->
                  new IOException(
                      layer
                          + " is neither in the upload nor on this manager: try again. If it fails again, install the package docker-buildx, and unset DOCKER_BUILDKIT"));
      if (content.size() > ArchiveEntries.MAX_BYTES) {
        throw new IOException(ArchiveEntries.TOO_LARGE);
      }
      spool.keep(content.blobs());
      return content;
    } catch (MalformedJsonException e) {
      // The parser's message may quote the image's environment.
      throw new IOException("its config is malformed JSON: build the image again", e);
    }
  }

  private static Optional<Blob> find(Collection<Blob> blobs, String digest) {
    return blobs.stream().filter(blob -> blob.digest().equals(digest)).findAny();
  }

  @Override
  public void close() throws IOException {
    spool.close();
  }

  /** The next bytes of a stream. Closing it leaves that open. */
  private static final class Part extends BlockInput {
    private final InputStream in;
    private long remaining;

    Part(InputStream in, long length) {
      this.in = in;
      this.remaining = length;
    }

    @Override
    protected int readBlock(byte[] bytes, int offset, int length) throws IOException {
      if (remaining == 0) {
        return -1;
      }
      int count = remaining < 0 ? -1 : in.read(bytes, offset, (int) Math.min(length, remaining));
      if (count < 0) {
        throw new EOFException();
      }
      remaining -= count;
      return count;
    }

    /** A gzip reader may take a further member only if this promises one. */
    @Override
    public int available() {
      return remaining > 0 ? 1 : 0;
    }
  }
}
