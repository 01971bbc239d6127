package dev.waggle.manager.adapter.gate.agents;

import dev.waggle.manager.adapter.gate.access.Caller;
import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.ClientConnection;
import dev.waggle.manager.adapter.gate.handler.Responder;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.manager.core.agents.logs.Calls;
import dev.waggle.manager.core.agents.logs.LogMerge;
import dev.waggle.manager.core.agents.logs.LogStream;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.protocol.Headers;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.concurrent.Future;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Streams task logs to a client. Confined to the client connection's event loop. */
final class LogAnswer implements Responder, LogMerge.Output {
  private static final DockerAnswer TOO_MANY =
      DockerAnswer.error(
          503,
          "too many clients read logs through this manager: try again, or use another manager");

  private static final Logger LOG = System.getLogger(LogAnswer.class.getName());
  private static final long POLL_MILLIS = 100;
  private static final int CHUNK_BYTES = 32 << 10;

  private final ClientConnection client;
  private final HttpVersion protocol;
  private final Caller origin;
  private final HttpHeaders headers;
  private final NodeCalls calls;
  private final LogStream merge;
  private final long startNanos = System.nanoTime();
  private @Nullable Future<?> pollTimer;
  private @Nullable ByteBuf chunk;
  private boolean writing;
  private boolean pollQueued;

  /** Makes the response's body. */
  @FunctionalInterface
  interface Body {
    LogStream open(Calls calls, LogMerge.Output out, Runnable wakeUp);
  }

  LogAnswer(
      ClientConnection client,
      ApiRequest request,
      NodeCalls calls,
      HttpHeaders headers,
      Body body) {
    this.client = client;
    this.protocol = request.head().protocolVersion();
    this.origin = request.origin();
    this.headers = headers;
    this.calls = calls;
    this.merge = body.open(calls.forCaller(client.loop(), origin), this, this::schedulePoll);
  }

  /** Sends the head at once, unless there are too many readers. */
  @Override
  public void start() {
    if (!calls.readers().enter(origin)) {
      throw new Refusal(TOO_MANY);
    }
    pollTimer =
        client.loop().scheduleWithFixedDelay(this::poll, 0, POLL_MILLIS, TimeUnit.MILLISECONDS);
    HttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
    head.headers().set(headers).remove(Headers.LOGS).remove(HttpHeaderNames.CONTENT_LENGTH);
    HttpUtil.setTransferEncodingChunked(head, !protocol.equals(HttpVersion.HTTP_1_0));
    client.answer(head);
    client.flush();
  }

  /** Closes all connections to nodes. */
  @Override
  public void stop() {
    if (pollTimer != null) {
      pollTimer.cancel(false);
      pollTimer = null;
      calls.readers().leave(origin);
      merge.close();
    }
  }

  private void schedulePoll() {
    if (!pollQueued) {
      pollQueued = true;
      client.loop().execute(this::poll);
    }
  }

  private void poll() {
    pollQueued = false;
    if (pollTimer == null) {
      return;
    }
    try {
      calls.state().ifPresentOrElse(this::pollMerge, client::close);
    } catch (RuntimeException e) {
      LOG.log(Level.ERROR, "a log stream failed; closing its connection", e);
      send();
      client.close();
    }
  }

  private void pollMerge(ClusterState state) {
    boolean complete =
        merge.pump(state, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
    send();
    if (complete) {
      client.answer(LastHttpContent.EMPTY_LAST_CONTENT);
    }
  }

  private void send() {
    ByteBuf pending = chunk;
    chunk = null;
    if (pending != null) {
      writing = true;
      client
          .write(pending)
          .addListener(written -> {
            if (written.isSuccess()) {
              writing = false;
              schedulePoll();
            } else {
              client.close();
            }
          });
      client.flush();
    }
  }

  @Override
  public boolean hasRoom() {
    return !writing && (chunk == null || chunk.readableBytes() < CHUNK_BYTES);
  }

  @Override
  public void write(ByteBuffer bytes) {
    if (chunk == null) {
      chunk = client.channel().alloc().buffer();
    }
    chunk.writeBytes(bytes);
  }
}
