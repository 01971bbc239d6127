package dev.waggle.manager.adapter.gate;

import dev.waggle.dispatch.Headers;
import dev.waggle.manager.core.decision.RejectedException;
import dev.waggle.manager.core.decision.Undecided;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.api.ApiVersion;
import dev.waggle.model.id.NodeId;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One request and its answer. Touched by the client connection's event loop only.
 *
 * <p>routed → (awaiting the body) → (searching the leader) → dialing → sent → answering → finished;
 * refused from each of those before sent; back from sent to dialing or searching as {@link Tries}
 * allows.
 */
final class Exchange implements LeaderSearch.Asker, AnswerRelay.Course, BackHandler.Receiver {
  private static final DockerAnswer UNKNOWN = DockerAnswer.error(500, Undecided.DEADLINE.message());

  private static final String NO_MANAGER =
      "the request was handed on by a node that is not a manager any more: ask another manager";

  private final FrontHandler front;
  private final Shared shared;
  private final HttpRequest request;
  private final Caller caller;
  private final BodyAdmission body;
  private final AnswerRelay answer;
  private final OutgoingBody outgoing = new OutgoingBody();
  private final int hops;

  /** Taken once: the request must get the version for which it was translated. */
  private final EngineDialect dialect;

  private Tries tries = Tries.once();
  private @Nullable Route awaitsBody;
  private @Nullable Future<?> bodyTimeout;
  private @Nullable LeaderSearch search;
  private @Nullable BackHandler back;
  private @Nullable LogAnswer logs;
  private EventOutlet.@Nullable Source events;
  private String connectionId = "";
  private int dials;
  private boolean toEngine;
  private boolean requestEnded;
  private boolean bodyUnwanted;
  private boolean finished;

  Exchange(FrontHandler front, Shared shared, HttpRequest request, Caller caller) {
    this.front = front;
    this.shared = shared;
    this.request = request;
    this.caller = caller;
    this.dialect = shared.engineVersions().dialect();
    this.body = new BodyAdmission(request, caller, shared);
    this.hops = GateHeaders.hops(request, caller);
    this.answer = new AnswerRelay(front, request, this, GateHeaders.isHandedOn(request, caller));
  }

  HttpMethod method() {
    return request.method();
  }

  boolean requestEnded() {
    return requestEnded;
  }

  /** Routes the request; called when its head is there and, if it has no body, its end. */
  void start() {
    Optional<String> fault = body.framingFault();
    if (fault.isPresent()) {
      refuse(400, fault.get());
      return;
    }
    if (GateHeaders.isHandedOnByNoManager(request, caller)) {
      finishWith(DockerAnswer.undecided(503, NO_MANAGER));
      return;
    }
    if (isRead() && body.isEmpty()) {
      tries = Tries.ofRead();
      outgoing.keep();
    }
    Route route =
        Routes.of(caller, request.method().name(), request.uri(), GateHeaders.wish(request));
    Optional<String> tooNew = dialect.tooNew(request.uri());
    if (route instanceof Route.Refused refused) {
      refuse(refused.status(), refused.message());
    } else if (tooNew.isPresent() && hops == 0) {
      refuse(400, tooNew.get());
    } else if (route instanceof Route.AtEngine) {
      startAtEngine();
    } else if (NodeCall.isOffered(request) && requestEnded) {
      keepForCall();
    } else {
      startInSwarm(route);
    }
  }

  private void keepForCall() {
    Optional<NodeId> node = shared.calls().member(caller).filter(any -> hops == 0);
    if (node.isEmpty()) {
      refuse(403, "this is for nodes that this manager knows: show a node's certificate");
      return;
    }
    finished = true;
    release();
    front.keep(null);
    shared.calls().keep(node.get(), front);
  }

