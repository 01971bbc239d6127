package dev.waggle.manager.adapter.gate.proxy;

import dev.waggle.manager.adapter.gate.access.Caller;
import dev.waggle.manager.adapter.gate.access.GateHeaders;
import dev.waggle.manager.adapter.gate.access.OriginGuard;
import dev.waggle.manager.adapter.gate.access.Route;
import dev.waggle.manager.adapter.gate.access.Routes;
import dev.waggle.manager.adapter.gate.access.Trust;
import dev.waggle.manager.adapter.gate.handler.AnswerFilter;
import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.HandlerChain;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.manager.adapter.gate.upstream.Backends;
import dev.waggle.manager.adapter.gate.upstream.LeaderView;
import dev.waggle.manager.adapter.gate.upstream.SideCalls;
import dev.waggle.manager.adapter.gate.upstream.Target;
import dev.waggle.manager.adapter.gate.upstream.Upstreams;
import dev.waggle.manager.adapter.gate.upstream.WithoutEngine;
import dev.waggle.manager.core.commands.session.SessionCommands;
import dev.waggle.manager.core.state.decision.LeaderErrors;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.meta.FrozenText;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Routes one request: finds its {@link Route}, then runs its handlers, until the gate has answered
 * it or {@link Delivery} takes it to a target. Touched by the client connection's event loop only.
 */
final class Routing implements HandlerChain.Client {
  private static final Logger LOG = System.getLogger(Routing.class.getName());

  private final Exchange exchange;
  private final Exchange.RequestScope scope;
  private final FrontendHandler front;
  private final Backends backends;
  private final HttpRequest request;
  private final IncomingBody body;
  private final Delivery delivery;
  private @Nullable HandlerChain handlers;
  private boolean forEngine;

  Routing(Exchange exchange, Exchange.RequestScope scope, IncomingBody body, Delivery delivery) {
    this.exchange = exchange;
    this.scope = scope;
    this.front = scope.front();
    this.backends = scope.context().backends();
    this.request = scope.request();
    this.body = body;
    this.delivery = delivery;
  }

  void start() {
    Caller caller = scope.caller();
    Optional<String> fault = body.admission().framingFault();
    if (fault.isPresent()) {
      exchange.refuse(400, fault.get());
      return;
    }
    if (GateHeaders.isForwardedByNonManager(request, caller)) {
      exchange.finishWith(DockerAnswer.undecided(503, OriginGuard.NO_MANAGER));
      return;
    }
    delivery.allowRetryIfRead();
    Route route =
        Routes.of(caller, request.method().name(), request.uri(), GateHeaders.preference(request));
    Optional<String> tooNew = scope.dialect().tooNewError(request.uri());
    if (route instanceof Route.Refused refused) {
      exchange.refuse(refused.status(), reason(refused));
    } else if (tooNew.isPresent() && GateHeaders.hops(request, caller) == 0) {
      exchange.refuse(400, tooNew.get());
    } else if (StartHold.applies(route, caller, backends.leaders())) {
      new StartHold(scope.context(), front.loop(), exchange).whenReady(() -> runHandlers(route));
    } else {
      runHandlers(route);
    }
  }

  /**
   * Replaces "unknown key: leave the swarm" by "no leader" if there is no leader. This manager's
   * state may then be stale, and the caller may be the last manager that has the data.
   */
  private String reason(Route.Refused refused) {
    LeaderView leaders = backends.leaders();
    return FrozenText.UNLISTED_KEY.begins(refused.message())
            && !leaders.thisNodeLeads()
            && leaders.leader().isEmpty()
        ? LeaderErrors.NO_LEADER.message()
        : refused.message();
  }

  private void runHandlers(Route route) {
    if (route instanceof Route.AtEngine) {
      forEngine = true;
      body.allowAnySize();
    }
    Duration startWait = scope.context().limits().startWait();
    Upstreams upstreams = new SideCalls(backends, startWait, front.loop(), scope.caller());
    handlers =
        scope
            .context()
            .handlers()
            .match(ApiRequest.of(request, scope.caller(), route, scope.dialect(), upstreams));
    whenDecided(handlers.run(this), route);
  }

  /** Whether a manager's running read has lost its authorization. Writes are never cut off. */
  boolean isUnauthorizedRead() {
    return request.method().equals(HttpMethod.GET)
        && OriginGuard.recheck(scope.caller(), request, scope.context().trust()).isPresent();
  }

