package dev.waggle.node.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** In these messages, a bar stands for CRLF. */
class HttpReaderTest {
  private static final String CHUNKED = "HTTP/1.1 200 OK|Transfer-Encoding: chunked||";

  @ParameterizedTest
  @ValueSource(
      strings = {
        "HTTP/1.1 200 OK|content-length: 5||abcde",
        "HTTP/1.1 103 Early Hints|Link: x||HTTP/1.1 200|Content-Length:5||abcde",
        CHUNKED + "3|abc|2;x=y|de|0||",
        CHUNKED + "5|abcde|0|Trailer: x||"
      })
  void a_message_ends_at_its_last_byte_and_is_cut_at_any_other(String message) throws IOException {
    byte[] whole = bytes(message);
    assertThat(response(message + "next").readAllBytes()).asString().isEqualTo("abcde");
    for (int length = 0; length < whole.length; length++) {
      HttpReader cut = HttpReader.ofResponse(new ByteArrayInputStream(whole, 0, length)::read, 7);
      assertThatThrownBy(cut::readAllBytes).as("at %d", length).isInstanceOf(EOFException.class);
    }
  }

  @Test
  void written_chunks_come_back_however_a_non_blocking_source_splits_them() throws IOException {
    Random random = new Random(1);
    for (int round = 0; round < 200; round++) {
      ByteArrayOutputStream sent = new ByteArrayOutputStream();
      ByteArrayOutputStream wire = new ByteArrayOutputStream();
      wire.write(bytes(CHUNKED));
      for (int chunks = random.nextInt(5); chunks >= 0; chunks--) {
        byte[] part = new byte[chunks == 0 ? 0 : random.nextInt(1, 300)];
        random.nextBytes(part);
        sent.write(part);
        wire.write(HttpHead.chunk(part));
      }
      InputStream in = new ByteArrayInputStream(wire.toByteArray());
      HttpReader reader =
          HttpReader.ofResponse(
              (into, at, length) -> in.read(into, at, random.nextInt(length + 1)),
              random.nextInt(1, 99));

      ByteArrayOutputStream read = new ByteArrayOutputStream();
      byte[] into = new byte[random.nextInt(1, 99)];
      for (int count; (count = reader.read(into, 0, into.length)) >= 0; ) {
        read.write(into, 0, count);
      }
      assertThat(read.toByteArray()).isEqualTo(sent.toByteArray());
    }
  }

  @Test
  void only_a_response_that_may_have_a_body_lasts_until_the_connection_ends() throws IOException {
    assertThat(response("HTTP/1.1 101 Up||raw").readAllBytes()).asString().isEqualTo("raw");
    assertThat(response("HTTP/1.1 204 None||next").readAllBytes()).isEmpty();
    assertThat(response("HTTP/1.1 304 Same||next").readAllBytes()).isEmpty();
    assertThat(request("GET / HTTP/1.1||next").readAllBytes()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SSH-2.0|",
        "|",
        "HTTP/1.1 2000 OK||",
        "HTTP/1.1 200 OK|Content-Length: -1||",
        "HTTP/1.1 200 OK|Content-Length: 99999999999999999999||",
        CHUNKED + "-1|",
        CHUNKED + "ffffffffffffffff|",
        CHUNKED + "2|abc|0||"
      })
  void a_malformed_message_is_an_io_error(String message) {
    assertThatThrownBy(response(message)::readAllBytes)
        .isInstanceOf(IOException.class)
        .hasMessage("the answer is not HTTP");
  }

  @Test
  void headers_have_a_limit_but_the_number_of_chunks_has_none() throws IOException {
    String many = "a:|".repeat(HttpReader.MAX_RESPONSE_HEAD_BYTES / 4);
    for (String message : List.of("HTTP/1.1 200 OK|" + many, CHUNKED + "0|" + many)) {
      assertThatThrownBy(response(message)::read).hasMessageContaining("262144 bytes of headers");
    }
    assertThatThrownBy(request("GET /" + "a".repeat(HttpReader.MAX_REQUEST_HEAD_BYTES))::head)
        .hasMessage("the request has more than 4096 bytes of headers");
    assertThat(response(CHUNKED + "1|a|".repeat(99_999) + "0||").readAllBytes()).hasSize(99_999);
  }

  @Test
  void a_written_head_comes_back() throws IOException {
    HttpHead sent = HttpHead.request("PUT", "/a?b", "here").with("X-Two: A", "x-two: B");
    HttpHead read = HttpReader.ofRequest(new ByteArrayInputStream(sent.bytes())::read).awaitHead();

    assertThat(read).isEqualTo(sent);
    assertThat(List.of(read.method(), read.target())).containsExactly("PUT", "/a?b");
    assertThat(read.header("HOST")).contains("here");
    assertThat(read.headers()).containsEntry("x-two", List.of("A", "B"));
  }

  @Test
  void a_line_break_is_never_written() {
    assertThatThrownBy(HttpHead.request("GET", "/a\nb", "x")::bytes).hasMessageContaining("break");
    assertThatThrownBy(HttpHead.response(200, 0).with("A: \r")::bytes)
        .hasMessageContaining("break");
  }

  @Test
  void an_upgrade_leaves_its_stream_unread() throws IOException {
    InputStream in = new ByteArrayInputStream(bytes("HTTP/1.1 101 Up|A: b||raw"));
    assertThat(HttpHead.ofResponse(in).status()).isEqualTo(101);
    assertThat(in).hasContent("raw");
  }

  private static HttpReader response(String message) {
    return HttpReader.ofResponse(new ByteArrayInputStream(bytes(message))::read, 64);
  }

  private static HttpReader request(String message) {
    return HttpReader.ofRequest(new ByteArrayInputStream(bytes(message))::read);
  }

  private static byte[] bytes(String message) {
    return message.replace("|", "\r\n").getBytes(ISO_8859_1);
  }
}
