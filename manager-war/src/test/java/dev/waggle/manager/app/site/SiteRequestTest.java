package dev.waggle.manager.app.site;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.reading.site.Answer;
import dev.waggle.manager.core.reading.site.Answer.Kind;
import dev.waggle.manager.core.reading.site.Visit;
import dev.waggle.testing.Background;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SiteRequestTest {
  /** The name resolves nowhere: the request must not depend on it. */
  private static final Visit.Page SITE = new Visit.Page(false, "shop.invalid", "/up?x=1");

  private final List<String> request = new CopyOnWriteArrayList<>();

  /** The server keeps the connection open, as if an endless body followed. */
  private Visit.Response ask(String response, Duration timeout) throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      var answer =
          Background.supply(
              () -> SiteRequest.send(SITE, server.getLocalPort(), List.of("a=1", "b=2"), timeout));
      try (Socket client = server.accept()) {
        new BufferedReader(new InputStreamReader(client.getInputStream(), ISO_8859_1))
            .lines()
            .takeWhile(line -> !line.isEmpty())
            .forEach(request::add);
        client.getOutputStream().write(response.replace("|", "\r\n").getBytes(ISO_8859_1));
        return answer.get();
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "HTTP/1.1 302 Found|Location: http://other.invalid/||, HTTP, 302",
    "HTTP/1.1 103 Early Hints|Link: x||HTTP/1.1 500 Oops||body, HTTP, 500",
    "HTTP/1.1 418 Teapot|Waggle-Route: none||, NO_ROUTE, 404",
    "HTTP/1.1 404 Not Found|Content-Type: text/html||, HTTP, 404",
    "HTTP/1.1 404|Content-Type: text/plain; charset=utf-8|X-Content-Type-Options: nosniff|Content-Length: 19||, BARE_404, 404",
    "SSH-2.0|, NO_PROXY, 0"
  })
  void only_the_head_counts(String response, Kind kind, int status) throws Exception {
    Answer answer = ask(response, Duration.ofMinutes(1)).answer();

    assertThat(answer.kind()).isEqualTo(kind);
    assertThat(answer.status()).isEqualTo(status);
    assertThat(request).contains("GET /up?x=1 HTTP/1.1", "Host: shop.invalid", "Waggle-Check: 1");
  }

  @Test
  void cookies_are_sent_and_a_header_keeps_the_case_of_its_value() throws Exception {
    Visit.Response response = ask("HTTP/1.1 302 Found|LOCATION: /Login||", Duration.ofMinutes(1));

    assertThat(response.location()).contains(new Visit.Page(false, "shop.invalid", "/Login"));
    assertThat(request).contains("Cookie: a=1; b=2");
  }

  @Test
  void a_handshake_that_never_ends_is_not_the_application_s_fault() throws IOException {
    Visit.Page secure = new Visit.Page(true, "shop.invalid", "/");
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      var response =
          SiteRequest.send(secure, silent.getLocalPort(), List.of(), Duration.ofMillis(200));

      assertThat(response.answer().kind()).isEqualTo(Kind.NO_PROXY);
    }
  }

  @Test
  void a_head_that_never_ends_times_out() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      assertThat(
              SiteRequest.send(SITE, silent.getLocalPort(), List.of(), Duration.ofMillis(200))
                  .answer()
                  .kind())
          .isEqualTo(Kind.TIMEOUT);
    }
  }

  /** Without an answer the site would never be asked again, and a deploy would wait for ever. */
  @Test
  void a_request_that_throws_has_an_answer() {
    assertThat(SiteRequest.send(SITE, 70_000, List.of(), Duration.ofMinutes(1)).answer().kind())
        .isEqualTo(Kind.NO_PROXY);
  }
}
