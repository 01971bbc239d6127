package dev.waggle.it.console;

import static dev.waggle.it.console.Browser.soon;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.LocalDateTime;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Tests an operator's main tasks, each from the overview. A search counts as one click. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class JobScenes {
  private static final String IMAGE = "/TaskTemplate/ContainerSpec/Image";

  private final Shop shop;
  private final Browser browser;

  JobScenes(Shop shop) {
    this.shop = shop;
    this.browser = shop.browser;
  }

  @BeforeEach
  void overview() {
    browser.visit("");
    browser.shows("#headline");
  }

  private void search(String text) {
    browser.press("/");
    browser.press(text);
    browser.shows("[role=option]", text.substring(text.lastIndexOf(' ') + 1));
    browser.enter();
  }

  private void confirm() {
    browser.shows("#plan");
    browser.clickAt("#confirm:not([aria-disabled=true])");
    browser.lacks("dialog[open]");
  }

  private void awaitImage(String image) {
    soon("all tasks of web on " + image)
        .untilAsserted(() ->
            assertThat(shop.running("web"))
                .extracting(task -> task.at("/Spec/ContainerSpec/Image").asText())
                .containsExactly(image, image, image));
    // The end of the update gives the service a new version, which would outdate the next plan.
    soon("the end of the update")
        .untilAsserted(() ->
            assertThat(shop.swarm.get("/services/web").at("/UpdateStatus/State").asText())
                .endsWith("completed"));
  }

  @Test
  @Order(1)
  void is_it_healthy_and_why_does_this_task_not_run() {
    browser.shows("#headline", "All 4 services");
    shop.deployTooLarge();
    try {
      browser.shows("#headline", "4 of 5 services");
      browser.shows("#problems li", "search", "1 TB");
      assertThat(browser.clicks()).isZero();

      browser.clickAt("#problems li a");

      browser.shows("main", "waggle-1", "waggle-2", "waggle-3", "1 TB needed");
      assertThat(browser.clicks()).isOne();
    } finally {
      shop.remove("search");
    }
  }

  @Test
  @Order(2)
  void update() {
    browser.click("Services");
    browser.click("web");
    browser.click("Update");
    browser.fill("Image", "web:2.2");
    browser.shows("#plan", "web:2.1", "web:2.2", "3 tasks");
    assertThat(shop.spec("web").at(IMAGE).asText())
        .as("a plan changes nothing")
        .isEqualTo("web:2.1");
    confirm();

    assertThat(browser.clicks()).isEqualTo(4);
    awaitImage("web:2.2");
    browser.shows("table[aria-label=Tasks]", "Running");
  }

  @Test
  @Order(3)
  void roll_back() {
    search("web");
    browser.click("Roll back");
    confirm();

    assertThat(browser.clicks()).isEqualTo(3);
    awaitImage("web:2.1");
  }

  @Test
  @Order(4)
  void restart() {
    List<String> before = ids(shop.running("web"));
    search("web");
    browser.click("Restart");
    confirm();

    assertThat(browser.clicks()).isEqualTo(3);
    soon("new tasks")
        .untilAsserted(() ->
            assertThat(ids(shop.running("web"))).hasSize(3).doesNotContainAnyElementsOf(before));
  }

  private static List<String> ids(List<JsonNode> tasks) {
    return tasks.stream().map(task -> task.path("ID").asText()).toList();
  }

  @Test
  @Order(5)
  void scale_by_keyboard() {
    browser.tabTo("Services");
    browser.tabTo("Scale api");
    browser.shows("dialog[open] [name=Replicas]:focus");
    browser.typeOver("6");
    browser.shows("#plan", "2 tasks");
    browser.tabTo(browser.text("#confirm").strip());

    assertThat(browser.clicks()).isEqualTo(3);
    browser.shows("table[aria-label=Services]", "6 of 6");
    shop.awaitRunning("api", 6);
  }

  @Test
  @Order(6)
  void where_does_what_run() {
    browser.shows("#map .node", "waggle-1", "waggle-2", "waggle-3", "api", "web");
    browser.clickAt("#map button.chip");

    soon("the service on each node")
        .until(() -> browser.count("#map .chip[aria-pressed=true]") == 3);
    assertThat(browser.clicks()).isOne();
  }

  @Test
  @Order(7)
  void read_the_logs_of_all_nodes_by_keyboard() {
    browser.tabTo("Services");
    browser.tabTo("Logs of web");

    browser.shows("#log .log-task", "web.1", "web.2", "web.3");
    browser.shows("#log .log-text", "GET /cart 200");
    assertThat(browser.clicks()).isEqualTo(2);
  }

  @Test
  @Order(8)
  void drain_by_keyboard() {
    String node = shop.swarm.get("/nodes/waggle-3").path("ID").asText();
    browser.tabTo("Nodes");
    browser.tabTo("Drain waggle-3");
    browser.shows("#plan", "waggle-1", "waggle-2");
    browser.tabTo(browser.text("#confirm").strip());

    assertThat(browser.clicks()).isEqualTo(3);
    soon("all tasks elsewhere")
        .untilAsserted(() ->
            assertThat(shop.running("api"))
                .hasSize(6)
                .noneMatch(task -> task.path("NodeID").asText().equals(node)));
    browser.click("Activate waggle-3");
    confirm();
    assertThat(shop.swarm.get("/nodes/waggle-3").at("/Spec/Availability").asText())
        .isEqualTo("active");
  }

  @Test
  @Order(9)
  void who_changed_what() {
    browser.click("History");

    browser.shows(".history-text", "anna scaled api 4 → 6", "anna drained waggle-3");
    assertThat(browser.clicks()).isOne();
  }

  @Test
  @Order(10)
  void replace_a_password() {
    String reference = "/TaskTemplate/ContainerSpec/Secrets/0/SecretID";
    String before = shop.spec("db").at(reference).asText();
    browser.click("Secrets");
    browser.click("Replace db-password");
    browser.fill("Data", "second");
    browser.shows("#plan", "db");
    confirm();

    assertThat(browser.clicks()).isLessThanOrEqualTo(4);
    assertThat(shop.spec("db").at(reference).asText())
        .isNotEqualTo(before)
        .isEqualTo(shop.swarm.get("/secrets/db-password").path("ID").asText());
  }

  @Test
  @Order(11)
  void what_if_this_machine_dies() {
    List<String> before = ids(shop.running("api"));
    browser.click("Nodes");
    browser.click("What if waggle-2 fails");

    browser.shows("#plan", "2 of 3 managers are left", "move to other nodes");
    assertThat(browser.clicks()).isEqualTo(2);
    assertThat(ids(shop.running("api"))).isEqualTo(before);
  }

  @Test
  @Order(12)
  void what_was_it_like_then() {
    LocalDateTime then = LocalDateTime.now().plusSeconds(1).truncatedTo(ChronoUnit.SECONDS);
    soon("a second later").until(() -> LocalDateTime.now().isAfter(then.plusSeconds(1)));
    shop.create("later", "later:1", 1, "exec sleep 3600", "", "");
    try {
      browser.shows("#map", "later");
      browser.clickAt("#clock");
      // Which keys a date field takes depends on the machine's locale.
      browser.run("document.querySelector('input[name=at]').value = arguments[0]", then.toString());
      browser.click("Show");

      assertThat(browser.clicks()).isEqualTo(2);
      browser.shows("#band-past");
      browser.open(browser.address()); // like a user who opens a shared link
      browser.shows("#band-past");
      browser.shows("#map", "api");
      assertThat(browser.text("#map")).doesNotContain("later");
      browser.assertAccessible("past");
    } finally {
      shop.remove("later");
    }
  }

  @Test
  @Order(13)
  void create_a_service() {
    browser.click("Services");
    browser.click("Create service");
    browser.fill("Name", "no spaces");
    browser.fill("Image", "worker:1");
    browser.fill("Command", "sleep 3600");
    browser.shows(".field-error", "name");
    assertThat(browser.run("return document.querySelector('[name=Command]').value"))
        .isEqualTo("sleep 3600");
    browser.assertAccessible("refused");

    browser.fill("Name", "worker");
    confirm();

    shop.awaitRunning("worker", 1);
    shop.remove("worker");
  }
}
