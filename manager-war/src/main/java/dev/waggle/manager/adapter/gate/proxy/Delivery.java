package dev.waggle.manager.adapter.gate.proxy;

import dev.waggle.manager.adapter.gate.access.Caller;
import dev.waggle.manager.adapter.gate.access.GateHeaders;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.adapter.gate.http.EngineDialect;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.manager.adapter.gate.upstream.BackendHandler;
import dev.waggle.manager.adapter.gate.upstream.Backends;
import dev.waggle.manager.adapter.gate.upstream.LeaderSearch;
import dev.waggle.manager.adapter.gate.upstream.OutgoingHead;
import dev.waggle.manager.adapter.gate.upstream.Target;
import dev.waggle.manager.core.state.decision.LeaderErrors;
import dev.waggle.model.api.ApiVersion;
import dev.waggle.protocol.Headers;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.util.ReferenceCountUtil;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The delivery of a request to its {@link Target}, and of the answer back. Touched by the client
 * connection's event loop only.
 *
 * <p>It finds the leader if needed, connects and sends. {@link RetryBudget} limits the retries.
 */
final class Delivery implements LeaderSearch.RequestSender, BackendHandler.Receiver {
  private static final DockerAnswer UNKNOWN_OUTCOME =
      DockerAnswer.error(500, LeaderErrors.DEADLINE.message());

  private final Exchange exchange;
  private final FrontendHandler front;
  private final Backends backends;
  private final Duration leaderWait;
  private final HttpRequest request;
  private final Caller caller;
  private final EngineDialect dialect;
  private final int hops;
  private final IncomingBody body;
  private final OutgoingBody outgoing;
  private final AnswerRelay answer;
  private RetryBudget tries = RetryBudget.once();
  private @Nullable LeaderSearch search;
  private @Nullable BackendHandler backend;
  private @Nullable FilteredBody filtered;
  private int dials;

  Delivery(Exchange exchange, Exchange.RequestScope scope, IncomingBody body, AnswerRelay answer) {
    this.exchange = exchange;
    this.front = scope.front();
    this.backends = scope.context().backends();
    this.leaderWait = scope.context().limits().leaderWait();
    this.request = scope.request();
    this.caller = scope.caller();
    this.dialect = scope.dialect();
    this.hops = GateHeaders.hops(request, caller);
    this.body = body;
    this.outgoing = body.outgoing();
    this.answer = answer;
  }

  @Nullable BackendHandler backend() {
    return backend;
  }

  boolean isAtEngine() {
    return backend != null
        && (backend.target() instanceof Target.Engine
            || backend.target() instanceof Target.RemoteEngine);
  }

  void allowRetryIfRead() {
    if (isRead() && body.admission().isEmpty()) {
      tries = RetryBudget.ofRead();
      outgoing.keepForRetry();
    }
  }

  /** Sends the request without retries, even if it is a read. */
  void sendOnce(Target target) {
    tries = RetryBudget.once();
    sendTo(target);
  }

  void searchLeader(boolean repeatable) {
    boolean forwardedHere = hops > 0;
    if (isRead() && outgoing.isKept()) {
      tries = RetryBudget.ofReadAtLeader();
    } else if (repeatable && !forwardedHere && !isRead()) {
      tries = RetryBudget.ofDeduplicatedWrite();
      outgoing.keepForRetry();
    }
    search = new LeaderSearch(backends, leaderWait, front.loop(), this, forwardedHere);
    search.begin();
  }

  @Override
  public void sendTo(Target target) {
    BackendHandler kept = front.backend();
    if (kept != null
        && kept.target().equals(target)
        && kept.isOpen()
        && !backends.dialer().isOutdated(kept)) {
      onConnected(kept, false);
      return;
    }
    BackendHandler idle = mayUsePool(target) ? backends.pool().take(target) : null;
    if (idle != null) {
      front.setBackend(idle);
      onConnected(idle, true);
      return;
    }
    dial(target);
  }

  /**
   * An idle connection to the leader may be dead, so only a read's first attempt uses one. A write
   * would have an unknown outcome, and a retry has no time to waste.
   */
  private boolean mayUsePool(Target target) {
    boolean freshRead = isRead() && outgoing.isKept() && search != null && search.isFirstAttempt();
    return front.isLocal() && (!(target instanceof Target.Leader) || freshRead);
  }

  private void dial(Target target) {
    front.setBackend(null);
    int dial = ++dials;
    (target instanceof Target.RemoteEngine remote
            ? remote.dial(front.channel())
            : backends.dialer().dial(target, front.loop()))
        .addListener(dialed -> {
          BackendHandler fresh = dialed.isSuccess() ? (BackendHandler) dialed.getNow() : null;
          if (exchange.isFinished() || dial != dials) {
            if (fresh != null) {
              fresh.close();
            }
          } else if (fresh != null) {
            front.setBackend(fresh);
            onConnected(fresh, false);
          } else {
            dialFailed(target, dialed.cause());
          }
        });
  }

  private void dialFailed(Target target, Throwable cause) {
    if (target instanceof Target.Leader && search != null) {
      search.dialFailed(cause);
    } else if (cause instanceof Refusal refusal) {
      exchange.finishWith(refusal.answer());
    } else if (target instanceof Target.Engine) {
      exchange.refuse(502, "cannot reach the engine: " + cause.getMessage());
    } else {
      exchange.finishWith(
          DockerAnswer.undecided(503, "this node's server does not answer: " + cause.getMessage()));
    }
  }

  private void onConnected(BackendHandler conn, boolean pooled) {
    backend = conn;
    if (search != null) {
      search.onSent(conn, pooled);
    }
    conn.begin(this, head(conn));
    body.sendTo(conn);
  }

