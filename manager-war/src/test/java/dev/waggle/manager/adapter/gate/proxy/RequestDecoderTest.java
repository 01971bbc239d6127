package dev.waggle.manager.adapter.gate.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.adapter.gate.access.Caller;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RequestDecoderTest {
  private static final String REQUEST = "GET /services HTTP/1.1\r\nHost: x\r\n\r\n";

  private final RequestDecoder decoder = RequestDecoder.of(new Caller.Anonymous("192.0.2.1"));
  private final EmbeddedChannel channel = new EmbeddedChannel(decoder);

  @AfterEach
  void close() {
    channel.finishAndReleaseAll();
  }

  private static ByteBuf bytes(String text) {
    return Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII);
  }

  @Test
  void what_comes_behind_a_request_waits_as_bytes() {
    channel.writeInbound(bytes(REQUEST.repeat(100) + "GET /half"));

    for (int i = 0; i < 100; i++) {
      assertThat(channel.<Object>readInbound()).isInstanceOf(HttpRequest.class);
      assertThat(channel.<Object>readInbound()).isInstanceOf(LastHttpContent.class);
      assertThat(channel.<Object>readInbound()).isNull();
      assertThat(decoder.hasPipelined()).isTrue();
      decoder.next();
      channel.writeInbound(Unpooled.EMPTY_BUFFER);
    }
    assertThat(channel.<Object>readInbound()).isNull();
    assertThat(decoder.hasPipelined()).as("half a head is not held back").isFalse();
    channel.writeInbound(bytes(" HTTP/1.1\r\n\r\n"));
    assertThat(((HttpRequest) channel.readInbound()).uri()).isEqualTo("/half");
  }

  @Test
  void more_header_lines_than_the_server_takes_end_the_reading() {
    channel.writeInbound(
        bytes("GET / HTTP/1.1\r\n" + "a:\r\n".repeat(HeaderLimit.MAX_LINES + 1) + "\r\n"));

    HttpRequest request = channel.readInbound();
    assertThat(request.decoderResult().cause()).isInstanceOf(TooLongHttpHeaderException.class);
    assertThat(request.headers().size()).isEqualTo(HeaderLimit.MAX_LINES);
  }

  @Test
  void as_many_header_lines_as_the_server_takes_are_read() {
    channel.writeInbound(
        bytes("GET / HTTP/1.1\r\n" + "a:\r\n".repeat(HeaderLimit.MAX_LINES) + "\r\n"));

    HttpRequest request = channel.readInbound();
    assertThat(request.decoderResult().isSuccess()).isTrue();
  }

  @Test
  void a_body_has_no_more_lines_behind_it_either() {
    channel.writeInbound(
        bytes(
            "POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n"
                + "a:\r\n".repeat(HeaderLimit.MAX_LINES + 1)
                + "\r\n"));

    assertThat(channel.<Object>readInbound()).isInstanceOf(HttpRequest.class);
    HttpContent last = channel.readInbound();
    assertThat(last.decoderResult().cause()).isInstanceOf(TooLongHttpHeaderException.class);
  }
}
