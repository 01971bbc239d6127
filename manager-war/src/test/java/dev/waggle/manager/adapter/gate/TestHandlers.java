package dev.waggle.manager.adapter.gate;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.waggle.manager.adapter.gate.access.Caller;
import dev.waggle.manager.adapter.gate.access.Routes;
import dev.waggle.manager.adapter.gate.agents.AssignmentStreams;
import dev.waggle.manager.adapter.gate.agents.MoveHandler;
import dev.waggle.manager.adapter.gate.agents.NodeCalls;
import dev.waggle.manager.adapter.gate.events.EventJournal;
import dev.waggle.manager.adapter.gate.events.EventSources;
import dev.waggle.manager.adapter.gate.events.ViewStreams;
import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.HandlerChain;
import dev.waggle.manager.adapter.gate.handler.HandlerTable;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.EngineDialect;
import dev.waggle.manager.adapter.gate.http.GateLimits;
import dev.waggle.manager.adapter.gate.images.ImageHandlers;
import dev.waggle.manager.adapter.gate.network.KnownNetworks;
import dev.waggle.manager.adapter.gate.upstream.Upstreams;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The real routes and handlers for a local client, without a connection. */
public final class TestHandlers {
  private TestHandlers() {}

  /** Routes a request. Describes the gate's own response, or the request that it forwards. */
  public static String route(Upstreams upstreams, String method, String target, String body) {
    HandlerTable table =
        Handlers.of(
            new EventSources(new EventJournal(InstantSource.system()), (_, _) -> {}),
            new ViewStreams(),
            (_, _, _, _) -> {},
            new AssignmentStreams((_, _, _, _) -> {}),
            GateLimits.DEFAULTS,
            new NodeCalls(1),
            new KnownNetworks(),
            new ImageHandlers(),
            new MoveHandler(),
            Optional::empty);
    return route(table, upstreams, method, target, body);
  }

  /** Single quotes stand for double quotes, in the body and in the result. */
  public static String route(
      HandlerTable table, Upstreams upstreams, String method, String target, String body) {
    NextHop hop =
        table
            .match(request(upstreams, method, target))
            .run(new Client(body.replace('\'', '"').getBytes(StandardCharsets.UTF_8)))
            .join();
    if (hop instanceof NextHop.Answered own) {
      return own.answer().status() + " " + own.answer().body().strip().replace('"', '\'');
    }
    if (hop instanceof NextHop.ToLeader to) {
      return "leader " + to.target();
    }
    String sent =
        hop instanceof NextHop.Rewritten to
            ? to.target() + " " + new String(to.body(), StandardCharsets.UTF_8)
            : target + " " + body;
    return ("engine " + sent).strip().replace('"', '\'');
  }

  public static ApiRequest request(Upstreams upstreams, String method, String target) {
    Caller caller = new Caller.Local(0, 1);
    return ApiRequest.of(
        new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.valueOf(method), target),
        caller,
        Routes.of(caller, method, target, Routes.Preference.NOTHING),
        EngineDialect.UNKNOWN,
        upstreams);
  }

  private record Client(byte[] body) implements HandlerChain.Client {
    @Override
    public CompletableFuture<byte[]> wholeBody() {
      return completedFuture(body);
    }

    @Override
    public boolean isDisconnected() {
      return false;
    }

    @Override
    public void execute(Runnable action) {
      action.run();
    }
  }
}
