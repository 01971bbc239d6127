package dev.waggle.manager.adapter.gate;

import io.netty.channel.ChannelOption;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import org.jspecify.annotations.Nullable;

/**
 * One request and its answer, and how they end: answered, as a tunnel, or left by the client.
 * {@link IncomingBody} reads the request, {@link Routing} decides who gets it, {@link Delivery}
 * brings it there, and {@link AnswerRelay} writes the answer. Touched by the client connection's
 * event loop only.
 */
final class Exchange implements AnswerRelay.Course {
  /**
   * What the parts of an exchange know from the start.
   *
   * @param dialect taken once: the request must get the version for which it was translated
   */
  record Asked(
      FrontHandler front,
      Shared shared,
      HttpRequest request,
      Caller caller,
      EngineDialect dialect) {}

  private final FrontHandler front;
  private final Shared shared;
  private final HttpRequest request;
  private final IncomingBody body;
  private final AnswerRelay answer;
  private final Delivery delivery;
  private final Routing routing;
  private @Nullable LogAnswer logs;
  private boolean finished;

  Exchange(FrontHandler front, Shared shared, HttpRequest request, Caller caller) {
    this.front = front;
    this.shared = shared;
    this.request = request;
    Asked asked = new Asked(front, shared, request, caller, shared.engineVersions().dialect());
    this.body = new IncomingBody(this, asked);
    this.answer = new AnswerRelay(front, request, this, GateHeaders.isHandedOn(request, caller));
    this.delivery = new Delivery(this, asked, body, answer);
    this.routing = new Routing(this, asked, body, delivery, answer);
  }

  IncomingBody body() {
    return body;
  }

  Routing routing() {
    return routing;
  }

  boolean isFinished() {
    return finished;
  }

  /** Called when the request's head is there and, if it has no body, its end. */
  void start() {
    routing.start();
  }

  HttpMethod method() {
    return request.method();
  }

  /** From here on the answer does not depend on the server, nor on who leads. */
  void sendLogs(HttpResponse ordered) {
    LogAnswer own = new LogAnswer(front, answer, shared.calls(), ordered);
    logs = own;
    if (!own.begin(ordered, request.protocolVersion())) {
      finishWith(LogAnswer.TOO_MANY);
    }
  }

  @Override
  public boolean mayTunnel() {
    return delivery.isAtEngine() && body.hasEnded();
  }

  @Override
  public void started() {
    delivery.endSearch();
  }

  @Override
  public void tunnel() {
    BackHandler to = delivery.back();
    if (to == null) {
      throw new AssertionError("an answer without a connection: " + request.uri());
    }
    finish();
    front.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    to.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    Tunnel[] directions = Tunnel.between(front.channel(), to.channel());
    front.become(directions[0]);
    to.become(directions[1]);
    front.handOver();
    front.channel().flush();
    front.channel().read();
    to.channel().read();
  }

  void refuse(int status, String message) {
    finishWith(DockerAnswer.error(status, message));
  }

  void finishWith(DockerAnswer own) {
    if (finished) {
      return;
    }
    if (answer.isStarted()) {
      front.close();
      return;
    }
    if (delivery.back() != null) {
      front.keep(null);
    }
    answer.write(own, !body.hasEnded());
    ended();
  }

  @Override
  public void ended() {
    if (finished) {
      return;
    }
    finish();
    shared.departures().answered(delivery.connectionId());
    BackHandler back = delivery.back();
    if (back != null) {
      if (answer.closesBack() || !body.hasEnded() || back.target() instanceof Target.Container) {
        front.keep(null);
      } else {
        back.release();
      }
    }
    front.answered(answer.closesFront() || !body.hasEnded());
  }

  /** The client left. */
  void gone() {
    if (!finished) {
      finish();
      shared.departures().gone(delivery.connectionId());
    }
  }

  @Override
  public void failed(Throwable cause) {
    delivery.failed(cause);
  }

  /** Frees all that it holds but the connections. */
  void finish() {
    finished = true;
    if (logs != null) {
      logs.close();
    }
    routing.release();
    delivery.endSearch();
    body.release();
  }
}
