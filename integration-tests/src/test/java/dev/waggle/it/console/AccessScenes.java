package dev.waggle.it.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.waggle.it.container.ListeningPorts;
import java.io.IOException;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Tests sign-in links, sessions and roles. The last test leaves the user anna signed in. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class AccessScenes {
  private static final String OWN = "/waggle/v1/console/session";

  private final Shop shop;
  private final Browser browser;

  AccessScenes(Shop shop) {
    this.shop = shop;
    this.browser = shop.browser;
  }

  @Test
  @Order(1)
  void the_link_of_up_opens_the_console_once() {
    browser.open(shop.firstLink);
    browser.shows("#headline", "services");
    assertThat(browser.address()).doesNotContain(URI.create(shop.firstLink).getFragment());

    browser.run("localStorage.clear()");
    browser.open(shop.firstLink);

    browser.shows("dialog#sign-in", "has been used", "waggle console");
    browser.assertAccessible("link-used");
  }

  @Test
  @Order(2)
  void the_loopback_port_is_free_without_a_session_and_who_takes_it_is_in_no_later_one()
      throws IOException {
    long pid = shop.swarm.process(1).pid();
    int port = URI.create(shop.firstLink).getPort();

    shop.swarm.send("DELETE", "/waggle/v1/console/sessions", "");
    Browser.soon("the listener to close").until(() -> !ListeningPorts.of(pid).containsKey(port));

    String earlier = shop.firstLink.replaceFirst("#.*", "");
    Squatter squatter = new Squatter(port);
    try (squatter) {
      browser.open(earlier);
      browser.shows("#installed");
    }

    shop.signIn("ben", "administrator");
    assertThat(URI.create(browser.address())).hasPort(port);
    assertThat(browser.run("return navigator.serviceWorker.controller")).isNull();
    assertThat(ListeningPorts.of(pid).get(port))
        .as("127.0.0.1 or ::1")
        .matches(".*0100007F|0{24}01000000");
    browser.open(earlier);
    browser.shows("#squatter");
  }

  @Test
  @Order(3)
  void a_viewer_has_no_button_that_changes_something() {
    shop.signIn("vera", "viewer");
    for (String page : List.of("services", "services/web", "nodes", "secrets", "stacks")) {
      browser.visit(page);
      browser.shows("main tbody tr[data-key]");
      assertThat(browser.text("main button").lines())
          .as(page)
          .doesNotContain("Scale", "Update", "Restart", "Roll back", "Remove", "Drain", "Replace")
          .noneMatch(label -> label.startsWith("Create "));
      assertThat(browser.text("body")).doesNotContain("hunter2");
    }
  }

  @Test
  @Order(4)
  void nor_can_a_viewer_change_something_without_the_page() throws Exception {
    String before = shop.spec("web").toString();
    // At a follower too, which forwards on behalf of the user.
    for (int node : List.of(1, 2)) {
      Curl viewer = new Curl(shop.swarm.link(node, "vera", "viewer"));

      assertThat(viewer.send("GET", "/waggle/v1/view/services/web", "").body())
          .contains("PASSWORD")
          .doesNotContain("hunter2");
      for (String request :
          List.of(
              "POST /waggle/v1/services/web/update",
              "POST /waggle/v1/nodes/waggle-1/update",
              "POST /waggle/v1/apply",
              "POST /waggle/v1/secrets/db-password/replace",
              "POST /waggle/v1/settings",
              "POST /waggle/v1/console/links",
              "POST /services/web/update",
              "DELETE /services/web",
              "GET /services/web",
              "GET /swarm",
              "GET /containers/json")) {
        String[] words = request.split(" ");
        assertThat(viewer.send(words[0], words[1], "{\"Replicas\":0}").statusCode())
            .as(request)
            .isEqualTo(403);
      }
    }
    assertThat(shop.spec("web").toString()).isEqualTo(before);
  }

  @Test
  @Order(5)
  void a_session_that_is_ended_elsewhere_leaves_the_page_under_a_box() {
    shop.signIn("olga", "operator");
    browser.click("Services");
    browser.shows("table[aria-label=Services]", "web");

    shop.swarm
        .get("/waggle/v1/console/sessions")
        .forEach(session -> {
          if (session.path("Name").asText().equals("olga")) {
            shop.swarm.send(
                "DELETE", "/waggle/v1/console/sessions/" + session.path("ID").asText(), "");
          }
        });

    browser.shows("dialog#sign-in[open]", "waggle console");
    assertThat(browser.text("table[aria-label=Services]")).contains("web");
    browser.assertAccessible("session-over");

    assertThat(browser.count("input[name=Link]"))
        .as("a field for a link of another origin")
        .isZero();

    shop.signIn("anna", "administrator");
    browser.shows("#connection", "Live");
  }

  @Test
  @Order(6)
  void what_a_session_made_ends_with_it_and_the_history_names_its_maker() throws Exception {
    int follower = shop.swarm.leader() % UpSwarm.NODES.size() + 1;
    Curl mona = new Curl(shop.swarm.link(follower, "mona", "administrator"));
    Curl bob = mona.invite("bob");
    Curl carl = bob.invite("carl");
    Curl dora = carl.invite("dora");
    String config = "{\"Name\":\"of-bob\",\"Data\":\"eA==\"}";
    assertThat(bob.send("POST", "/configs/create", config).statusCode()).isEqualTo(201);
    shop.swarm.send("DELETE", "/configs/of-bob", "");
    Browser.soon("bob's row")
        .untilAsserted(() ->
            assertThat(shop.swarm.get("/waggle/v1/history?name=of-bob").toString())
                .contains("bob (by mona) @ "));
    assertThat(bob.send("DELETE", OWN, "").statusCode()).isEqualTo(204);

    assertThat(shop.swarm.console(follower, "ls")).containsPattern(mona.id + " .* dora, carl\n");
    assertThat(shop.swarm.console(follower, "end", carl.id, "--keep-made").strip())
        .isEqualTo("Ended carl, administrator.");
    assertThat(dora.send("GET", OWN, "").statusCode()).isEqualTo(200);

    browser.visit("settings");
    browser.click("End the session of mona");
    browser.shows("dialog[open]", "that it made", "dora (administrator)");
    browser.assertAccessible("end-session");
    browser.click("End session");

    Browser.soon("dora's end").until(() -> dora.send("GET", OWN, "").statusCode() == 401);
    assertThat(shop.swarm.console(follower, "ls")).contains("anna").doesNotContain("mona");
    browser.visit("services");
  }

  /** An HTTP client signed in by a link. Uses 127.0.0.1: Java cannot resolve *.localhost. */
  private static final class Curl {
    private final HttpClient client =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .cookieHandler(new CookieManager())
            .build();
    private final URI link;
    private final String id;
    private String key = "none";

    Curl(String link) throws Exception {
      this.link = URI.create(link.replaceFirst("\\w+\\.localhost", "127.0.0.1"));
      HttpResponse<String> opened =
          send("POST", OWN, "{\"Code\":\"" + this.link.getFragment() + "\"}");
      assertThat(opened.statusCode()).as(opened.body()).isEqualTo(201);
      JsonNode session = new ObjectMapper().readTree(opened.body());
      id = session.path("ID").asText();
      key = session.path("Key").asText();
    }

    Curl invite(String name) throws Exception {
      String grant = send("POST", "/waggle/v1/console/links", "{\"Name\":\"" + name + "\"}").body();
      return new Curl(new ObjectMapper().readTree(grant).path("Link").asText());
    }

    HttpResponse<String> send(String method, String path, String json) throws Exception {
      return client.send(
          HttpRequest.newBuilder(link.resolve(path))
              .header("Content-Type", "application/json")
              .header("X-Waggle-Key", key)
              .method(
                  method,
                  method.equals("POST")
                      ? HttpRequest.BodyPublishers.ofString(json)
                      : HttpRequest.BodyPublishers.noBody())
              .build(),
          HttpResponse.BodyHandlers.ofString());
    }
  }
}
