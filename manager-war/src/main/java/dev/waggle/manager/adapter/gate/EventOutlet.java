package dev.waggle.manager.adapter.gate;

import dev.waggle.manager.core.decision.RejectedException;
import dev.waggle.manager.core.state.Rejection;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/**
 * The client's end of a stream of events. Used on its event loop, but for {@link #later}.
 *
 * @param refusal takes the answer of a stream that does not begin; breaks off one that has begun
 */
record EventOutlet(
    FrontHandler front, HttpRequest request, AnswerRelay answer, Consumer<DockerAnswer> refusal) {
  /** What writes to an outlet. */
  interface Source {
    void start();

    /** The answer has ended or the client has left. */
    void stop();
  }

  /**
   * The first value of a query parameter, or the empty text.
   *
   * @throws RejectedException if the query cannot be decoded
   */
  String parameter(String name) {
    try {
      return new QueryStringDecoder(request.uri())
          .parameters()
          .getOrDefault(name, List.of(""))
          .get(0);
    } catch (IllegalArgumentException e) {
      throw new RejectedException(
          Rejection.badParameter("the query has a broken percent-encoding"));
    }
  }

  void begin(String contentType) {
    FullHttpResponse usual = new DockerAnswer(200, "").response();
    HttpResponse head =
        new DefaultHttpResponse(usual.protocolVersion(), usual.status(), usual.headers());
    usual.release();
    head.headers()
        .remove(HttpHeaderNames.CONTENT_LENGTH)
        .set(HttpHeaderNames.CONTENT_TYPE, contentType);
    HttpUtil.setTransferEncodingChunked(
        head, !request.protocolVersion().equals(HttpVersion.HTTP_1_0));
    answer.part(head);
    front.flush();
  }

  /** Writes it as a chunk of its own: some clients take each chunk for one event. */
  ChannelFuture line(String text) {
    return front.write(
        new DefaultHttpContent(
            Unpooled.wrappedBuffer((text + "\n").getBytes(StandardCharsets.UTF_8))));
  }

  void end() {
    answer.part(LastHttpContent.EMPTY_LAST_CONTENT);
  }

  /** Refuses the request or, once the answer has begun, closes the connection without its end. */
  void fail(int status, String message) {
    front.flush();
    refusal.accept(DockerAnswer.error(status, message));
  }

  /** Hands over to the event loop, from any thread. */
  void later(Runnable action) {
    try {
      front.loop().execute(action);
    } catch (RejectedExecutionException e) {
      // The gate has closed, and the stream with it.
    }
  }
}
