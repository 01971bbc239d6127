package dev.waggle.manager.adapter.images;

import dev.waggle.model.image.Blob;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;

/** Unpacks the files of a tar archive into a spool. Their names never reach the disk. */
final class ArchiveEntries {
  static final long MAX_BYTES = 10_000_000_000L;
  static final int MAX_ENTRIES = 1_000;

  /** The library keeps long names and extended headers in memory. */
  static final int MAX_HEADER_BYTES = 32 << 10;

  static final String TOO_LARGE = "it has more than 10 GB unpacked: push it to a registry";
  private static final String GZIP = "1f8b08";
  private static final String ZSTD = "28b52ffd";

  /** Finds an entry's content in the store, so that it need not be written again. */
  interface Lookup {
    Optional<Blob> stored(String name, long size) throws IOException;
  }

  private ArchiveEntries() {}

  /**
   * Returns the files by name. Links are left out: they only repeat a layer, which its digest
   * finds.
   */
  static Map<String, Blob> unpack(InputStream archive, Spool spool, Lookup lookup, long maxBytes)
      throws IOException {
    Map<String, Blob> files = new HashMap<>();
    Limited raw = new Limited(archive, MAX_HEADER_BYTES, "a header of the archive is damaged");
    TarArchiveInputStream tar = new TarArchiveInputStream(raw, "UTF-8");
    long remaining = maxBytes;
    int count = 0;
    for (TarArchiveEntry entry; (entry = tar.getNextEntry()) != null; ) {
      if (++count > MAX_ENTRIES) {
        throw new IOException(
            "the archive has more than 1,000 entries: build the image with fewer layers");
      }
      raw.remaining = entry.getSize() + MAX_HEADER_BYTES;
      if (entry.isDirectory() || entry.isSymbolicLink() || entry.isLink()) {
        raw.remaining = MAX_HEADER_BYTES;
        continue;
      }
      Optional<Blob> stored = lookup.stored(entry.getName(), entry.getSize());
      if (stored.map(Blob::size).orElse(entry.getSize()) > remaining) {
        throw new IOException(TOO_LARGE);
      }
      Blob blob =
          stored.isPresent()
              ? stored.get()
              : spool.write(new Limited(decompressed(tar), remaining, TOO_LARGE));
      remaining -= blob.size();
      files.put(entry.getName(), blob);
    }
    return files;
  }

  static InputStream decompressed(InputStream entry) throws IOException {
    InputStream in = new BufferedInputStream(entry, BlobStore.BUFFER_BYTES);
    in.mark(4);
    String magic = HexFormat.of().formatHex(in.readNBytes(4));
    in.reset();
    if (magic.equals(ZSTD)) {
      throw new IOException(
          "a layer is compressed with zstd: use gzip layers, or push the image to a registry");
    }
    return magic.startsWith(GZIP) ? new GZIPInputStream(in, BlobStore.BUFFER_BYTES) : in;
  }

  /** Fails with a message once too many bytes were read. */
  static final class Limited extends BlockInput {
    private final InputStream in;
    private final String message;
    long remaining;

    Limited(InputStream in, long limit, String message) {
      this.in = in;
      this.remaining = limit;
      this.message = message;
    }

    @Override
    protected int readBlock(byte[] bytes, int offset, int length) throws IOException {
      int count = in.read(bytes, offset, length);
      remaining -= Math.max(0, count);
      if (remaining < 0) {
        throw new IOException(message);
      }
      return count;
    }
  }
}
