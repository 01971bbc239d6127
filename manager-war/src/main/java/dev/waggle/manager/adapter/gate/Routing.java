package dev.waggle.manager.adapter.gate;

import dev.waggle.manager.core.decision.RejectedException;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Follows a request's {@link Route} until the gate has answered it, or it is known who gets it by
 * {@link Delivery}. Touched by the client connection's event loop only.
 */
final class Routing {
  private static final String NO_MANAGER =
      "the request was handed on by a node that is not a manager any more: ask another manager";

  private final Exchange exchange;
  private final FrontHandler front;
  private final Shared shared;
  private final HttpRequest request;
  private final Caller caller;
  private final EngineDialect dialect;
  private final int hops;
  private final IncomingBody body;
  private final OutgoingBody outgoing;
  private final AnswerRelay answer;
  private final Delivery delivery;
  private EventOutlet.@Nullable Source events;
  private boolean hasBody;

  Routing(
      Exchange exchange,
      Exchange.Asked asked,
      IncomingBody body,
      Delivery delivery,
      AnswerRelay answer) {
    this.exchange = exchange;
    this.front = asked.front();
    this.shared = asked.shared();
    this.request = asked.request();
    this.caller = asked.caller();
    this.dialect = asked.dialect();
    this.hops = GateHeaders.hops(request, caller);
    this.body = body;
    this.outgoing = body.outgoing();
    this.answer = answer;
    this.delivery = delivery;
  }

  void start() {
    hasBody = !body.hasEnded();
    Optional<String> fault = body.admission().framingFault();
    if (fault.isPresent()) {
      exchange.refuse(400, fault.get());
      return;
    }
    if (GateHeaders.isHandedOnByNoManager(request, caller)) {
      exchange.finishWith(DockerAnswer.undecided(503, NO_MANAGER));
      return;
    }
    delivery.repeatIfRead();
    Route route =
        Routes.of(caller, request.method().name(), request.uri(), GateHeaders.wish(request));
    Optional<String> tooNew = dialect.tooNew(request.uri());
    if (route instanceof Route.Refused refused) {
      exchange.refuse(refused.status(), refused.message());
    } else if (tooNew.isPresent() && hops == 0) {
      exchange.refuse(400, tooNew.get());
    } else if (StartHold.concerns(request, caller, shared.config().leaders())) {
      new StartHold(shared, front.loop(), exchange).then(() -> resume(route));
    } else {
      follow(route);
    }
  }

  /** While it was held, no more of the body was read than had come with its head. */
  private void resume(Route route) {
    follow(route);
    if (!exchange.isFinished() && !body.hasEnded()) {
      body.flushAndRead();
    }
  }

  private void follow(Route route) {
    if (route instanceof Route.AtEngine) {
      startAtEngine();
    } else if (NodeCall.isOffered(request) && body.hasEnded()) {
      keepForCall();
    } else {
      body.gather(() -> send(route));
    }
  }

  private void keepForCall() {
    Optional<NodeId> node = shared.calls().member(caller).filter(any -> hops == 0);
    if (node.isEmpty()) {
      exchange.refuse(403, "this is for nodes that this manager knows: show a node's certificate");
      return;
    }
    exchange.finish();
    front.keep(null);
    shared.calls().keep(node.get(), front);
  }

  private void startAtEngine() {
    EngineRequest asked = EngineRequest.of(request, dialect);
    if (body.hasEnded() && ContainerList.isAsked(request.method(), request.uri())) {
      new ContainerList(sources()).answer(asked).thenAccept(this::goOn);
      return;
    }
    Optional<Path> socket = shared.config().engine().socket();
    Optional<DockerAnswer> refusal = NewerOptions.refuseQuery(asked);
    if (refusal.isPresent()) {
      exchange.finishWith(refusal.get());
      return;
    }
    if (EngineTranslation.concerns(asked)
        || (shared.containers().get() != null
                || socket.isPresent() && sources().swarm().isPresent())
            && ContainerRequest.isOne(request)
            && hasBody) {
      body.gather(() -> send(new Route.AtEngine())); // its whole body is looked at first
      return;
    }
    body.allowAnySize();
    shared.calls().state().ifPresentOrElse(this::searchContainer, this::streamToEngine);
  }