  private void startAtEngine() {
    if (requestEnded && ComposeList.isAsked(request.method(), request.uri())) {
      new ComposeList(sources()).answer(request.uri()).thenAccept(this::goOn);
      return;
    }
    Optional<Path> socket = shared.config().engine().socket();
    EngineRequest asked = EngineRequest.of(request, dialect);
    Optional<DockerAnswer> refusal = NewerOptions.refuseQuery(asked);
    if (refusal.isPresent()) {
      finishWith(refusal.get());
      return;
    }
    if (EngineTranslation.concerns(asked)
        || (shared.containers().get() != null
                || socket.isPresent() && sources().swarm().isPresent())
            && ContainerRequest.isOne(request)
            && !requestEnded) {
      startInSwarm(new Route.AtEngine()); // its whole body is looked at first
      return;
    }
    toEngine = true;
    shared.calls().state().ifPresentOrElse(this::searchContainer, this::streamToEngine);
  }

  private void searchContainer(ClusterState state) {
    new ContainerSearch(state, sources())
        .decide(request.method().name(), request.uri())
        .thenAccept(elsewhere -> elsewhere.ifPresentOrElse(this::goOn, this::streamToEngine));
  }

  private void streamToEngine() {
    if (finished) {
      return;
    }
    Optional<Path> socket = shared.config().engine().socket();
    if (socket.isEmpty()) {
      finishWith(WithoutEngine.answer(request.method().name(), request.uri()));
      return;
    }
    continueExpected();
    ask(new Target.Engine(socket.get()));
  }

  private void startInSwarm(Route route) {
    Optional<DockerAnswer> refusal = body.refuseDeclared();
    if (refusal.isPresent()) {
      finishWith(refusal.get());
      return;
    }
    continueExpected();
    if (requestEnded) {
      send(route);
    } else {
      awaitBody(route);
    }
  }

