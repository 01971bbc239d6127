package dev.waggle.it.console;

import static dev.waggle.it.console.Browser.soon;

import org.junit.jupiter.api.Test;

/** Tests the range and search of logs, with the lines of tasks that have been removed. */
abstract class LogScenes {
  private final Shop shop;
  private final Browser browser;

  LogScenes(Shop shop) {
    this.shop = shop;
    this.browser = shop.browser;
  }

  /** A task leaves the state after its node has removed it. */
  private void removeWithTasks(String service) {
    String id = shop.swarm.get("/services/" + service).path("ID").asText();
    shop.remove(service);
    soon("no task of " + service).until(() -> !shop.swarm.get("/tasks").toString().contains(id));
  }

  @Test
  void a_search_of_the_stack_finds_the_line_of_a_removed_service() {
    String script = "echo charging; echo 'payment failed for Order 1234'; seq 6000; echo ready";
    shop.create("till", "till:1", 1, script + "; exec sleep 3600", "", "");
    try {
      browser.visit("services/till/logs");
      browser.shows(".log-text", "ready");
    } finally {
      removeWithTasks("till");
    }

    browser.visit("stacks/shop");
    browser.click("Logs");
    browser.shows(".log-notes", "more than 5,000 lines");
    browser.fill("q", "order 1234");
    browser.shows(".log-line:has(mark)", "till.1 waggle-", "payment failed");
    browser.clickAt("[name=around] [value='3']");
    browser.shows(".log-context", "charging");
    browser.open(browser.address()); // like a user who opens a shared link
    browser.shows(".log-context", "charging");
    browser.assertAccessible("logs-search");

    browser.clickAt(".toolbar > .log-check");
    browser.shows(".empty", "Nothing matches");
  }

  @Test
  void a_failed_run_links_to_its_lines() {
    shop.swarm.send(
        "POST",
        "/services/create",
        """
        {"Name":"export","Mode":{"ReplicatedJob":{}},"Labels":{"dev.waggle.cron":"manual"},
         "TaskTemplate":{"RestartPolicy":{"Condition":"none"},
          "ContainerSpec":{"Image":"shop:1","Command":["sh","-c","echo bucket is full; exit 3"]}}}\
        """);
    try {
      browser.visit("services/export");
      browser.click("Run now");
      browser.shows("#plan");
      browser.clickAt("#confirm:not([aria-disabled=true])");
      browser.clickAt(".policy li a");
      browser.shows(".log-text", "bucket is full");
      browser.click("Overview");
      browser.clickAt("#jobs [data-label='Last failure'] a");
      browser.shows(".log-text", "bucket is full");
    } finally {
      removeWithTasks("export");
    }

    browser.click("History");
    browser.clickAt(".history-event a[href*='export/logs']");
    browser.shows("main", "No service has this name", "bucket is full");
  }

  @Test
  void a_range_up_to_now_follows_new_lines() {
    browser.visit("services/web/logs?since=1h&q=cart");
    browser.shows(".log-text", "GET /cart 200");
    long before = browser.count(".log-line");

    soon("a new line").until(() -> browser.count(".log-line") > before);
  }

  @Test
  void an_administrator_changes_how_much_is_kept() {
    browser.visit("settings");
    browser.shows("#kept-logs", "For 7 days, at most 1 GB");
    browser.click("Change the kept logs");
    browser.fill("LogsMaxAge", "400");
    browser.fill("LogsMaxSize", "500");
    browser.clickAt("#confirm");
    browser.shows("#field-LogsMaxAge-error");
    browser.fill("LogsMaxAge", "0.5");
    browser.clickAt("#confirm");

    browser.shows("#kept-logs", "For 12 hours, at most 500 MB");
  }
}
