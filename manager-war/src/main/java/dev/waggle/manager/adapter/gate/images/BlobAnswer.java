package dev.waggle.manager.adapter.gate.images;

import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.ClientConnection;
import dev.waggle.manager.adapter.gate.handler.Responder;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.model.image.Blob;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.io.IOUtils;
import org.jspecify.annotations.Nullable;

/**
 * Streams a blob, or one range of it. It reads the next block when the socket has taken the last,
 * so a slow client holds one block and no thread.
 */
final class BlobAnswer implements Responder {
  private static final int BLOCK_BYTES = 64 << 10;
  private static final Pattern RANGE = Pattern.compile("bytes=(\\d{1,18})-(\\d{1,18})?");

  private final ClientConnection client;
  private final Blob blob;
  private final Images images;
  private final Executor readers;
  private final HttpResponse head =
      new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
  private final long offset;

  // A reader thread and the event loop take turns with these.
  private long remaining;
  private @Nullable InputStream file;

  BlobAnswer(
      ClientConnection client, ApiRequest request, Blob blob, Images images, Executor readers) {
    this.client = client;
    this.blob = blob;
    this.images = images;
    this.readers = readers;
    Matcher range = RANGE.matcher(request.head().headers().get(HttpHeaderNames.RANGE, ""));
    long last = blob.size() - 1;
    if (range.matches()) {
      offset = Long.parseLong(range.group(1));
      last = range.group(2) == null ? last : Math.min(last, Long.parseLong(range.group(2)));
      if (offset > last) {
        throw new Refusal(416, "the range is outside the " + blob.size() + " bytes of the file");
      }
      head.setStatus(HttpResponseStatus.PARTIAL_CONTENT);
      head.headers()
          .set(HttpHeaderNames.CONTENT_RANGE, "bytes " + offset + "-" + last + "/" + blob.size());
    } else {
      offset = 0;
    }
    long length = last + 1 - offset;
    head.headers()
        .set(HttpHeaderNames.CONTENT_TYPE, "application/octet-stream")
        .set(HttpHeaderNames.ACCEPT_RANGES, "bytes")
        .set(HttpHeaderNames.CONTENT_LENGTH, length);
    remaining = request.head().method().equals(HttpMethod.HEAD) ? 0 : length;
  }

  @Override
  public void start() {
    readers.execute(this::read);
  }

  private void read() {
    try {
      if (file == null) {
        if (images.isLost(blob)) {
          refuse(410, "no manager has a copy of the image");
          return;
        }
        file = images.open(blob, offset);
      }
      byte[] block = new byte[(int) Math.min(remaining, BLOCK_BYTES)];
      IOUtils.readFully(file, block);
      remaining -= block.length;
      client.loop().execute(() -> write(block));
    } catch (RejectedExecutionException _) {
      IOUtils.closeQuietly(file); // the gate has closed
    } catch (IOException | RuntimeException _) {
      IOUtils.closeQuietly(file);
      images.check(blob);
      refuse(503, "this manager has no copy of the image");
    }
  }

  private void refuse(int status, String why) {
    client.loop().execute(() -> client.finishWith(DockerAnswer.error(status, why)));
  }

  private void write(byte[] block) {
    if (!client.hasAnswerStarted()) {
      client.answer(head);
    }
    if (remaining == 0) {
      IOUtils.closeQuietly(file);
      client.answer(new DefaultLastHttpContent(Unpooled.wrappedBuffer(block)));
      return;
    }
    client
        .write(Unpooled.wrappedBuffer(block))
        .addListener(written ->
            readers.execute(written.isSuccess() ? this::read : () -> IOUtils.closeQuietly(file)));
    client.flush();
  }
}
