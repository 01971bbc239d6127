package dev.waggle.manager.adapter.gate.proxy;

import dev.waggle.manager.adapter.gate.access.Caller;
import dev.waggle.manager.adapter.gate.access.GateHeaders;
import dev.waggle.manager.adapter.gate.handler.ClientConnection;
import dev.waggle.manager.adapter.gate.handler.Responder;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.adapter.gate.http.EngineDialect;
import dev.waggle.manager.adapter.gate.upstream.BackendHandler;
import dev.waggle.manager.adapter.gate.upstream.Target;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One request and its answer, and how they end: answered, as a tunnel, or left by the client.
 * {@link IncomingBody} reads the request, {@link Routing} decides who gets it, {@link Delivery}
 * brings it there, and {@link AnswerRelay} writes the answer. Touched by the client connection's
 * event loop only.
 */
final class Exchange implements AnswerRelay.Progress, ClientConnection {
  /**
   * The request and its context, shared by the parts of an exchange.
   *
   * @param dialect read once, so that the request is sent in the version it was translated for
   */
  record RequestScope(
      FrontendHandler front,
      GateContext context,
      HttpRequest request,
      Caller caller,
      EngineDialect dialect) {}

  private final FrontendHandler front;
  private final GateContext context;
  private final HttpRequest request;
  private final IncomingBody body;
  private final AnswerRelay answer;
  private final Delivery delivery;
  private final Routing routing;
  private final long startNanos = System.nanoTime();
  private @Nullable Responder responder;
  private boolean finished;

  Exchange(FrontendHandler front, GateContext context, HttpRequest request, Caller caller) {
    this.front = front;
    this.context = context;
    this.request = request;
    RequestScope scope =
        new RequestScope(
            front, context, request, caller, context.backends().engineVersions().dialect());
    this.body = new IncomingBody(this, scope);
    this.answer = new AnswerRelay(front, request, this, GateHeaders.isForwarded(request, caller));
    this.delivery = new Delivery(this, scope, body, answer);
    this.routing = new Routing(this, scope, body, delivery);
  }

  IncomingBody body() {
    return body;
  }

  Routing routing() {
    return routing;
  }

  @Override
  public boolean isFinished() {
    return finished;
  }

  /** Called after the request's head has arrived or, if it has no body, after its end. */
  void start() {
    routing.start();
  }

  HttpMethod method() {
    return request.method();
  }

  /** Records the answer's status in the metrics. */
  void recordMetrics(int status) {
    context.requests().add(routing.api(), method().name(), status, System.nanoTime() - startNanos);
  }

  /** Lets the responder write the answer, independently of the server and the leader. */
  void respondWith(Responder reply) {
    responder = reply;
    reply.start();
  }

  @Override
  public Channel channel() {
    return front.channel();
  }

  @Override
  public @Nullable ChannelFuture answer(HttpObject part) {
    return answer.relay(part);
  }

  @Override
  public ChannelFuture write(ByteBuf chunk) {
    return front.write(new DefaultHttpContent(chunk));
  }

  @Override
  public void flush() {
    front.flush();
  }

  @Override
  public CompletableFuture<byte[]> readBody() {
    return body.read();
  }

  @Override
  public boolean hasAnswerStarted() {
    return answer.isStarted();
  }

  @Override
  public void upgrade(ChannelHandler handler) {
    finish();
    front.setBackend(null);
    HttpResponse switching =
        new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.SWITCHING_PROTOCOLS);
    switching
        .headers()
        .set(HttpHeaderNames.CONNECTION, "Upgrade")
        .set(HttpHeaderNames.UPGRADE, "tcp");
    front.write(switching);
    front.flush();
    front.switchTo(handler);
    front.handOver();
  }

  @Override
  public boolean isStillNode() {
    return front.isStillNode();
  }

  @Override
  public void close() {
    front.close();
  }

  @Override
  public boolean mayTunnel() {
    return delivery.isAtEngine() && body.hasEnded();
  }

  @Override
  public void onStarted() {
    delivery.endSearch();
  }

  @Override
  public void startTunnel() {
    BackendHandler backend = delivery.backend();
    if (backend == null) {
      throw new AssertionError("an answer without a connection: " + request.uri());
    }
    finish();
    front.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    backend.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    Tunnel[] directions = Tunnel.between(front.channel(), backend.channel());
    front.switchTo(directions[0]);
    backend.switchTo(directions[1]);
    front.handOver();
    front.channel().flush();
    front.channel().read();
    backend.channel().read();
  }

  void refuse(int status, String message) {
    finishWith(DockerAnswer.error(status, message));
  }

  @Override
  public void finishWith(DockerAnswer reply) {
    if (finished) {
      return;
    }
    if (answer.isStarted()) {
      front.close();
      return;
    }
    if (delivery.backend() != null) {
      front.setBackend(null);
    }
    answer.write(reply, !body.hasEnded());
    onEnded();
  }

  @Override
  public void onEnded() {
    if (finished) {
      return;
    }
    finish();
    BackendHandler backend = delivery.backend();
    if (backend != null) {
      if (answer.closesBackend()
          || !body.hasEnded()
          || backend.target() instanceof Target.RemoteEngine) {
        front.setBackend(null);
      } else {
        backend.release();
      }
    }
    front.onAnswered(answer.closesClient() || !body.hasEnded());
  }

  void onDisconnect() {
    if (!finished) {
      finish();
    }
  }

  @Override
  public void failed(Throwable cause) {
    delivery.failed(cause);
  }

  /** Releases all resources except the connections. */
  void finish() {
    finished = true;
    if (responder != null) {
      responder.stop();
    }
    delivery.endSearch();
    body.release();
  }
}
