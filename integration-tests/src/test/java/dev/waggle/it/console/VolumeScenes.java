package dev.waggle.it.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.spec.volume.Mount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the volumes page. Nodes without an engine have only bind mounts. */
abstract class VolumeScenes {
  private final Shop shop;

  VolumeScenes(Shop shop) {
    this.shop = shop;
  }

  @Test
  void an_administrator_sees_a_pinned_path_with_its_node_and_service(@TempDir Path dir)
      throws IOException {
    Browser browser = shop.browser;
    Path data = dir.resolve("<b>rows");
    String mount = "{\"Type\":\"bind\",\"Source\":\"%s\",\"Target\":\"/data\"}".formatted(data);
    String key =
        LocalData.of("ledger", EngineJson.api().fromJson(mount, Mount.class), 1)
            .orElseThrow()
            .key();
    shop.swarm.send(
        "POST",
        "/services/create",
        """
        {"Name":"ledger","Mode":{"Replicated":{"Replicas":0}},
         "TaskTemplate":{"ContainerSpec":{"Image":"shop:1","Mounts":[%s]}}}\
        """
            .formatted(mount));
    try {
      shop.label("waggle-3", Map.of("dev.waggle.volume." + key, "here"));
      shop.signIn("otto", "operator");
      browser.visit("volumes");
      browser.shows("main", "needs the role administrator");

      shop.signIn("anna", "administrator");
      browser.click("Volumes");
      browser.fill("q", "ledger");
      browser.shows("tbody", data.toString(), "waggle-3", "Unwritten", "ledger");
      Files.writeString(data, "1");
      browser.shows("tbody", "Present", " KB");
      browser.assertAccessible("volumes");
      assertThat(browser.clipped()).isEmpty();
      browser.fill("q", "nobody");
      browser.shows("main", "Nothing matches");
    } finally {
      shop.remove("ledger");
      shop.label("waggle-3", Map.of());
    }
  }
}