  private void searchContainer(ClusterState state) {
    new ContainerSearch(state, sources())
        .decide(request.method().name(), request.uri())
        .thenAccept(elsewhere -> elsewhere.ifPresentOrElse(this::goOn, this::streamToEngine));
  }

  private void streamToEngine() {
    if (exchange.isFinished()) {
      return;
    }
    Optional<Path> socket = shared.config().engine().socket();
    if (socket.isEmpty()) {
      exchange.finishWith(WithoutEngine.answer(request.method().name(), request.uri()));
      return;
    }
    body.continueExpected();
    delivery.ask(new Target.Engine(socket.get()));
  }

  private SideCalls sources() {
    return new SideCalls(shared, front.loop(), caller);
  }

  /** The leader cannot know whether the network is one of this host's. */
  void refuseService(String network) {
    new NetworkSearch(sources(), "").refuseService(network).thenAccept(this::goOn);
  }

  private void goOn(Onward onward) {
    if (exchange.isFinished()) {
      return;
    }
    if (onward instanceof Onward.Answered own) {
      exchange.finishWith(own.answer());
    } else if (onward instanceof Onward.ToLeader to) {
      request.setUri(to.target());
      send(new Route.AtLeader(true));
    } else if (onward instanceof Onward.ToEngine to) {
      request.setUri(to.target());
      translate(to.body());
    } else if (onward instanceof Onward.ToNode to) {
      body.continueExpected();
      delivery.askOnce(to.target());
    }
  }

  private void translate(byte[] whole) {
    new EngineTranslation(EngineRequest.of(request, dialect), sources(), shared.containers().get())
        .translate(whole)
        .thenAccept(
            onward -> {
              if (onward instanceof Onward.ToEngine to && !exchange.isFinished()) {
                request.setUri(to.target());
                sendToEngine(to.body());
              } else {
                goOn(onward);
              }
            });
  }

  private void replaceBody(byte[] whole) {
    outgoing.replace(whole);
    if (HttpUtil.isContentLengthSet(request)) {
      HttpUtil.setContentLength(request, whole.length);
    }
  }

  private void sendToEngine(byte[] whole) {
    replaceBody(whole);
    shared
        .config()
        .engine()
        .socket()
        .ifPresentOrElse(
            engine -> delivery.ask(new Target.Engine(engine)),
            () ->
                exchange.finishWith(WithoutEngine.answer(request.method().name(), request.uri())));
  }

  private void streamEvents(Route route) {
    EventOutlet out = new EventOutlet(front, request, answer, exchange::finishWith);
    try {
      events =
          route instanceof Route.ToEvents
              ? new MergedEvents(shared, out)
              : new HistoryEvents(shared, out);
      events.start();
    } catch (RejectedException e) {
      exchange.refuse(400, e.rejection().message());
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
    if (hops == 0 && TopNetworks.concern(EngineRequest.of(request, dialect))) {
      TopNetworks.moved(outgoing.unsent()).ifPresent(this::replaceBody);
    }
    LeaderView leaders = shared.config().leaders();
    if (route instanceof Route.AtLeader at && leaders.isManager() && !leaders.thisNodeLeads()) {
      delivery.searchLeader(at.repeatable());
    } else {
      HeartbeatRequest.of(request, caller)
          .ifPresentOrElse(
              this::takeHeartbeat,
              () -> delivery.ask(new Target.Server(shared.config().serverPort().get())));
    }
  }

  private void takeHeartbeat(HeartbeatRequest beat) {
    beat.answer(
        outgoing.unsent(),
        shared.config().heartbeats(),
        own -> onLoop(() -> exchange.finishWith(own)));
  }

  /** Called by threads that have nothing to do with the gate, and go on when it has closed. */
  private void onLoop(Runnable action) {
    try {
      front.loop().execute(action);
    } catch (RejectedExecutionException e) {
      // The connection has ended with the gate.
    }
  }

  void release() {
    if (events != null) {
      events.stop();
    }
  }
}
