package dev.waggle.manager.adapter.gate.events;

import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.ClientConnection;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.RejectedExecutionException;

/** The client's end of an event stream. Confined to its event loop, except {@link #execute}. */
record EventSubscriber(ClientConnection client, ApiRequest request) {

  void begin(String contentType) {
    FullHttpResponse base = new DockerAnswer(200, "").response();
    HttpResponse head =
        new DefaultHttpResponse(base.protocolVersion(), base.status(), base.headers());
    base.release();
    head.headers()
        .remove(HttpHeaderNames.CONTENT_LENGTH)
        .set(HttpHeaderNames.CONTENT_TYPE, contentType);
    HttpUtil.setTransferEncodingChunked(
        head, !request.head().protocolVersion().equals(HttpVersion.HTTP_1_0));
    client.answer(head);
    client.flush();
  }

  /** Writes the line as its own chunk: some clients treat each chunk as one event. */
  ChannelFuture writeLine(String text) {
    return client.write(Unpooled.wrappedBuffer((text + "\n").getBytes(StandardCharsets.UTF_8)));
  }

  void end() {
    client.answer(LastHttpContent.EMPTY_LAST_CONTENT);
  }

  /** Sends an error, or aborts the connection if the response has begun. */
  void fail(int status, String message) {
    client.flush();
    client.finishWith(DockerAnswer.error(status, message));
  }

  /** Runs the action on the event loop. May be called from any thread. */
  void execute(Runnable action) {
    try {
      client.loop().execute(action);
    } catch (RejectedExecutionException _) {
      // The gate has closed, and the stream with it.
    }
  }
}
