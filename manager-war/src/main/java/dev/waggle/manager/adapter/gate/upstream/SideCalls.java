package dev.waggle.manager.adapter.gate.upstream;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.access.Caller;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.core.state.decision.LeaderErrors;
import dev.waggle.node.AgentSocket;
import dev.waggle.node.Threads;
import dev.waggle.protocol.Headers;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.concurrent.Future;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Sends the extra requests that a handler needs to serve a client, each on a new connection. */
public record SideCalls(Backends backends, Duration startWait, EventLoop loop, Caller caller)
    implements Upstreams {
  private static final Duration LEADER_READ_LIMIT = Duration.ofSeconds(2);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration WRITE_LIMIT = Duration.ofMinutes(10);
  private static final Duration AGENT_LIMIT = Duration.ofSeconds(45);
  private static final int MAX_BYTES = 16 << 20;

  @Override
  public Optional<String> swarm() {
    return backends.swarm().get();
  }

  @Override
  public boolean isManager() {
    return backends.leaders().isManager();
  }

  @Override
  public boolean isFollower() {
    return backends.isFollower();
  }

  @Override
  public boolean isStarting() {
    return backends.leaderChanges().isStartingWithin(startWait);
  }

  @Override
  public Optional<Path> data() {
    return backends.data();
  }

  @Override
  public boolean hasEngine() {
    return backends.engine().socket().isPresent();
  }

  @Override
  public DockerAnswer engine(HttpMethod method, String target) {
    return engine(request(method, target), method.equals(HttpMethod.GET) ? TIMEOUT : WRITE_LIMIT);
  }

  @Override
  public DockerAnswer engine(HttpMethod method, String target, String type, byte[] body) {
    FullHttpRequest request = request(method, target).replace(Unpooled.wrappedBuffer(body));
    request.headers().set(HttpHeaderNames.CONTENT_TYPE, type);
    HttpUtil.setContentLength(request, body.length);
    return engine(request, WRITE_LIMIT);
  }

  private DockerAnswer engine(HttpRequest request, Duration limit) {
    request.setUri(backends.engineVersions().dialect().target(request.uri()));
    return backends
        .engine()
        .socket()
        .map(socket -> call(new Target.Engine(socket), request, limit))
        .orElseGet(() -> WithoutEngine.answer(request.method().name(), request.uri()));
  }

  @Override
  public Future<BackendHandler> dialEngine() {
    return backends
        .engine()
        .socket()
        .map(socket -> backends.dialer().dial(new Target.Engine(socket), loop))
        .orElseGet(() -> loop.newFailedFuture(new IOException("this node has none")));
  }

  @Override
  public DockerAnswer agent(String path, Object body) {
    byte[] json = EngineJson.log().toJsonBytes(body);
    FullHttpRequest request = request(HttpMethod.POST, path).replace(Unpooled.wrappedBuffer(json));
    HttpUtil.setContentLength(request, json.length);
    return backends
        .data()
        .map(AgentSocket::in)
        .map(socket -> call("the agent", new Target.Engine(socket), request, AGENT_LIMIT))
        .orElseGet(() -> DockerAnswer.error(502, "this node has no agent"));
  }

  @Override
  public DockerAnswer leader(HttpMethod method, String target) {
    LeaderView leaders = backends.leaders();
    Duration limit = method.equals(HttpMethod.GET) ? LEADER_READ_LIMIT : TIMEOUT;
    if (leaders.thisNodeLeads()) {
      return call(backends.server(), request(method, target), limit);
    }
    return leaders
        .leader()
        .map(at -> call(new Target.Leader(at.addr(), at.nodeId()), request(method, target), limit))
        .orElseGet(() -> DockerAnswer.error(503, LeaderErrors.NO_LEADER.message()));
  }

  @Override
  public DockerAnswer replica(String target) {
    HttpRequest request = request(HttpMethod.GET, target);
    request.headers().set(Headers.READ, "stale");
    return call(backends.server(), request, TIMEOUT);
  }

  @Override
  public void pause(Duration time) {
    try {
      Thread.sleep(time);
    } catch (InterruptedException e) {
      throw new CompletionException(e);
    }
  }

  @Override
  public <T> CompletableFuture<T> fork(Supplier<T> work) {
    return CompletableFuture.supplyAsync(work, Threads.forWaiting("gate-handler")::start)
        .whenCompleteAsync((_, _) -> {}, loop);
  }

  private static FullHttpRequest request(HttpMethod method, String target) {
    FullHttpRequest request =
        new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, method, target, Unpooled.EMPTY_BUFFER);
    request.headers().set(HttpHeaderNames.HOST, "localhost");
    if (method.equals(HttpMethod.POST)) {
      HttpUtil.setContentLength(request, 0);
    }
    return request;
  }

  private DockerAnswer call(Target target, HttpRequest request, Duration limit) {
    return call(
        target instanceof Target.Engine ? "the engine" : "the manager", target, request, limit);
  }

  private DockerAnswer call(String peer, Target target, HttpRequest request, Duration limit) {
    if (loop.inEventLoop()) {
      throw new IllegalStateException("a side call would block the event loop: use fork");
    }
    BufferedAnswer answer = new BufferedAnswer(peer);
    loop.execute(() -> dial(target, request, answer));
    // Not the loop's timer, which ends with the gate and would leave this thread waiting.
    DockerAnswer late = answer.error("no answer in " + limit.toSeconds() + " s");
    return answer.result.completeOnTimeout(late, limit.toMillis(), TimeUnit.MILLISECONDS).join();
  }

  private void dial(Target target, HttpRequest request, BufferedAnswer answer) {
    backends
        .dialer()
        .dial(target, loop)
        .addListener(dialed -> {
          if (dialed.isSuccess()) {
            send((BackendHandler) dialed.getNow(), request, answer);
          } else {
            answer.failed(dialed.cause());
          }
        });
  }

  private void send(BackendHandler backend, HttpRequest request, BufferedAnswer answer) {
    answer.result.thenRunAsync(backend::close, loop);
    if (answer.result.isDone()) {
      return;
    }
    OutgoingHead head = new OutgoingHead(request, caller);
    if (backend.target() instanceof Target.Server) {
      backend.begin(answer, head.toServer(backends.secret(), Optional.empty()));
    } else if (backend.target() instanceof Target.Leader) {
      backend.begin(answer, head.toLeader(backend.ownNodeId(), 0, Optional.empty()));
    } else {
      backend.begin(answer, head.toEngine());
    }
    backend.send(
        request instanceof FullHttpRequest full
            ? new DefaultLastHttpContent(full.content())
            : LastHttpContent.EMPTY_LAST_CONTENT);
    backend.flush();
  }

  private static final class BufferedAnswer implements BackendHandler.Receiver {
    final CompletableFuture<DockerAnswer> result = new CompletableFuture<>();
    private final ByteArrayOutputStream body = new ByteArrayOutputStream();
    private final String peer;
    private int status;

    BufferedAnswer(String peer) {
      this.peer = peer;
    }

    @Override
    public @Nullable ChannelFuture answer(HttpObject part) {
      if (part instanceof HttpResponse head) {
        status = head.status().code();
      }
      if (part instanceof HttpContent content) {
        body.writeBytes(ByteBufUtil.getBytes(content.content()));
        content.release();
      }
      if (body.size() > MAX_BYTES) {
        result.complete(error("its answer is over " + MAX_BYTES + " bytes"));
      } else if (part instanceof LastHttpContent) {
        result.complete(new DockerAnswer(status, body.toString(StandardCharsets.UTF_8)));
      }
      return null;
    }

    @Override
    public void failed(Throwable cause) {
      result.complete(error(String.valueOf(cause.getMessage())));
    }

    DockerAnswer error(String reason) {
      return DockerAnswer.error(502, "cannot reach " + peer + ": " + reason);
    }
  }
}
