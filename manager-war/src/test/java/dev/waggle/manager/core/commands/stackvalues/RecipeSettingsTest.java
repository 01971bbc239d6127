package dev.waggle.manager.core.commands.stackvalues;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.commands.stackkey.ShopKey;
import dev.waggle.model.values.Assignment;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The recipes' scripts export each setting, and give it with --set or --empty. */
class RecipeSettingsTest {
  private static final String FILE =
      """
      services:
        proxy:
          image: ${IMAGE:-traefik:3}
          environment: {IPS: "${IPS:-none}"}
      """;

  private final ShopKey swarm = new ShopKey();

  @Test
  void any_machine_turns_a_setting_off_and_goes_back_to_an_earlier_one() {
    for (String ips : List.of("", "one", "two", "", "one", "two")) {
      Laptop fresh = new Laptop(swarm, "anna", FILE);
      Map<String, String> settings = Map.of("IMAGE", "", "IPS", ips);
      fresh.shell.putAll(settings);
      List<Assignment> orders =
          settings.keySet().stream().map(name -> Assignment.set(name, settings.get(name))).toList();

      assertThat(fresh.deploy(request -> request.withSet(Optional.of(orders))))
          .as(fresh.said)
          .isTrue();
      swarm.shop.converge();

      assertThat(fresh.said).doesNotContain("\"warning\"");
      assertThat(swarm.shop.world.stored("shop_proxy").spec().imageOrEmpty())
          .startsWith("traefik:3");
      assertThat(
              swarm
                  .shop
                  .world
                  .stored("shop_proxy")
                  .spec()
                  .taskTemplateOrEmpty()
                  .containerOrEmpty()
                  .env())
          .contains(List.of("IPS=" + (ips.isEmpty() ? "none" : ips)));
    }
  }
}
