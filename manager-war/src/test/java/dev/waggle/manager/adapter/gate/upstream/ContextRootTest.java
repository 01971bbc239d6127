package dev.waggle.manager.adapter.gate.upstream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.protocol.Headers;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ContextRootTest {
  private static final String OURS = "X-Waggle-Served: 1\r\nX-Powered-By: Servlet/6.0\r\n";

  private final EmbeddedChannel server =
      new EmbeddedChannel(new HttpClientCodec(), new ContextRoot("/waggle", ContextRoot.IDLE));

  private String send(String target) {
    server.writeOutbound(new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, target));
    return server.<ByteBuf>readOutbound().toString(UTF_8);
  }

  private HttpResponse answer(int status, String headers, String body) {
    server.writeInbound(
        Unpooled.copiedBuffer(
            "HTTP/1.1 %d -\r\n%sContent-Length: %d\r\n\r\n%s"
                .formatted(status, headers, body.length(), body),
            UTF_8));
    return server.readInbound();
  }

  private String body() {
    return server.<LastHttpContent>readInbound().content().toString(UTF_8);
  }

  private void rest() {
    server.advanceTimeBy(ContextRoot.IDLE.toSeconds() + 1, TimeUnit.SECONDS);
    server.runScheduledPendingTasks();
  }

  @Test
  void a_request_goes_below_the_root_and_the_managers_answer_comes_back() {
    assertThat(send("/v1.41/nodes?a=b")).startsWith("GET /waggle/v1.41/nodes?a=b HTTP/1.1");
    assertThat(answer(200, OURS, "[]").headers().names()).containsExactly("Content-Length");
    assertThat(body()).isEqualTo("[]");
  }

  @Test
  void another_applications_page_becomes_503_and_the_next_manager_may_be_asked() {
    send("/nodes");
    HttpResponse head = answer(200, "", "<html>shop</html>");

    assertThat(head.status().code()).isEqualTo(503);
    assertThat(head.headers().contains(Headers.UNDECIDED)).isTrue();
    assertThat(HttpUtil.isKeepAlive(head)).isFalse();
    assertThat(body()).startsWith("{\"message\":");
    assertThat(server.inboundMessages()).isEmpty();
  }

  @Test
  void a_request_at_which_the_server_failed_is_not_sent_again() {
    send("/nodes");
    HttpResponse head = answer(500, "", "<html>oops</html>");

    assertThat(head.status().code()).isEqualTo(500);
    assertThat(head.headers().contains(Headers.UNDECIDED)).isFalse();
  }

  @Test
  void an_idle_connection_is_closed_but_not_one_that_waits_for_its_answer() {
    send("/nodes");
    answer(200, OURS, "[]");
    send("/nodes");
    rest();
    assertThat(server.isOpen()).isTrue();

    server.writeInbound(Unpooled.copiedBuffer("HTTP/1.1 204 -\r\n" + OURS + "\r\n", UTF_8));
    rest();
    assertThat(server.isOpen()).isFalse();
  }
}
