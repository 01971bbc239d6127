package dev.waggle.manager.adapter.gate.upstream;

import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.protocol.Headers;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The gate's end of a connection to a server that has other applications. Requests go below the
 * manager's context root. A response that does not come from the manager is replaced by an error.
 * Touched by the connection's event loop only.
 */
final class ContextRoot extends ChannelDuplexHandler {
  /** Close idle connections before the server does (30 s), so that no write races with it. */
  static final Duration IDLE = Duration.ofSeconds(5);

  private static final List<String> HIDDEN_HEADERS =
      List.of(Headers.SERVED, "X-Powered-By", "X-Frame-Options", "Content-Language");

  private final String root;
  private final Duration idle;
  private @Nullable Future<?> idleTimer;
  private boolean headOnly;
  private boolean interim;
  private boolean replaced;

  ContextRoot(String root, Duration idle) {
    this.root = root;
    this.idle = idle;
  }

  @Override
  public void write(ChannelHandlerContext ctx, Object part, ChannelPromise promise) {
    if (part instanceof HttpRequest head) {
      if (idleTimer != null) {
        idleTimer.cancel(false);
      }
      headOnly = head.method().equals(HttpMethod.HEAD);
      // The server may read the peer address from these, and GateFilter checks that address.
      head.headers().remove("X-Forwarded-For").remove("Forwarded");
      head.setUri(root + head.uri());
    }
    ctx.write(part, promise);
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object part) {
    if (!replaced && part instanceof HttpResponse head && head.decoderResult().isSuccess()) {
      interim = head.status().code() < 200;
      if (interim || head.headers().contains(Headers.SERVED)) {
        HIDDEN_HEADERS.forEach(head.headers()::remove);
      } else {
        replace(ctx, head.status().code());
      }
    }
    if (replaced) {
      ReferenceCountUtil.release(part);
      return;
    }
    if (part instanceof LastHttpContent && !interim) {
      idleTimer =
          ctx.executor().schedule(() -> ctx.close(), idle.toMillis(), TimeUnit.MILLISECONDS);
    }
    ctx.fireChannelRead(part);
  }

  private void replace(ChannelHandlerContext ctx, int status) {
    replaced = true;
    FullHttpResponse answer = errorFor(status).response();
    HttpUtil.setKeepAlive(answer, false);
    if (headOnly) {
      answer.content().clear();
    }
    ctx.fireChannelRead(
        new DefaultHttpResponse(answer.protocolVersion(), answer.status(), answer.headers()));
    ctx.fireChannelRead(new DefaultLastHttpContent(answer.content()));
  }

  private static DockerAnswer errorFor(int status) {
    return switch (status) {
      case 400, 413, 414, 431 ->
          DockerAnswer.error(
              status,
              "this node's application server refused the request: it may be longer than the"
                  + " server's limit");
      // The request may have been carried out, so it must not be sent to another manager.
      case 500 -> DockerAnswer.error(500, "this node's application server failed: see its log");
      default ->
          DockerAnswer.undecided(
              503,
              "this node's application server answered "
                  + status
                  + " in place of Waggle, which may be stopping: try again in a moment");
    };
  }
}
