package dev.waggle.cli.site;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.cli.Typed;
import dev.waggle.testing.FakeNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SiteCommandTest {
  private static final String SITES =
      """
      [{"URL":"https://a.test","Service":"shop_web","State":"up","Answer":"200","Millis":12,
        "Certificate":{"Valid":true,"ExpiresAt":"2027-04-03T23:00:00Z"}},
       {"URL":"https://b.test","Service":"blog_web","State":"down","Answer":"502","Millis":3,
        "Cause":"mend\\u001bit","Certificate":{"Valid":false}},
       {"URL":"https://c.test","Service":"c","State":"up","Answer":"302","Millis":0,
        "Certificate":{"Valid":true,"ExpiresSoon":true,"ExpiresAt":"2027-01-09T00:00:00Z"}},
       {"URL":"https://d.test","Service":"d","State":"unknown","Answer":"404","Millis":1,"Cause":"run it",
        "Certificate":{"Valid":false,"ExpiresAt":"2026-01-09T00:00:00Z"}},
       {"URL":"http://e.test","Service":"e","State":"unchecked","Answer":"not checked"}]
      """;

  @TempDir Path home;

  private int sitesStatus = 200;
  private String sites = SITES;
  private int proxyStatus = 200;

  @Test
  void the_table_is_followed_by_the_likely_causes() throws IOException {
    assertThat(type("ls", 0))
        .isEqualTo(
            """
            SITE            ANSWER       TIME   CERTIFICATE               SERVICE
            https://a.test  200          12 ms  until 2027-04-03          shop_web
            https://b.test  502          3 ms   missing                   blog_web
            https://c.test  302          0 ms   expires soon, 2027-01-09  c
            https://d.test  404          1 ms   expired 2026-01-09        d
            http://e.test   not checked  -      -                         e

            https://b.test is down:
              mend it

            https://d.test:
              run it

            Why a certificate is not issued: docker service logs https_certs
            """);
  }

  @Test
  void json_is_the_answer_itself() throws IOException {
    assertThat(type("list --format json", 0)).isEqualTo(SITES);
    sites = "[]";
    assertThat(type("ls --format json", 0)).isEqualTo("[]\n");
  }

  @Test
  void without_sites_it_names_the_next_step() throws IOException {
    sites = "[]";
    assertThat(type("ls", 0)).contains("x-waggle-site");
    proxyStatus = 404;
    assertThat(type("ls", 0)).contains("https/setup");
    proxyStatus = 503; // says nothing about the stack
    assertThat(type("ls", 0)).doesNotContain("https/setup");
  }

  @Test
  void an_older_manager_is_named() throws IOException {
    sitesStatus = 404;
    sites = "{\"message\":\"page not found\"}";
    assertThat(type("ls", 1)).contains("older version");
  }

  private String type(String words, int status) throws IOException {
    try (FakeNode node =
        new FakeNode(
            Files.createTempDirectory(home, "").resolve("waggle.sock"),
            request ->
                request.contains("/sites")
                    ? FakeNode.json(sitesStatus, sites)
                    : FakeNode.json(proxyStatus, "{\"Platform\":{\"Name\":\"Waggle\"}}"))) {
      Typed typed = Typed.run(node.socket().getParent(), "site " + words);
      assertThat(typed.status()).isEqualTo(status);
      return typed.out() + typed.err();
    }
  }
}
