package dev.waggle.agent.adapter.store;

import dev.waggle.agent.core.logs.LogPiece;
import dev.waggle.protocol.logs.LogOrigin;
import dev.waggle.protocol.logs.LogTime;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPOutputStream;

/** Writes one file of a kept log: gzip, with lines {@code TIME out TEXT}, which zgrep reads too. */
public final class PieceWriter implements Closeable {
  private static final String TEMP_SUFFIX = ".part";
  private static final int BUFFER_BYTES = 32 << 10;

  /** Faster than the default, for slightly larger files: a container stays until it is copied. */
  private static final int LEVEL = 3;

  private final LogOrigin origin;
  private final Path temp;
  private final FileOutputStream file;
  private final Gzip gzip;
  private final OutputStream out;
  private long firstNanos = Long.MAX_VALUE;
  private long lastNanos;
  private long written;

  private static final class Gzip extends GZIPOutputStream {
    Gzip(OutputStream file) throws IOException {
      super(file, BUFFER_BYTES);
      def.setLevel(LEVEL);
    }

    void release() {
      def.end();
    }
  }

  PieceWriter(LogOrigin origin, Path directory) throws IOException {
    this.origin = origin;
    temp = Files.createTempFile(directory, "", TEMP_SUFFIX); // for its owner alone
    file = new FileOutputStream(temp.toFile());
    try {
      gzip = new Gzip(file);
    } catch (IOException e) {
      discard();
      throw e;
    }
    out = new BufferedOutputStream(gzip, BUFFER_BYTES);
  }

  static boolean isTemp(Path path) {
    return path.toString().endsWith(TEMP_SUFFIX);
  }

  public Path temp() {
    return temp;
  }

  public void write(long nanos, boolean stderr, byte[] bytes, int from, int to) throws IOException {
    String head = LogTime.text(nanos) + (stderr ? " err " : " out ");
    out.write(head.getBytes(StandardCharsets.US_ASCII));
    out.write(bytes, from, to - from);
    out.write('\n');
    firstNanos = Math.min(firstNanos, nanos);
    lastNanos = Math.max(lastNanos, nanos);
    written += head.length() + to - from + 1;
  }

  /** Whether a line of this time belongs into the next file. Lines of one time stay together. */
  public boolean isFull(long nanos, long maxBytes, long maxNanos) {
    return nanos > lastNanos && (written >= maxBytes || nanos - firstNanos > maxNanos);
  }

  public LogPiece finish() throws IOException {
    out.flush();
    gzip.finish();
    file.getFD().sync();
    return new LogPiece(origin, firstNanos, lastNanos, Files.size(temp));
  }

  /** Deletes the file, unless it has been published. */
  @Override
  public void close() throws IOException {
    gzip.release();
    discard();
  }

  private void discard() throws IOException {
    try (file) {
      Files.deleteIfExists(temp);
    }
  }
}