  /**
   * The server and the leader get a request when all of it is here: a slow client ties up none of
   * their threads, and one that leaves half-way is nothing to them.
   */
  private void awaitBody(Route route) {
    awaitsBody = route;
    outgoing.gather(front.channel().alloc());
    GateLimits limits = shared.limits();
    Duration patience = caller.isStranger() ? limits.head() : limits.bodyTime();
    bodyTimeout =
        front.loop().schedule(this::bodyIsMissing, patience.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Only as long as nobody has got the request: afterwards it may be carried out. */
  private void bodyIsMissing() {
    if (awaitsBody != null) {
      refuse(408, "the request's body did not come to its end: send it again");
    }
  }

  private void bodyIsWhole(Route route) {
    awaitsBody = null;
    stopBodyTimeout();
    send(route);
  }

  private void stopBodyTimeout() {
    if (bodyTimeout != null) {
      bodyTimeout.cancel(false);
    }
  }

  private SideCalls sources() {
    return new SideCalls(shared, front.loop(), caller, offered());
  }

  private void goOn(Onward onward) {
    if (finished) {
      return;
    }
    if (onward instanceof Onward.Answered own) {
      finishWith(own.answer());
    } else if (onward instanceof Onward.ToLeader to) {
      request.setUri(to.target());
      send(new Route.AtLeader(true));
    } else if (onward instanceof Onward.ToEngine to) {
      request.setUri(to.target());
      translate(to.body());
    } else if (onward instanceof Onward.ToNode to) {
      tries = Tries.once();
      continueExpected();
      ask(to.target());
    }
  }

  private void translate(byte[] whole) {
    new EngineTranslation(EngineRequest.of(request, dialect), sources(), shared.containers().get())
        .translate(whole)
        .thenAccept(
            onward -> {
              if (onward instanceof Onward.ToEngine to && !finished) {
                request.setUri(to.target());
                sendToEngine(to.body());
              } else {
                goOn(onward);
              }
            });
  }

  private void sendToEngine(byte[] whole) {
    outgoing.replace(whole);
    if (HttpUtil.isContentLengthSet(request)) {
      HttpUtil.setContentLength(request, whole.length);
    }
    toEngine = true;
    shared
        .config()
        .engine()
        .socket()
        .ifPresentOrElse(
            engine -> ask(new Target.Engine(engine)),
            () -> finishWith(WithoutEngine.answer(request.method().name(), request.uri())));
  }

  private void streamEvents(Route route) {
    EventOutlet out = new EventOutlet(front, request, answer, offered(), this::finishWith);
    try {
      events =
          route instanceof Route.ToEvents
              ? new MergedEvents(shared, out)
              : new HistoryEvents(shared, out);
      events.start();
    } catch (RejectedException e) {
      refuse(400, e.rejection().message());
    }
  }

  private void send(Route route) {
    if (route instanceof Route.ToEvents || route instanceof Route.ToHistory) {
      streamEvents(route);
      return;
    }
    if (route instanceof Route.AtEngine) {
      if (ContainerRequest.isOne(request)) {
        new GuestRequest(sources()).create(request.uri(), outgoing.unsent()).thenAccept(this::goOn);
      } else {
        translate(outgoing.unsent());
      }
      return;
    }
    if (route instanceof Route.ByNetwork by) {
      new NetworkRequest(sources(), request.uri(), outgoing.unsent())
          .decide(request.method().name(), by.path())
          .thenAccept(this::goOn);
      return;
    }
    LeaderView leaders = shared.config().leaders();
    if (route instanceof Route.AtLeader at && leaders.isManager() && !leaders.thisNodeLeads()) {
      searchLeader(at.repeatable());
    } else {
      HeartbeatRequest.of(request, caller)
          .ifPresentOrElse(
              this::takeHeartbeat,
              () -> ask(new Target.Server(shared.config().serverPort().get())));
    }
  }

  private void takeHeartbeat(HeartbeatRequest beat) {
    beat.answer(
        outgoing.unsent(), shared.config().heartbeats(), own -> onLoop(() -> finishWith(own)));
  }

  /** Called by threads that have nothing to do with the gate, and go on when it has closed. */
  private void onLoop(Runnable action) {
    try {
      front.loop().execute(action);
    } catch (RejectedExecutionException e) {
      // The connection has ended with the gate.
    }
  }

  private void searchLeader(boolean repeatable) {
    boolean forwardedHere = hops > 0;
    if (isRead() && outgoing.isKept()) {
      tries = Tries.ofReadAtLeader();
    } else if (repeatable && !forwardedHere && !isRead()) {
      tries = Tries.ofKnownWrite();
      outgoing.keep();
    }
    search = new LeaderSearch(shared, front.loop(), this, forwardedHere);
    search.begin();
  }

  private void continueExpected() {
    if (HttpUtil.is100ContinueExpected(request)) {
      front.write(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
      front.flush();
    }
  }

  @Override
  public void ask(Target target) {
    BackHandler kept = front.back();
    if (kept != null && kept.target().equals(target) && kept.isOpen()) {
      connected(kept);
      return;
    }
    BackHandler idle = front.isLocal() ? shared.idle().take(target) : null;
    if (idle != null) {
      front.keep(idle);
      connected(idle);
      return;
    }
    dial(target);
  }

  private void dial(Target target) {
    front.keep(null);
    int dial = ++dials;
    (target instanceof Target.Container container
            ? new ContainerDial(shared, container, front.channel()).dial()
            : shared.dialer().dial(target, front.loop()))
        .addListener(
            dialed -> {
              BackHandler fresh = dialed.isSuccess() ? (BackHandler) dialed.getNow() : null;
              if (finished || dial != dials) {
                if (fresh != null) {
                  fresh.close();
                }
              } else if (fresh != null) {
                front.keep(fresh);
                connected(fresh);
              } else {
                dialFailed(target, dialed.cause());
              }
            });
  }

  private void dialFailed(Target target, Throwable cause) {
    if (target instanceof Target.Leader && search != null) {
      search.dialFailed(cause);
    } else if (cause instanceof Onward.Stop stop) {
      finishWith(stop.answer());
    } else if (target instanceof Target.Engine) {
      refuse(502, "cannot reach the engine: " + cause.getMessage());
    } else {
      finishWith(
          DockerAnswer.undecided(503, "this node's server does not answer: " + cause.getMessage()));
    }
  }

  private void connected(BackHandler to) {
    back = to;
    if (search != null) {
      search.sent();
    }
    to.begin(this, head(to));
    outgoing.sendTo(to);
    to.flush();
    if (!requestEnded) {
      flushBody();
    }
  }

  private HttpRequest head(BackHandler to) {
    OutgoingHead head = new OutgoingHead(request, caller, offered());
    if (to.target() instanceof Target.Engine) {
      return head.toEngine().setUri(dialect.target(request.uri()));
    }
    if (to.target() instanceof Target.Container) {
      return head.toEngine();
    }
    HttpRequest outgoing;
    if (to.target() instanceof Target.Leader) {
      outgoing = head.toLeader(to.ownNodeId(), hops, tries.forwarded());
      if (request.uri().contains("/logs?")) {
        outgoing.headers().set(Headers.LOGS, "here");
      }
    } else {
      shared.departures().answered(connectionId);
      connectionId = shared.departures().open();
      outgoing = head.toServer(shared.secret(), connectionId, tries.forwarded());
      if (caller.isOperator()) {
        shared
            .engineVersions()
            .builder()
            .ifPresent(word -> outgoing.headers().set(Headers.BUILDER, word));
      }
    }
    if (!front.peer().isEmpty() && !outgoing.headers().contains(Headers.PEER)) {
      outgoing.headers().set(Headers.PEER, front.peer());
    }
    return outgoing;
  }

  private ApiVersion offered() {
    return ApiVersion.HIGHEST;
  }

  /** Takes a part of the request's body. */
  void part(HttpContent part) {
    boolean malformed = part.decoderResult().isFailure();
    if (part instanceof LastHttpContent && !malformed) {
      requestEnded = true;
    }
    if (finished || bodyUnwanted && !outgoing.isKept()) {
      ReferenceCountUtil.release(part);
      return;
    }
    if (malformed) {
      ReferenceCountUtil.release(part);
      refuse(400, "malformed request body");
      return;
    }
    Optional<DockerAnswer> refusal =
        toEngine ? Optional.empty() : body.refusePart(part.content().readableBytes());
    if (refusal.isPresent()) {
      ReferenceCountUtil.release(part);
      finishWith(refusal.get());
    } else {
      outgoing.add(part);
      if (back != null) {
        outgoing.sendTo(back);
      }
      if (requestEnded && awaitsBody != null) {
        bodyIsWhole(awaitsBody);
      }
    }
  }

  /** Sends what came and reads more of the body once it is on its way. */
  void flushBody() {
    BackHandler to = back;
    if (to == null) {
      if (awaitsBody != null) {
        front.readBody(this);
      }
      return;
    }
    to.flush();
    ChannelFuture written = outgoing.lastWrite();
    if (written == null) {
      front.readBody(this);
      return;
    }
    written.addListener(
        done -> {
          // The other side may refuse the rest and still answer: read on, throw away.
          bodyUnwanted |= !done.isSuccess() && back == to;
          front.readBody(this);
        });
  }

  void flush() {
    if (back != null) {
      back.flush();
    }
  }

  @Override
  public @Nullable ChannelFuture answer(HttpObject part) {
    if (search != null
        && GateHeaders.isUndecided(part)
        && askNextLeader(search, GateHeaders.missedBody(part))) {
      ReferenceCountUtil.release(part);
      return null;
    }
    if (!toEngine
        && part instanceof HttpResponse head
        && LogAnswer.isOrdered(head, request, caller)) {
      sendLogs(head);
      return null;
    }
    if (hops == 0
        && part instanceof HttpResponse head
        && head.headers().contains(Headers.MISSING_NETWORK)) {
      refuseService(head.headers().get(Headers.MISSING_NETWORK));
      return null;
    }
    if (toEngine && part instanceof HttpResponse head && head.headers().contains("Api-Version")) {
      head.headers().set("Api-Version", ApiVersion.HIGHEST.text());
    }
    return answer.part(part);
  }

  /** The leader cannot know whether the network is one of this host's. */
  private void refuseService(String network) {
    started();
    back = null;
    front.keep(null);
    new NetworkSearch(sources(), "").refuseService(network).thenAccept(this::goOn);
  }

  /** From here on the answer does not depend on the server, nor on who leads. */
  private void sendLogs(HttpResponse ordered) {
    LogAnswer own = new LogAnswer(front, answer, shared.calls(), ordered);
    logs = own;
    back = null;
    front.keep(null);
    if (!own.begin(ordered, request.protocolVersion())) {
      finishWith(LogAnswer.TOO_MANY);
    }
  }

  /** Asks the next leader, or answers with what is known if the time is over. */
  private boolean askNextLeader(LeaderSearch among, boolean missedBody) {
    if (!outgoing.isKept()) {
      return false;
    }
    if (among.undecided()) {
      takeBack();
      return true;
    }
    if (tries.isUncertain() || missedBody) {
      finishWith(UNKNOWN);
      return true;
    }
    return false;
  }

  @Override
  public boolean mayTunnel() {
    return toEngine && requestEnded;
  }

  @Override
  public void started() {
    if (search != null) {
      search.end();
    }
  }

  @Override
  public void tunnel() {
    BackHandler to = back;
    if (to == null) {
      throw new AssertionError("an answer without a connection: " + request.uri());
    }
    finished = true;
    release();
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

  /** The back connection broke. */
  @Override
  public void failed(Throwable cause) {
    if (finished) {
      return;
    }
    Target target = back == null ? null : back.target();
    if (answer.isStarted()) {
      front.close();
    } else if (target != null && tries.brokeOff()) {
      takeBack();
      if (search != null) {
        search.brokeOff();
      } else {
        dial(target);
      }
    } else {
      back = null;
      front.keep(null);
      finishWith(broken(target, cause));
    }
  }

  /** The request is to be sent again, on another connection. */
  private void takeBack() {
    back = null;
    front.keep(null);
    bodyUnwanted = false;
    outgoing.rewind();
  }

  private boolean isRead() {
    return HttpMethod.GET.equals(request.method()) || HttpMethod.HEAD.equals(request.method());
  }

  private DockerAnswer broken(@Nullable Target target, Throwable cause) {
    if (tries.isUncertain()) {
      return UNKNOWN;
    }
    if (target instanceof Target.Leader leader) {
      return DockerAnswer.error(
          500,
          "rpc error: code = Unknown desc = the connection to the leader "
              + leader.nodeId()
              + " broke before it answered"
              + (isRead() ? "" : ": the request may or may not have been carried out"));
    }
    if (target instanceof Target.Container container) {
      return (cause instanceof Onward.Stop stop
              ? stop
              : container.failure(502, "broke off before it answered"))
          .answer();
    }
    String who = target instanceof Target.Engine ? "the engine" : "this node's server";
    return DockerAnswer.error(502, who + " broke off before it answered: " + cause.getMessage());
  }

  @Override
  public void noLeader(int status, String message) {
    finishWith(tries.isUncertain() ? UNKNOWN : DockerAnswer.undecided(status, message));
  }

  @Override
  public void deposed() {
    BackHandler to = back;
    if (to != null && !answer.isStarted()) {
      to.close();
      failed(new IllegalStateException("another manager leads"));
    }
  }

  private void refuse(int status, String message) {
    finishWith(DockerAnswer.error(status, message));
  }

  private void finishWith(DockerAnswer own) {
    if (finished) {
      return;
    }
    if (answer.isStarted()) {
      front.close();
      return;
    }
    if (back != null) {
      front.keep(null);
    }
    answer.write(own, offered(), !requestEnded);
    ended();
  }

  @Override
  public void ended() {
    if (finished) {
      return;
    }
    finished = true;
    release();
    shared.departures().answered(connectionId);
    if (back != null) {
      if (answer.closesBack() || !requestEnded || back.target() instanceof Target.Container) {
        front.keep(null);
      } else {
        back.release();
      }
    }
    front.answered(answer.closesFront() || !requestEnded);
  }

  /** The client left. */
  void gone() {
    if (!finished) {
      finished = true;
      release();
      shared.departures().gone(connectionId);
    }
  }

  private void release() {
    stopBodyTimeout();
    body.release();
    if (logs != null) {
      logs.close();
    }
    if (events != null) {
      events.stop();
    }
    if (search != null) {
      search.end();
    }
    outgoing.release();
  }
}