  private HttpRequest head(BackendHandler conn) {
    OutgoingHead head = new OutgoingHead(request, caller);
    return switch (conn.target()) {
      case Target.Engine _ -> head.toEngine().setUri(dialect.target(request.uri()));
      case Target.RemoteEngine _ -> head.toEngine();
      case Target.Leader _ -> withPeer(head.toLeader(conn.ownNodeId(), hops, tries.forwarded()));
      case Target.Server _ -> {
        HttpRequest outgoing = head.toServer(backends.secret(), tries.forwarded());
        if (caller.isOperator()) {
          backends
              .engineVersions()
              .builder()
              .ifPresent(builder -> outgoing.headers().set(Headers.BUILDER, builder));
        }
        yield withPeer(outgoing);
      }
    };
  }

  private HttpRequest withPeer(HttpRequest outgoing) {
    if (!front.peer().isEmpty() && !outgoing.headers().contains(Headers.PEER)) {
      outgoing.headers().set(Headers.PEER, front.peer());
    }
    return outgoing;
  }

  @Override
  public @Nullable ChannelFuture answer(HttpObject part) {
    if (backend != null
        && backend.target() instanceof Target.RemoteEngine remote
        && part instanceof HttpResponse head
        && !remote.mayAnswer(request, head.status().code())) {
      failed(remote.failure(502, "answered with the unexpected status " + head.status().code()));
      return null;
    }
    if (backend != null && backend.target() instanceof Target.Server && isServersOwnRefusal(part)) {
      dropBackend();
      noLeader(503, "this node is stopping: try again at another manager, or in a moment");
      return null;
    }
    if (search != null
        && GateHeaders.isUndecided(part)
        && retryAtNextLeader(search, GateHeaders.isBodyTimeout(part))) {
      ReferenceCountUtil.release(part);
      return null;
    }
    if (!isAtEngine()
        && part instanceof HttpResponse head
        && exchange.routing().replacesAnswer(head, this::dropAnswer)) {
      return null;
    }
    if (isAtEngine()
        && part instanceof HttpResponse head
        && head.headers().contains("Api-Version")) {
      head.headers().set("Api-Version", ApiVersion.HIGHEST.text());
    }
    if (isAtEngine() && part instanceof HttpResponse head && head.status().code() == 200) {
      filtered =
          exchange.routing().answerFilter().map(it -> new FilteredBody(it, exchange)).orElse(null);
      if (filtered != null) {
        answer.removeLength(head);
      }
    }
    return filtered != null && part instanceof HttpContent content
        ? filtered.accept(content)
        : answer.relay(part);
  }

  /** Whether this is the HTML page that a server sends while it stops an application. */
  private static boolean isServersOwnRefusal(HttpObject part) {
    return part instanceof HttpResponse head
        && head.status().code() == 503
        && head.headers().get(HttpHeaderNames.CONTENT_TYPE, "").startsWith("text/html");
  }

  /** Retries at the next leader, or reports an unknown outcome. False if it did neither. */
  private boolean retryAtNextLeader(LeaderSearch leaderSearch, boolean bodyTimedOut) {
    if (!outgoing.isKept()) {
      return false;
    }
    if (leaderSearch.retryUndecided()) {
      prepareRetry();
      return true;
    }
    if (tries.isUncertain() || bodyTimedOut) {
      exchange.finishWith(UNKNOWN_OUTCOME);
      return true;
    }
    return false;
  }

  @Override
  public void failed(Throwable cause) {
    if (exchange.isFinished() || (filtered != null && filtered.isComplete())) {
      return;
    }
    Target target = backend == null ? null : backend.target();
    if (answer.isStarted()) {
      front.close();
    } else if (target != null && tries.useRetry()) {
      prepareRetry();
      if (search != null) {
        search.onBroken();
      } else {
        dial(target);
      }
    } else {
      dropBackend();
      exchange.finishWith(brokenConnectionError(target, cause));
    }
  }

  private void prepareRetry() {
    dropBackend();
    body.rewind();
  }

  private boolean isRead() {
    return HttpMethod.GET.equals(request.method()) || HttpMethod.HEAD.equals(request.method());
  }

  private DockerAnswer brokenConnectionError(@Nullable Target target, Throwable cause) {
    if (tries.isUncertain()) {
      return UNKNOWN_OUTCOME;
    }
    return switch (target) {
      case Target.Leader leader ->
          DockerAnswer.error(
              500,
              "rpc error: code = Unknown desc = the connection to the leader "
                  + leader.nodeId()
                  + " broke before it answered"
                  + (isRead() ? "" : ": the request may or may not have been carried out"));
      case Target.RemoteEngine remote ->
          (cause instanceof Refusal refusal
                  ? refusal
                  : remote.failure(502, "broke off before it answered"))
              .answer();
      case Target.Engine _ -> brokeOff("the engine", cause);
      case Target.Server _ -> brokeOff("this node's server", cause);
      case null -> brokeOff("this node's server", cause);
    };
  }

  private static DockerAnswer brokeOff(String peer, Throwable cause) {
    return DockerAnswer.error(502, peer + " broke off before it answered: " + cause.getMessage());
  }

  @Override
  public void noLeader(int status, String message) {
    exchange.finishWith(
        tries.isUncertain() ? UNKNOWN_OUTCOME : DockerAnswer.undecided(status, message));
  }

  @Override
  public void abandon(Throwable cause) {
    BackendHandler conn = backend;
    if (conn != null && !answer.isStarted()) {
      conn.close();
      failed(cause);
    }
  }

  private void dropAnswer() {
    endSearch();
    dropBackend();
  }

  private void dropBackend() {
    backend = null;
    body.detachBackend();
    front.setBackend(null);
  }

  void endSearch() {
    if (search != null) {
      search.end();
    }
  }
}
