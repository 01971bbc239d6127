package dev.waggle.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.testing.FakeNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class LocalHttpTest {
  private static final String CHUNKED = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @TempDir Path directory;

  @Test
  void an_answer_of_known_length_is_complete_before_the_connection_ends() throws IOException {
    try (FakeNode node = new FakeNode(socket(), _ -> FakeNode.json(404, "{\"a\":1}"))) {
      HttpAnswer answer = node.client().get("/x", LIMIT);

      assertThat(answer.status()).isEqualTo(404);
      assertThat(answer.isSuccess()).isFalse();
      assertThat(answer.body()).asString(UTF_8).isEqualTo("{\"a\":1}");
    }
  }

  @Test
  void chunks_are_put_together() throws IOException {
    String chunked =
        "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n2;x=y\r\nde\r\n0\r\n\r\n";
    try (FakeNode node = new FakeNode(socket(), _ -> chunked)) {
      assertThat(node.client().get("/x", LIMIT).body()).asString(UTF_8).isEqualTo("abcde");
    }
  }

  @Test
  void a_body_is_sent_with_its_length_and_type() throws IOException {
    AtomicReference<String> seen = new AtomicReference<>("");
    try (FakeNode node =
        new FakeNode(
            socket(),
            request -> {
              seen.set(request);
              return FakeNode.json(200, "");
            })) {
      node.client().post("/swarm/init", "{}", LIMIT);
    }
    assertThat(seen.get())
        .startsWith("POST /swarm/init HTTP/1.1\r\n")
        .contains("Content-Length: 2\r\n", "Content-Type: application/json\r\n")
        .endsWith("\r\n\r\n{}");
  }

  @Test
  void an_answer_without_a_length_is_all_that_follows_the_head() throws IOException {
    try (FakeNode node = new FakeNode(socket(), request -> "HTTP/1.0 200 OK\r\n\r\n" + request)) {
      assertThat(node.client().get("/x", LIMIT, "X-Registry-Auth: abc").body())
          .asString(UTF_8)
          .startsWith("GET /x HTTP/1.1\r\n")
          .endsWith("\r\nX-Registry-Auth: abc\r\n\r\n");
    }
  }

  @Test
  void a_length_that_is_no_number_is_an_io_error() {
    String odd = "HTTP/1.1 200 OK\r\nContent-Length: many\r\n\r\nabc";
    try (FakeNode node = new FakeNode(socket(), _ -> odd)) {
      LocalHttp http = node.client();
      assertThatThrownBy(() -> http.get("/x", LIMIT)).isInstanceOf(IOException.class);
    }
  }

  @Test
  void a_server_that_says_nothing_does_not_hold_the_caller() {
    try (FakeNode node = new FakeNode(socket(), _ -> "")) {
      LocalHttp http = node.client();
      assertThatThrownBy(() -> http.get("/x", Duration.ofMillis(50)))
          .isInstanceOf(SocketTimeoutException.class);
    }
  }

  @Test
  void silence_ends_an_answer_that_may_take_any_time() throws IOException {
    try (FakeNode node = new FakeNode(socket(), _ -> "");
        LocalHttpExchange exchange = node.client().send("GET", "/x", "", Duration.ofDays(1))) {
      exchange.limitSilence(Duration.ofMillis(50));
      assertThatThrownBy(exchange::read).isInstanceOf(SocketTimeoutException.class);
    }
  }

  /** Killing the process at the other end of a pipe gives an end of stream, not an error. */
  @ParameterizedTest
  @ValueSource(strings = {"", CHUNKED, "HTTP/1.1 200 OK\r\n\r\nabc"})
  void a_pipe_that_the_timeout_ends_has_timed_out(String sent) throws IOException {
    Pipe pipe = Pipe.open();
    Channels.newOutputStream(pipe.sink()).write(sent.getBytes(StandardCharsets.US_ASCII));
    try (InputStream in = Channels.newInputStream(pipe.source());
        LocalHttpExchange exchange =
            new LocalHttpExchange(
                in,
                Duration.ofMillis(50),
                _ -> assertThatCode(pipe.sink()::close).doesNotThrowAnyException())) {
      assertThatThrownBy(exchange::answer).isInstanceOf(SocketTimeoutException.class);
    }
  }

  @Test
  void an_answer_that_is_cut_off_is_no_answer() {
    String cut = "HTTP/1.1 200 OK\r\nContent-Length: 10\r\n\r\nabc";
    try (FakeNode node = new FakeNode(socket(), _ -> cut)) {
      LocalHttp http = node.client();
      assertThatThrownBy(() -> http.get("/x", LIMIT)).hasMessage("the answer was cut off");
    }
  }

  @Test
  void a_socket_without_a_server_is_an_io_error() {
    LocalHttp http = new LocalHttp(socket());
    assertThatThrownBy(() -> http.get("/x", LIMIT)).isInstanceOf(IOException.class);
  }

  @Test
  void the_timeout_covers_the_connect_to_a_server_whose_backlog_is_full() throws IOException {
    try (ServerSocketChannel hung = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      hung.bind(UnixDomainSocketAddress.of(socket()), 1);
      LocalHttp http = new LocalHttp(socket());
      for (int request = 0; request < 4; request++) {
        assertThatThrownBy(() -> http.get("/x", Duration.ofMillis(50)))
            .isInstanceOf(SocketTimeoutException.class);
      }
    }
  }

  @Test
  void only_a_streamed_answer_may_have_any_size() throws IOException {
    String chunk = "100001\r\n" + "x".repeat(0x100001) + "\r\n";
    String large = CHUNKED + chunk.repeat(16) + "0\r\n\r\n";
    try (FakeNode node = new FakeNode(socket(), _ -> large);
        LocalHttpExchange exchange = node.client().send("GET", "/x", "", LIMIT)) {
      long size = 0;
      for (byte[] part = exchange.read(); part.length > 0; part = exchange.read()) {
        size += part.length;
      }
      assertThat(size).isEqualTo(16 * 0x100001);
      assertThatThrownBy(() -> node.client().get("/x", LIMIT)).hasMessageContaining("larger than");
    }
  }

  @Test
  void chunks_that_end_anywhere_before_the_last_are_no_answer() throws IOException {
    String whole = CHUNKED + "3\r\nabc\r\n2\r\nde\r\n0\r\n\r\n";
    AtomicReference<String> cut = new AtomicReference<>("");
    try (FakeNode node = new FakeNode(socket(), _ -> cut.get())) {
      for (int length = 1; length < whole.length(); length++) {
        cut.set(whole.substring(0, length));
        assertThatThrownBy(() -> node.client().get("/x", LIMIT), cut.get())
            .hasMessage("the answer was cut off");
      }
    }
  }

  private Path socket() {
    return directory.resolve("s");
  }
}