  RequestCounts.Api api() {
    Caller caller = scope.caller();
    if (!caller.isOperator() && !caller.isAtConsole() && !(caller instanceof Caller.Key)) {
      return RequestCounts.Api.CLUSTER;
    }
    return forEngine ? RequestCounts.Api.ENGINE : RequestCounts.Api.SWARM;
  }

  /** Whether a handler replaces this answer of a manager; then {@code drop} runs first. */
  boolean replacesAnswer(HttpResponse answer, Runnable drop) {
    Optional<CompletableFuture<NextHop>> replaced =
        handlers == null ? Optional.empty() : handlers.replaceAnswer(answer);
    if (replaced.isPresent()) {
      drop.run();
      whenDecided(replaced.get(), new Route.Refused(500, "a handler has dropped the answer"));
    }
    return replaced.isPresent();
  }

  Optional<AnswerFilter> answerFilter() {
    return handlers == null ? Optional.empty() : handlers.filterAnswer();
  }

  private void whenDecided(CompletableFuture<NextHop> decision, Route route) {
    decision
        .thenAcceptAsync(hop -> dispatch(hop, route), this)
        .exceptionally(error -> {
          // Without this the client would wait for ever.
          LOG.log(Level.ERROR, "a request failed in the gate; closing its connection", error);
          front.close();
          return null;
        });
  }

  private void dispatch(NextHop hop, Route route) {
    if (exchange.isFinished()) {
      return;
    }
    switch (hop) {
      case NextHop.Answered local -> exchange.finishWith(local.answer());
      case NextHop.TakenOver taken -> takeOver(taken);
      case NextHop.ToNode to -> {
        body.sendContinueIfExpected();
        delivery.sendOnce(to.target());
      }
      case NextHop.ToLeader to -> {
        request.setUri(to.target());
        send(new Route.AtLeader(true));
      }
      case NextHop.Unchanged _, NextHop.Rewritten _ -> {
        if (hop instanceof NextHop.Rewritten rewritten) {
          request.setUri(rewritten.target());
          body.replace(rewritten.body());
        }
        send(route);
      }
    }
  }

  private void takeOver(NextHop.TakenOver taken) {
    try {
      exchange.respondWith(taken.responder().apply(exchange));
    } catch (Refusal | RejectedException e) {
      exchange.finishWith(NextHop.failed(e).answer());
    }
  }

  private void send(Route route) {
    switch (route) {
      case Route.Refused refused -> exchange.refuse(refused.status(), refused.message());
      case Route.AtEngine _ -> sendToEngine();
      case Route.Here _, Route.AtLeader _ -> body.buffer(() -> sendToManager(route));
    }
  }

  private void sendToEngine() {
    Optional<Path> socket = backends.engine().socket();
    if (socket.isEmpty()) {
      exchange.finishWith(WithoutEngine.answer(request.method().name(), request.uri()));
      return;
    }
    if (handlers != null) {
      handlers.onSentToEngine(exchange);
    }
    body.sendContinueIfExpected();
    delivery.sendTo(new Target.Engine(socket.get()));
  }

  private void sendToManager(Route route) {
    body.dropIfMeaningless();
    // Check again: the caller's rights may have expired while the body was arriving.
    Trust trust = scope.context().trust();
    Optional<Route.Refused> expired = OriginGuard.recheck(scope.caller(), request, trust);
    if (scope.caller() instanceof Caller.ConsoleUser consoleUser
        && !trust.consoleUsers().isValid(consoleUser)) {
      exchange.refuse(401, SessionCommands.NO_SESSION.message());
    } else if (expired.isPresent()) {
      Route.Refused refusal = expired.get();
      exchange.finishWith(
          refusal.status() == 503
              ? DockerAnswer.undecided(503, refusal.message())
              : DockerAnswer.error(refusal.status(), refusal.message()));
    } else if (route instanceof Route.AtLeader at && backends.isFollower()) {
      delivery.searchLeader(at.repeatable());
    } else {
      delivery.sendTo(backends.server());
    }
  }

  @Override
  public CompletableFuture<byte[]> wholeBody() {
    CompletableFuture<byte[]> result = new CompletableFuture<>();
    body.buffer(() -> result.complete(body.outgoing().unsent()));
    return result;
  }

  @Override
  public boolean isDisconnected() {
    return exchange.isFinished();
  }

  /** Runs the action on the event loop. May be called from any thread, even after shutdown. */
  @Override
  public void execute(Runnable action) {
    if (front.loop().inEventLoop()) {
      action.run();
      return;
    }
    try {
      front.loop().execute(action);
    } catch (RejectedExecutionException _) {
      // The connection has closed with the gate.
    }
  }
}
