package dev.waggle.manager.adapter.gate.proxy;

import dev.waggle.manager.adapter.gate.access.Caller;
import dev.waggle.manager.adapter.gate.access.ClientGuard;
import dev.waggle.manager.adapter.gate.access.ExpiryNotice;
import dev.waggle.manager.adapter.gate.access.KeyGuard;
import dev.waggle.manager.adapter.gate.access.OriginGuard;
import dev.waggle.manager.adapter.gate.access.RootGuard;
import dev.waggle.manager.adapter.gate.access.Trust;
import dev.waggle.manager.adapter.gate.http.Deadline;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.adapter.gate.upstream.BackendHandler;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Serves one client connection's requests in order, one at a time. It keeps reading after a
 * request's end, to notice a disconnect. The decoder buffers pipelined requests, also while the
 * client does not read its answers.
 */
public final class FrontendHandler extends ChannelInboundHandlerAdapter {
  private final GateContext gate;
  private final RequestDecoder decoder;
  private final AnswerEncoder encoder;
  private final HeadTimeout headTimeout;
  private final String peer;
  private final Caller caller;
  private final Function<HttpRequest, Caller> identify;
  private @Nullable ChannelHandlerContext ctx;
  private @Nullable HttpRequest bodylessHead;
  private @Nullable Exchange current;
  private @Nullable BackendHandler backend;
  private boolean closing;

  private FrontendHandler(
      GateContext gate, Caller caller, String peer, Function<HttpRequest, Caller> identify) {
    this.gate = gate;
    this.decoder = RequestDecoder.of(caller);
    this.encoder = new AnswerEncoder();
    this.headTimeout = new HeadTimeout(gate.limits().headTimeout());
    this.caller = caller;
    this.peer = peer;
    this.identify = identify;
  }

  /**
   * Serves HTTP on the connection.
   *
   * @param peer the client's address, empty on the local socket
   */
  public static void install(Channel channel, GateContext gate, Caller caller, String peer) {
    FrontendHandler front = new FrontendHandler(gate, caller, peer, _ -> caller);
    channel.pipeline().addLast(front.headTimeout, front.decoder, front.encoder);
    if (caller instanceof Caller.Remote client) {
      channel.pipeline().addLast(new ExpiryNotice(client.name(), gate.trust().clients()));
    }
    channel.pipeline().addLast(front);
    if (caller.isManager()) {
      Future<?> polls =
          channel
              .eventLoop()
              .scheduleWithFixedDelay(front::resetIfUnauthorized, 1, 1, TimeUnit.SECONDS);
      channel.closeFuture().addListener(_ -> polls.cancel(false));
    }
  }

  /** Resets a forwarded stream if the forwarding manager or the original caller lost access. */
  private void resetIfUnauthorized() {
    if (current != null && channel().isOpen() && current.routing().isUnauthorizedRead()) {
      ClientGuard.reset(channel());
    }
  }

  /**
   * Serves HTTP on a connection where each request is authenticated separately.
   *
   * @param identify authenticates a request by its head
   * @param answers gets each part of an answer before it is encoded
   */
  public static void install(
      Channel channel,
      GateContext gate,
      String peer,
      Function<HttpRequest, Caller> identify,
      ChannelHandler answers) {
    FrontendHandler front = new FrontendHandler(gate, new Caller.Anonymous(peer), peer, identify);
    channel.pipeline().addLast(front.headTimeout, front.decoder, front.encoder, answers, front);
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    ctx = context;
  }

  private ChannelHandlerContext ctx() {
    if (ctx == null) {
      throw new AssertionError("not in a pipeline");
    }
    return ctx;
  }

  Channel channel() {
    return ctx().channel();
  }

  EventLoop loop() {
    return channel().eventLoop();
  }

  String peer() {
    return peer;
  }

  /** Whether the client is connected through the local socket. */
  boolean isLocal() {
    return peer.isEmpty();
  }

  @Nullable BackendHandler backend() {
    return backend;
  }

  /** Keeps this backend connection for the next request and closes the one kept before. */
  void setBackend(@Nullable BackendHandler replacement) {
    if (backend != null && backend != replacement) {
      backend.close();
    }
    backend = replacement;
  }

  ChannelFuture write(HttpObject part) {
    if (part instanceof HttpResponse head) {
      encoder.setRequestMethod(current == null ? HttpMethod.GET : current.method());
      if (current != null && !head.status().equals(HttpResponseStatus.CONTINUE)) {
        current.recordMetrics(head.status().code());
      }
    }
    return ctx().write(part);
  }

  void flush() {
    ctx().flush();
  }

  void close() {
    ctx().close();
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    context.read();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof SslCloseCompletionEvent) {
      context.close();
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object msg) {
    // A queued TLS handshake may complete after its client has disconnected.
    if (closing || (!isLocal() && !context.channel().isOpen())) {
      ReferenceCountUtil.release(msg);
    } else {
      onPart((HttpObject) msg);
    }
  }

