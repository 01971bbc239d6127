package dev.waggle.manager.adapter.gate.agents;

import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.model.id.Ids;
import dev.waggle.model.id.TaskId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The id that clients get for an exec on another node: the engine's exec id, followed by the task
 * id in hexadecimal. So any manager can locate the exec without keeping state.
 */
record ExecId(String engineId, TaskId task) {
  private static final Pattern PATTERN = Pattern.compile("([0-9a-f]{64})([0-9a-f]{50})");

  /** Parses the id. Returns empty for the id of an exec on this host. */
  static Optional<ExecId> parse(String text) {
    Matcher parts = PATTERN.matcher(text);
    if (!parts.matches()) {
      return Optional.empty();
    }
    return Optional.of(
            new String(HexFormat.of().parseHex(parts.group(2)), StandardCharsets.US_ASCII))
        .filter(Ids::isWellFormed)
        .map(task -> new ExecId(parts.group(1), new TaskId(task)));
  }

  String text() {
    return engineId + HexFormat.of().formatHex(task.value().getBytes(StandardCharsets.US_ASCII));
  }

  /** Replaces the engine's exec id by an {@link ExecId} in an aggregated response. */
  static final class Writer extends SimpleChannelInboundHandler<FullHttpResponse> {
    private final RemoteContainer target;

    Writer(RemoteContainer target) {
      this.target = target;
    }

    /** Rebuilds the create response, so that the node cannot point the client at another task. */
    private String rebuildCreateResponse(String json) {
      String id =
          new ExecId(
                  JsonTree.text(JsonTree.parse(json.getBytes(StandardCharsets.UTF_8)), "Id"),
                  target.task())
              .text();
      if (parse(id).isEmpty()) {
        throw target.failure(502, "answered without an exec id");
      }
      return "{\"Id\":\"" + id + "\"}\n";
    }

    private String rewrite(String json) {
      return target
          .exec()
          .map(id -> json.replace(id, new ExecId(id, target.task()).text()))
          .orElseGet(() -> rebuildCreateResponse(json));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, FullHttpResponse full) {
      String json = full.content().toString(StandardCharsets.UTF_8);
      ByteBuf body =
          Unpooled.copiedBuffer(
              full.status().code() / 100 == 2 ? rewrite(json) : json, StandardCharsets.UTF_8);
      HttpResponse head =
          new DefaultHttpResponse(full.protocolVersion(), full.status(), full.headers());
      head.setDecoderResult(full.decoderResult());
      HttpUtil.setContentLength(head, body.readableBytes());
      ctx.fireChannelRead(head).fireChannelRead(new DefaultLastHttpContent(body));
    }
  }
}
