package dev.waggle.it.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

/** No page cuts text off, with long names and the widest rows. */
abstract class LongNameScenes {
  private static final String STACK = "customer-loyalty-programme";
  private static final String NAME = STACK + "_notification-dispatcher";
  private static final String NAMED =
      """
      "Name":"%s","Labels":{"com.docker.stack.namespace":"%s","com.example.owning-department":"x"}\
      """
          .formatted(NAME, STACK);

  private static final String GO =
      """
      location.hash = arguments[0];
      return new Promise((drawn) => setTimeout(() => requestAnimationFrame(drawn), 100));\
      """;

  private final Shop shop;
  private final Browser browser;
  private final List<String> clipped = new ArrayList<>();

  /** The newest first: a network that is in use cannot be removed. */
  private final Deque<String> created = new ArrayDeque<>();

  LongNameScenes(Shop shop) {
    this.shop = shop;
    this.browser = shop.browser;
  }

  @Test
  void no_text_is_clipped() {
    try {
      deploy();
      shop.signIn("annabella.wolfeschlegelsteinhausen", "administrator");
      links("nav[aria-label=Main] a").forEach(this::check);
      check("#/services/" + NAME);
      links(".tabs a:not([aria-current])").forEach(this::check);
      List.of("#/stacks/" + STACK, "#/networks/" + NAME, "#/configs/" + NAME, "#/nodes/waggle-2")
          .forEach(this::check);

      assertThat(clipped).isEmpty();
    } finally {
      setAvailability("active");
      created.forEach(kind -> shop.swarm.send("DELETE", "/" + kind + "/" + NAME, ""));
      shop.signIn("anna", "administrator");
    }
  }

  /** Creates the objects. No task can be scheduled, so no port of this machine is opened. */
  private void deploy() {
    create("networks", "\"Driver\":\"overlay\",\"Attachable\":true,\"Internal\":true");
    create("secrets", "\"Data\":\"eA==\"");
    create("configs", "\"Data\":\"eA==\"");
    create(
        "services",
        """
        "Mode":{"Replicated":{"Replicas":12}},
        "EndpointSpec":{"Ports":[{"PublishedPort":28080,"TargetPort":8080,"PublishMode":"host"},
          {"PublishedPort":28443,"TargetPort":8443,"Protocol":"udp","PublishMode":"host"}]},
        "TaskTemplate":{"Networks":[{"Target":"%s"}],
          "Placement":{"Constraints":["node.labels.availability_zone_of_the_database==none"]},
          "ContainerSpec":{"Image":"registry.example.com/loyalty/dispatcher:2026.12.29-rc1",
            "Env":["NOTIFICATION_DISPATCHER_DATABASE_CONNECTION_TIMEOUT=5"]}}\
        """
            .formatted(NAME));
    // A paused node has the most buttons.
    setAvailability("pause");
  }

  private void create(String kind, String members) {
    shop.swarm.send("POST", "/" + kind + "/create", "{" + NAMED + "," + members + "}");
    created.push(kind);
  }

  private void setAvailability(String value) {
    shop.swarm.send(
        "POST", "/waggle/v1/nodes/waggle-2/update", "{\"Availability\":\"" + value + "\"}");
  }

  private List<String> links(String selector) {
    browser.shows(selector);
    String script =
        "return [...document.querySelectorAll(arguments[0])].map((a) => a.hash).join('\\n')";
    return String.valueOf(browser.run(script, selector)).lines().toList();
  }

  private void check(String link) {
    // Quicker than loading the page again.
    browser.run(GO, link);
    browser.shows("#connection", "Live");
    browser.lacks(".skeleton");
    browser.clipped().forEach(text -> clipped.add(link + " at " + text));
  }
}
