package dev.waggle.manager.core.commands.stack;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.object.Task;
import dev.waggle.model.spec.network.NetworkSpec;
import java.util.List;
import org.junit.jupiter.api.Test;

class StackProfilesTest {
  private static final String FILE =
      """
services:
  web: {image: 'web:1', secrets: [key]}
  backup: {image: backup, profiles: [backup], networks: [vault], secrets: [key, own], configs: [plan]}
networks: {vault: {}}
secrets: {key: {file: key.txt}, own: {file: key.txt}}
configs: {plan: {content: daily}}
""";

  private final Shop shop = new Shop();

  @Test
  void a_service_of_an_inactive_profile_stays_whole_through_prune_and_rollback() {
    shop.deploy(shop.request(FILE).withProfiles(List.of("backup")));
    shop.converge();
    List<Task> backup = shop.world.running("shop_backup");
    for (String release : List.of("web:2", "web:3")) {
      shop.files.put("key.txt", release);
      shop.deploy(shop.request(FILE.replace("web:1", release)).withPrune(true).withStrict(true));
      shop.converge();
      assertThat(shop.status().drift()).isEmpty();
    }
    shop.rollBack();
    shop.converge();

    assertThat(shop.world.running("shop_backup")).isEqualTo(backup);
    assertThat(shop.stack().networks()).extracting(NetworkSpec::nameOrEmpty).contains("shop_vault");
    assertThat(shop.stack().content().payloads()).hasSize(3);

    shop.deploy(shop.request(FILE.replaceFirst("  backup:.*", "")).withPrune(true));
    assertThat(shop.stack().service("shop_backup")).isEmpty();
  }
}
