package dev.waggle.manager.adapter.gate.proxy;

import dev.waggle.manager.adapter.gate.access.GateHeaders;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.protocol.Headers;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Relays one response from the backend to the client (the front), part by part.
 *
 * <p>Interim (1xx) responses are dropped. The connection becomes a raw tunnel after a 101, or after
 * an engine response that has neither a length nor chunks.
 */
final class AnswerRelay {

  /** How the relay reports to its exchange. */
  interface Progress {
    /** Whether a tunnel is allowed: the target is an engine, and the request is complete. */
    boolean mayTunnel();

    void onStarted();

    void startTunnel();

    void onEnded();

    void failed(Throwable cause);
  }

  private final FrontendHandler front;
  private final HttpRequest request;
  private final Progress progress;
  private final boolean toManager;
  private boolean interim;
  private boolean upgrading;
  private boolean rewritten;
  private boolean started;
  private boolean closesBackend;
  private boolean closesClient;

  /**
   * @param toManager whether the caller is a forwarding manager, which gets internal headers
   */
  AnswerRelay(FrontendHandler front, HttpRequest request, Progress progress, boolean toManager) {
    this.front = front;
    this.request = request;
    this.progress = progress;
    this.toManager = toManager;
    this.closesClient =
        !HttpUtil.isKeepAlive(request) || request.protocolVersion().equals(HttpVersion.HTTP_1_0);
  }

  /** Whether the answer has begun, so that no other answer can be sent. */
  boolean isStarted() {
    return started;
  }

  boolean closesBackend() {
    return closesBackend;
  }

  boolean closesClient() {
    return closesClient;
  }

  /** Writes an answer that the gate itself produced. */
  void write(DockerAnswer answer, boolean close) {
    closesClient |= close;
    HttpResponse response = answer.response();
    removeInternalHeaders(response);
    HttpUtil.setKeepAlive(response, !closesClient);
    front.write(response);
  }

  /** Removes the content length and rules out a tunnel, because the body will be rewritten. */
  void removeLength(HttpResponse head) {
    rewritten = true;
    head.headers().remove(HttpHeaderNames.CONTENT_LENGTH);
    HttpUtil.setTransferEncodingChunked(
        head, !request.protocolVersion().equals(HttpVersion.HTTP_1_0));
  }

  /** Relays a part. Returns the write that the next read must wait for, if any. */
  @Nullable ChannelFuture relay(HttpObject part) {
    if (part instanceof HttpResponse response) {
      return relayHead(response);
    }
    HttpContent content = (HttpContent) part;
    boolean last = content instanceof LastHttpContent;
    if (interim || upgrading) {
      ReferenceCountUtil.release(content);
      interim &= !last;
      if (upgrading && last) {
        progress.startTunnel();
      }
      return null;
    }
    ChannelFuture written = front.write(content);
    if (last) {
      progress.onEnded();
    }
    return written;
  }

  private @Nullable ChannelFuture relayHead(HttpResponse response) {
    int status = response.status().code();
    if (status == 101) {
      return upgrade(response);
    }
    if (status < 200) {
      interim = true;
      return null;
    }
    start();
    boolean endsAtClose = isCloseDelimited(response);
    if (endsAtClose && !rewritten && progress.mayTunnel()) {
      ChannelFuture written = front.write(response);
      progress.startTunnel();
      return written;
    }
    closesBackend = endsAtClose || !HttpUtil.isKeepAlive(response);
    closesClient |= endsAtClose;
    GateHeaders.removeHopByHop(response.headers());
    removeInternalHeaders(response);
    HttpUtil.setKeepAlive(response, !closesClient);
    return front.write(response);
  }

  private void removeInternalHeaders(HttpResponse response) {
    if (!toManager) {
      response.headers().remove(Headers.UNDECIDED);
    }
  }

  private @Nullable ChannelFuture upgrade(HttpResponse response) {
    if (!progress.mayTunnel()) {
      progress.failed(new IOException("it switched protocols unexpectedly"));
      return null;
    }
    start();
    upgrading = true;
    return front.write(response);
  }

  private void start() {
    started = true;
    progress.onStarted();
  }

  private boolean isCloseDelimited(HttpResponse response) {
    int status = response.status().code();
    return !HttpMethod.HEAD.equals(request.method())
        && status != 204
        && status != 304
        && !HttpUtil.isContentLengthSet(response)
        && !HttpUtil.isTransferEncodingChunked(response);
  }
}
