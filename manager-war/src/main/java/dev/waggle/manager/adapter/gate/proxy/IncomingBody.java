package dev.waggle.manager.adapter.gate.proxy;

import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.adapter.gate.http.GateLimits;
import dev.waggle.manager.adapter.gate.upstream.BackendHandler;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A request's body as the client sends it: buffered within its limits, or streamed as fast as the
 * backend or a handler accepts it. Confined to the client connection's event loop.
 */
final class IncomingBody {
  private static final Set<HttpMethod> WITHOUT_BODY =
      Set.of(HttpMethod.GET, HttpMethod.HEAD, HttpMethod.DELETE);

  private final Exchange exchange;
  private final FrontendHandler front;
  private final HttpRequest request;
  private final Duration readTimeout;
  private final BodyAdmission admission;
  private final OutgoingBody outgoing = new OutgoingBody();
  private @Nullable Runnable onComplete;
  private @Nullable Future<?> timeout;
  private @Nullable BackendHandler backend;
  private @Nullable CompletableFuture<byte[]> reader;
  private boolean unlimited;
  private boolean buffering;
  private boolean sentContinue;
  private boolean paused;
  private boolean ended;
  private boolean discarding;

  IncomingBody(Exchange exchange, Exchange.RequestScope asked) {
    this.exchange = exchange;
    this.front = asked.front();
    this.request = asked.request();
    GateLimits limits = asked.context().limits();
    this.readTimeout =
        asked.caller().isUnauthenticated() ? limits.headTimeout() : limits.bodyTimeout();
    this.admission = new BodyAdmission(request, asked.caller(), asked.context());
  }

  BodyAdmission admission() {
    return admission;
  }

  OutgoingBody outgoing() {
    return outgoing;
  }

  boolean hasEnded() {
    return ended;
  }

  /** Lifts the size limit for a body that streams to an engine. {@link #buffer} restores it. */
  void allowAnySize() {
    unlimited = true;
  }

  /**
   * Buffers the whole body and then runs the action, or refuses the request. So a slow client ties
   * up no thread of the server or the leader, and an aborted request never reaches them.
   */
  void buffer(Runnable action) {
    if (buffering) {
      action.run(); // an earlier handler has buffered the body
      return;
    }
    buffering = true;
    unlimited = false;
    Optional<DockerAnswer> refusal = admission.reserveDeclared();
    if (refusal.isPresent()) {
      exchange.finishWith(refusal.get());
      return;
    }
    sendContinueIfExpected();
    if (ended) {
      action.run();
      return;
    }
    onComplete = action;
    outgoing.startMerging(front.channel().alloc());
    timeout = front.loop().schedule(this::onTimeout, readTimeout.toMillis(), TimeUnit.MILLISECONDS);
    if (paused) {
      flushAndRead();
    }
  }

  /** Streams the body to a handler. The rest waits in the kernel until the next call. */
  CompletableFuture<byte[]> read() {
    unlimited = true;
    sendContinueIfExpected();
    CompletableFuture<byte[]> next = new CompletableFuture<>();
    reader = next;
    serveReader();
    if (!next.isDone()) {
      front.readBody(exchange);
    }
    return next.orTimeout(readTimeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void serveReader() {
    CompletableFuture<byte[]> waiting = reader;
    if (waiting != null) {
      byte[] bytes = outgoing.unsent();
      outgoing.release();
      if (bytes.length > 0 || ended) {
        reader = null;
        waiting.complete(bytes);
      }
    }
  }

  /** Times the request out, unless it was passed on and may be carried out. */
  private void onTimeout() {
    if (onComplete != null) {
      exchange.refuse(408, "timed out reading the request body: send the request again");
    }
  }

  private void onBuffered(Runnable action) {
    onComplete = null;
    stopTimeout();
    action.run();
  }

  private void stopTimeout() {
    if (timeout != null) {
      timeout.cancel(false);
    }
  }

  void sendContinueIfExpected() {
    if (!sentContinue && HttpUtil.is100ContinueExpected(request)) {
      sentContinue = true;
      front.write(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
      front.flush();
    }
  }

  /** Replaces a buffered body. */
  void replace(byte[] bytes) {
    outgoing.replace(bytes);
    if (HttpUtil.isContentLengthSet(request)) {
      HttpUtil.setContentLength(request, bytes.length);
    }
  }

  /**
   * Drops the whole body of a GET, HEAD or DELETE. Docker ignores it; the server would refuse the
   * request without a reason.
   */
  void dropIfMeaningless() {
    if (WITHOUT_BODY.contains(request.method()) && !admission.isEmpty()) {
      HttpUtil.setTransferEncodingChunked(request, false);
      HttpUtil.setContentLength(request, 0);
      outgoing.replace(new byte[0]);
    }
  }

  void onPart(HttpContent part) {
    boolean malformed = part.decoderResult().isFailure();
    if (part instanceof LastHttpContent && !malformed) {
      ended = true;
    }
    if (exchange.isFinished() || discarding && !outgoing.isKept()) {
      ReferenceCountUtil.release(part);
      return;
    }
    if (malformed) {
      ReferenceCountUtil.release(part);
      exchange.refuse(400, "malformed request body");
      return;
    }
    Optional<DockerAnswer> refusal =
        unlimited ? Optional.empty() : admission.reservePart(part.content().readableBytes());
    if (refusal.isPresent()) {
      ReferenceCountUtil.release(part);
      exchange.finishWith(refusal.get());
    } else {
      outgoing.add(part);
      serveReader();
      if (backend != null) {
        outgoing.sendTo(backend);
      }
      if (ended && onComplete != null) {
        onBuffered(onComplete);
      }
    }
  }

  /** Flushes the received parts, and reads more once they are written. */
  void flushAndRead() {
    BackendHandler conn = backend;
    if (conn == null) {
      // No backend yet: unless the body is being buffered or read, the rest waits in the kernel.
      paused = onComplete == null && reader == null;
      if (!paused) {
        front.readBody(exchange);
      }
      return;
    }
    conn.flush();
    ChannelFuture written = outgoing.lastWrite();
    if (written == null) {
      front.readBody(exchange);
      return;
    }
    written.addListener(done -> {
      // The backend may refuse the rest and still answer: keep reading and discard it.
      discarding |= !done.isSuccess() && backend == conn;
      front.readBody(exchange);
    });
  }

  void flush() {
    if (backend != null) {
      backend.flush();
    }
  }

  /** Sends the parts received so far, and later ones as they arrive. */
  void sendTo(BackendHandler conn) {
    backend = conn;
    outgoing.sendTo(conn);
    conn.flush();
    if (!ended) {
      flushAndRead();
    }
  }

  void detachBackend() {
    backend = null;
  }

  /** Prepares to send the whole body again. */
  void rewind() {
    discarding = false;
    outgoing.rewind();
  }

  void release() {
    stopTimeout();
    admission.release();
    outgoing.release();
  }
}