  private void onPart(HttpObject part) {
    if (part instanceof HttpRequest request) {
      onHead(request);
    } else if (current != null) {
      current.body().onPart((HttpContent) part);
    } else if (bodylessHead != null && part instanceof LastHttpContent last) {
      HttpRequest request = bodylessHead;
      bodylessHead = null;
      current = new Exchange(this, gate, request, checkCaller(request));
      current.body().onPart(last);
      current.start();
    } else {
      ReferenceCountUtil.release(part);
    }
  }

  private void onHead(HttpRequest request) {
    headTimeout.onHeadComplete();
    if (RootGuard.isUntrusted(channel(), caller)) {
      discardInput();
      close();
    } else if (request.decoderResult().isFailure()) {
      HttpResponse answer = malformed(request.decoderResult().cause()).response();
      HttpUtil.setKeepAlive(answer, false);
      write(answer);
      linger();
    } else if (HttpUtil.getContentLength(request, 0L) == 0
        && !HttpUtil.isTransferEncodingChunked(request)) {
      // The decoder emits the request's end next.
      bodylessHead = request;
    } else {
      current = new Exchange(this, gate, request, checkCaller(request));
      current.start();
    }
  }

  /** Rechecks the caller for each request: a connection may outlast its node's manager role. */
  private Caller checkCaller(HttpRequest request) {
    Trust trust = gate.trust();
    Caller listed = KeyGuard.check(channel(), identify.apply(request), trust.certificates());
    if (caller instanceof Caller.Denied || listed instanceof Caller.Unlisted) {
      HttpUtil.setKeepAlive(request, false); // make the caller authenticate again
    }
    Caller verified =
        KeyGuard.stampOrCheck(
            channel(), listed.withCurrentRole(trust.managers()), request, trust.certificates());
    return OriginGuard.check(ClientGuard.check(verified, trust.clients()), request, trust);
  }

  boolean isStillNode() {
    return !RootGuard.isUntrusted(channel(), caller)
        && KeyGuard.check(channel(), caller, gate.trust().certificates()) instanceof Caller.Node;
  }

  private static DockerAnswer malformed(Throwable cause) {
    int status =
        cause instanceof TooLongHttpLineException
            ? 414
            : cause instanceof TooLongHttpHeaderException ? 431 : 400;
    return DockerAnswer.error(status, "malformed request: " + cause.getMessage());
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    if (!closing && current != null && !current.body().hasEnded()) {
      current.body().flushAndRead();
      return;
    }
    if (!closing && current != null) {
      current.body().flush();
    }
    if (!decoder.hasPipelined()) {
      context.read();
    }
  }

  /** Reads more of the body of the request, if it is still the one under way. */
  void readBody(Exchange exchange) {
    if (exchange == current) {
      ctx().read();
    }
  }

  /** Called when the current request's answer is complete. */
  void onAnswered(boolean close) {
    Exchange done = current;
    current = null;
    if (close) {
      if (done != null && done.body().hasEnded()) {
        discardInput();
        ctx().writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
      } else {
        linger();
      }
      return;
    }
    flush();
    // Defer, so that the backend connection's read returns first.
    loop().execute(this::nextRequest);
  }

  /** Starts the next request, unless the client is not reading its answers. */
  private void nextRequest() {
    ChannelHandlerContext headContext = channel().pipeline().context(headTimeout);
    if (closing || current != null || headContext == null || !channel().isWritable()) {
      return;
    }
    boolean pipelined = decoder.hasPipelined();
    headTimeout.awaitHead(ctx(), pipelined);
    decoder.next();
    if (pipelined) {
      headContext.fireChannelRead(Unpooled.EMPTY_BUFFER).fireChannelReadComplete();
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    loop().execute(this::nextRequest);
  }

  /** Drains input before closing. Unread input would cause a reset, which loses the answer. */
  private void linger() {
    discardInput();
    flush();
    if (channel() instanceof DuplexChannel duplex
        && channel().pipeline().get(SslHandler.class) == null) {
      ctx().writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(_ -> duplex.shutdownOutput());
    }
    Deadline.closeAfter(channel(), gate.limits().linger());
    ctx().read();
  }

  /** Discards all further input without decoding it. */
  private void discardInput() {
    closing = true;
    if (channel().pipeline().context(decoder) != null) {
      channel().pipeline().remove(decoder);
    }
  }

  /** Replaces HTTP by the tunnel. The decoder stays until {@link #handOver}. */
  void switchTo(ChannelHandler tunnel) {
    current = null;
    backend = null;
    channel().pipeline().addLast(tunnel);
    channel().pipeline().remove(this);
    channel().pipeline().remove(headTimeout);
    channel().pipeline().remove(encoder);
  }

  /** Passes the decoder's buffered bytes to the tunnel, whose other end must be ready. */
  void handOver() {
    channel().pipeline().remove(decoder);
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    if (current != null) {
      current.onDisconnect();
      current = null;
    } else if (backend != null && isLocal()) {
      gate.backends().pool().add(backend);
      backend = null;
    }
    setBackend(null);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    context.close();
  }
}
