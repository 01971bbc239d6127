package dev.waggle.it.console;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;

/** Tests the usage views: a node's ranking, a service's chart and its reservation hint. */
abstract class UsageScenes {
  /** Injects a hint. A real one takes ten minutes, since the process runtime has no limits. */
  private static final String ADD_HINT =
      """
      const real = fetch;
      window.fetch = async (address, options) => {
        const response = await real(address, options);
        if (!response.ok || !address.includes('/usage?')) return response;
        const answer = await response.json();
        answer.Services[0]?.Hints.push({Text: 'it uses more', Option: '--reserve-memory', Value: '48M'});
        return Response.json(answer);
      };\
      """;

  private final Shop shop;
  private final Browser browser;

  UsageScenes(Shop shop) {
    this.shop = shop;
    this.browser = shop.browser;
  }

  @Test
  void one_click_says_what_uses_a_machine_and_a_hint_raises_its_reservation() {
    shop.swarm.send(
        "POST",
        "/services/create",
        """
        {"Name":"cache","Labels":{"dev.waggle.autoscale":"1-2","dev.waggle.autoscale.cpu":"70%"},
         "TaskTemplate":{"Placement":{"Constraints":["node.hostname==waggle-1"]},
          "Resources":{"Reservations":{"NanoCPUs":50000000,"MemoryBytes":8388608}},
          "ContainerSpec":{"Image":"cache:1",
           "Command":["sh","-c","dd if=/dev/zero bs=32M count=1 | sleep 3600"]}}}\
        """);
    try {
      shop.signIn("anna", "administrator");
      browser.click("waggle-1");
      browser.shows(".ranking", "cache");
      browser.shows(".chart", "Peak", "Other programs");
      browser.assertAccessible("usage-node");

      browser.run(ADD_HINT);
      browser.click("cache");
      browser.shows("#status", "Autoscales 1–2");
      browser.shows(".advice", "docker service update --reserve-memory 48M cache");
      browser.shows(".ranking .share", " MB");
      browser.clickAt(".chart + .chart input");
      browser.press(Keys.HOME, Keys.ARROW_RIGHT);
      browser.shows("input:focus[aria-valuetext*='no figure']");
      assertThat(browser.number("return document.activeElement.valueAsNumber").intValue()).isOne();
      browser.assertAccessible("usage-service");

      browser.click("Scale");
      browser.shows("dialog", "Only 0 is obeyed");
      browser.click("Cancel");
      browser.click("Apply --reserve-memory 48M");
      browser.clickAt("#confirm:not([aria-disabled=true])");
      browser.lacks("#confirm");
      assertThat(shop.spec("cache").at("/TaskTemplate/Resources/Reservations").toString())
          .contains("\"NanoCPUs\":50000000", "\"MemoryBytes\":50331648");
    } finally {
      shop.remove("cache");
    }
  }
}
