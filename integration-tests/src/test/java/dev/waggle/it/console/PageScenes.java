package dev.waggle.it.console;

import static dev.waggle.it.console.Browser.soon;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests each page's accessibility, the escaping of user text, and a large service. */
abstract class PageScenes {
  private static final String MARKUP = "<img src=x onerror=alert(1)><b>\"it's\"</b>&amp;";

  /** Adds up how far the table and its rows move. */
  private static final String WATCH_ROWS =
      """
      new PerformanceObserver((list) => {
        window.band ||= !!document.querySelector('[id^=band-]');
        for (const entry of list.getEntries())
          if (entry.sources.some(({node}) => node?.matches?.('tr, tbody, :has(table), table')))
            window.shift += entry.value;
      }).observe({type: 'layout-shift'});\
      """;

  private final Shop shop;
  private final Browser browser;

  PageScenes(Shop shop) {
    this.shop = shop;
    this.browser = shop.browser;
  }

  @ParameterizedTest
  @CsvSource({
    "overview,   '',                      #map .node",
    "services,   services,                tbody tr[data-key]",
    "no-match,   services?q=nothing,      .empty",
    "service,    services/web,            tbody tr[data-key]",
    "logs,       services/web/logs,       .log-line",
    "changes,    services/web/history,    .history-text",
    "definition, services/web/definition, main pre",
    "missing,    services/nothing,        main .empty",
    "nodes,      nodes,                   tbody tr[data-key]",
    "stacks,     stacks,                  tbody tr[data-key]",
    "secrets,    secrets,                 tbody tr[data-key]",
    "configs,    configs,                 tbody tr[data-key]",
    "networks,   networks,                tbody tr[data-key]",
    "network,    networks/shop_default,   main .empty",
    "history,    history,                 .history-text",
    "settings,   settings,                tbody tr[data-key]"
  })
  void a_page_is_accessible(String name, String page, String loaded) {
    browser.visit(page);
    browser.shows(loaded);
    browser.lacks(".skeleton");

    browser.assertAccessible(name);
  }

  @Test
  void so_are_the_pages_of_a_service_in_trouble() {
    shop.deployTooLarge();
    try {
      browser.visit("");
      browser.shows("#problems li", "search");
      browser.assertAccessible("trouble");
      browser.visit("services/search");
      browser.shows("main", "needed");
      browser.assertAccessible("pending");
    } finally {
      shop.remove("search");
    }
  }

  @Test
  void so_is_a_page_that_is_loading() {
    browser.visit("");
    browser.shows("#headline");
    browser.run("window.fetch = () => new Promise(() => {})");

    browser.click("Services");

    browser.shows(".skeleton");
    browser.assertAccessible("loading");
  }

  @Test
  void a_change_of_somebody_else_is_not_overwritten() {
    browser.visit("services/db");
    browser.click("Update");
    browser.fill("Image", "postgres:18");
    browser.shows("#plan", "postgres:17");
    browser.assertAccessible("plan");

    shop.swarm.send("POST", "/waggle/v1/services/db/update", "{\"Image\":\"postgres:16\"}");
    browser.run("document.querySelector('#confirm').click()");

    browser.shows("#changed-meanwhile");
    browser.shows("#plan", "postgres:16", "postgres:18");
    assertThat(shop.spec("db").at("/TaskTemplate/ContainerSpec/Image").asText())
        .isEqualTo("postgres:16");
    browser.assertAccessible("changed-meanwhile");
  }

  @Test
  void markup_and_control_characters_come_out_as_text() {
    JsonNode node = shop.swarm.get("/nodes/waggle-1");
    ((ObjectNode) node.path("Spec")).putObject("Labels").put("note", MARKUP);
    shop.swarm.send(
        "POST",
        "/nodes/waggle-1/update?version=" + node.at("/Version/Index"),
        node.path("Spec").toString());
    shop.create(
        "odd",
        "odd:1",
        1,
        "echo \"$0\"; printf 'bell\\a\\342\\200\\256txt.exe\\n'; exec sleep 3600",
        ",\"Args\":[%s],\"Labels\":{%1$s:%1$s}".formatted(Shop.json(MARKUP)),
        "");
    try {
      for (String page : new String[] {"nodes", "services/odd/logs", "services/odd/definition"}) {
        browser.visit(page);
        soon(page)
            .untilAsserted(() ->
                assertThat(browser.run("return document.querySelector('main').textContent"))
                    .asString()
                    .containsAnyOf(MARKUP, MARKUP.replace("\"", "\\\"")));
        assertThat(browser.count("main img, main b")).isZero();
      }
      browser.visit("services/odd/logs");
      browser.shows(".log-text", "bell␇", "txt.exe");
      assertThat(browser.text(".log-text")).doesNotContain("\u202e");
    } finally {
      shop.remove("odd");
    }
  }

  @Test
  void ten_thousand_tasks_come_in_pages_and_nothing_jumps() {
    shop.deployUnplaceable("many", 10_000);
    try {
      browser.visit("services/many");
      browser.shows(".pager", "1–100 of 10,000");
      assertThat(browser.count("table[aria-label=Tasks] tbody tr[data-key]")).isEqualTo(100);
      assertThat(browser.count("*")).isLessThan(3_000);
      browser.shows("main", "waggle-1");

      browser.run(WATCH_ROWS);
      int tasks = 10_000;
      // On a busy machine the managers may lose their leader, and the warning banner moves the
      // page.
      do {
        assertThat(tasks).as("tries with a band").isLessThan(10_500);
        browser.lacks("[id^=band-]");
        browser.run("Object.assign(window, {shift: 0, band: false})");
        tasks += 100;
        shop.scale("many", tasks);
        browser.shows(".pager", String.format(Locale.ROOT, "1–100 of %,d", tasks));
      } while (Boolean.TRUE.equals(browser.run("return band")));

      assertThat(browser.number("return shift").doubleValue()).isZero();
      browser.click("Next page");
      browser.shows(".pager", "101–200 of");
    } finally {
      shop.remove("many");
    }
  }
}
