package dev.waggle.it.console;

import java.util.Map;
import org.junit.jupiter.api.Test;

/** A job with a schedule, a service that waits for it, a pin, and the settings of policies. */
abstract class PolicyScenes {
  private final Shop shop;
  private final Browser browser;

  PolicyScenes(Shop shop) {
    this.shop = shop;
    this.browser = shop.browser;
  }

  private void create(String name, String mode, int seconds, String labels) {
    shop.swarm.send(
        "POST",
        "/services/create",
        """
        {"Name":"%s","Mode":{"%s":{}},"Labels":{%s},
         "TaskTemplate":{"ContainerSpec":{"Image":"shop:1","Command":["sh","-c","exec sleep %d"]}}}\
        """
            .formatted(name, mode, labels, seconds));
  }

  @Test
  void an_operator_runs_a_job_now_and_what_waits_for_it_starts() {
    create(
        "prices",
        "ReplicatedJob",
        1,
        "\"dev.waggle.cron\":\"15 3 29 2 *\",\"dev.waggle.cron.verify\":\"* * * * *\"");
    create(
        "cart",
        "Replicated",
        3600,
        "\"dev.waggle.depends-on\":\"prices\",\"dev.waggle.rebalance\":\"auto\"");
    try {
      shop.signIn("otto", "operator");
      browser.visit("services");
      browser.shows("main", "Next run in", "It waits for prices");
      browser.assertAccessible("policy-list");
      browser.click("cart");
      browser.shows(".policy", "Start order", "prices is not ready", "Rebalancing");
      browser.assertAccessible("policy-waits");

      browser.visit("services/prices");
      browser.click("Run now");
      browser.shows("#plan");
      browser.shows("#confirm", "Start 2 tasks"); // includes the task of cart
      browser.assertAccessible("policy-plan");
      browser.clickAt("#confirm:not([aria-disabled=true])");
      browser.shows(".policy", "Next run", "03:15 UTC", "completed");
      browser.shows("#status", "Last success");
      browser.shows("main", "Verification", "Next verification");
      browser.shows("#status", "Last verified");
      browser.assertAccessible("policy-runs");
      browser.visit("");
      browser.shows(
          "#jobs", "prices", "Last verified", "s ago", "No backup of the swarm's own state");
      browser.assertAccessible("policy-overview");
      shop.awaitRunning("cart", 1);
      browser.visit("history");
      browser.shows(".history-text", "otto started a run of prices");
    } finally {
      shop.remove("cart");
      shop.remove("prices");
      shop.signIn("anna", "administrator");
    }
  }

  @Test
  void a_node_shows_its_pins_and_an_administrator_turns_the_clean_up_on() {
    shop.label("waggle-2", Map.of("dev.waggle.volume.shop_data", "here"));
    shop.signIn("anna", "administrator");
    browser.visit("nodes/waggle-2");
    browser.shows(".figures", "Pinned volumes", "shop_data");
    browser.assertAccessible("policy-pins");

    browser.visit("settings");
    browser.click("Change the image clean-up");
    browser.shows("[name=Cleanup]:focus");
    browser.press("On");
    browser.fill("After", "2880");
    browser.clickAt("#confirm");
    browser.shows("#cleanup", "After 2 days");
    browser.assertAccessible("policy-settings");
  }
}
