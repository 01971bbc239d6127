package dev.waggle.manager.adapter.gate.images;

import dev.waggle.manager.adapter.gate.handler.ClientConnection;
import dev.waggle.manager.adapter.gate.handler.Progress;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/** A request's body for a thread that may block. The client sends only as fast as that reads. */
final class UploadBody extends InputStream {
  private static final long REPORT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final ClientConnection client;
  private final long total;
  private final Progress progress;
  private InputStream part = InputStream.nullInputStream();
  private long received;
  private long reportedAt = System.nanoTime();

  UploadBody(ClientConnection client, long total, Progress progress) {
    this.client = client;
    this.total = total;
    this.progress = progress;
  }

  @Override
  public int read() throws IOException {
    return current().read();
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    return length == 0 ? 0 : current().read(bytes, offset, length);
  }

  private InputStream current() throws IOException {
    if (part.available() == 0) {
      part = new ByteArrayInputStream(next());
      received += part.available();
      if (System.nanoTime() - reportedAt > REPORT_NANOS) {
        reportedAt = System.nanoTime();
        progress.report("", "Uploading", received, total);
      }
    }
    return part;
  }

  private byte[] next() throws IOException {
    try {
      return CompletableFuture.supplyAsync(client::readBody, client.loop()).get().get();
    } catch (ExecutionException e) {
      throw new IOException("the upload has stalled: check the connection, and try again", e);
    } catch (InterruptedException _) {
      throw new InterruptedIOException("the client has disconnected");
    }
  }
}
