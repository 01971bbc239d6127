package dev.waggle.it.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that the page reports manager outages, and recovers without a reload. */
abstract class OutageScenes {
  private final Shop shop;
  private final Browser browser;
  private final UpSwarm swarm;

  OutageScenes(Shop shop) {
    this.shop = shop;
    this.browser = shop.browser;
    this.swarm = shop.swarm;
  }

  private void watchFrom(int node) {
    browser.open(swarm.link(node, "anna", "administrator"));
    browser.shows("#connection", "Live");
    browser.run("window.loadedOnce = true");
  }

  @AfterEach
  void the_page_was_not_reloaded() {
    assertThat(browser.run("return window.loadedOnce")).isEqualTo(true);
  }

  @Test
  void the_leader_is_killed_and_then_the_quorum_is_lost() throws IOException {
    int leader = swarm.leader();
    int watched = leader % 3 + 1;
    int third = watched % 3 + 1;
    String there = ",\"Placement\":{\"Constraints\":[\"node.hostname==%s\"]}";
    shop.create(
        "bound", "bound:1", 1, "exec sleep 3600", "", there.formatted(UpSwarm.name(leader)));
    shop.awaitRunning("bound", 1);
    watchFrom(watched);

    swarm.kill(leader);
    browser.shows("#problems li", UpSwarm.name(leader));
    browser.shows("#connection", "Live");

    browser.click("Services");
    browser.click("Logs of bound");
    browser.shows(".log-warning", "Incomplete logs: node " + UpSwarm.name(leader));
    browser.assertAccessible("logs-node-down");
    browser.clickAt("[name=since] [value='1h']");
    browser.shows(".log-notes .warn", UpSwarm.name(leader));
    browser.shows(".empty", "No lines");
    browser.assertAccessible("logs-range-node-down");
    browser.click("Overview");

    swarm.stop(third);
    browser.shows("#band-leader", "1 of 3 managers", UpSwarm.name(leader), UpSwarm.name(third));
    browser.shows("#map .node", "api");
    browser.assertAccessible("no-leader");
    browser.click("Services");
    browser.shows("button[aria-label='Scale api'][aria-disabled=true]");
    browser.click("History");
    browser.clickAt("a.history-then");
    browser.shows("#band-past");
    browser.shows("#map .node");
    browser.click("Back to now");
    assertThat(swarm.link(watched, "ben", "viewer"))
        .as("a link without a leader")
        .contains("/ui/#");

    swarm.up();
    browser.lacks("#band-leader");
    browser.shows("#connection", "Live");
  }

  @Test
  void the_manager_that_serves_the_page_freezes_and_restarts() throws IOException {
    watchFrom(1);
    browser.click("Services");
    browser.shows("table[aria-label=Services]", "web");

    swarm.whileFrozen(1, () -> browser.shows("#band-disconnected"));
    browser.shows("#connection", "Live");

    swarm.stop(1);
    browser.shows("#band-disconnected");
    assertThat(browser.text("table[aria-label=Services]")).contains("web");
    browser.assertAccessible("disconnected");

    swarm.up();
    browser.lacks("#band-disconnected");
    shop.create("after", "after:1", 0, "exec sleep 1", "", "");
    browser.shows("table[aria-label=Services]", "after");
    browser.shows("#who", "anna");
    browser.shows("#band-view-only", "Use a new link");
    browser.lacks("button[aria-label='Scale web']");
    browser.assertAccessible("view-only");
  }
}
