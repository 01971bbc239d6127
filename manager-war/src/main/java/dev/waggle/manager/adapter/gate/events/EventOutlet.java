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

/** The client's end of a stream of events. Used on its event loop, but for {@link #later}. */
record EventOutlet(ClientConnection client, ApiRequest request) {

  void begin(String contentType) {
    FullHttpResponse usual = new DockerAnswer(200, "").response();
    HttpResponse head =
        new DefaultHttpResponse(usual.protocolVersion(), usual.status(), usual.headers());
    usual.release();
    head.headers()
        .remove(HttpHeaderNames.CONTENT_LENGTH)
        .set(HttpHeaderNames.CONTENT_TYPE, contentType);
    HttpUtil.setTransferEncodingChunked(
        head, !request.head().protocolVersion().equals(HttpVersion.HTTP_1_0));
    client.answer(head);
    client.flush();
  }

  /** Writes it as a chunk of its own: some clients take each chunk for one event. */
  ChannelFuture line(String text) {
    return client.write(Unpooled.wrappedBuffer((text + "\n").getBytes(StandardCharsets.UTF_8)));
  }

  void end() {
    client.answer(LastHttpContent.EMPTY_LAST_CONTENT);
  }

  /** Refuses the request or, once the answer has begun, closes the connection without its end. */
  void fail(int status, String message) {
    client.flush();
    client.finishWith(DockerAnswer.error(status, message));
  }

  /** Hands over to the event loop, from any thread. */
  void later(Runnable action) {
    try {
      client.loop().execute(action);
    } catch (RejectedExecutionException e) {
      // The gate has closed, and the stream with it.
    }
  }
}
