package dev.waggle.manager.core.commands.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.deciders.stack.StackReport;
import dev.waggle.manager.core.state.lookup.PredefinedNetworks;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.network.NetworkSpec;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.Rollout;
import dev.waggle.model.stack.StackPlan;
import dev.waggle.model.values.Assignment;
import dev.waggle.model.values.ValueKey;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
      shop.deploy(withoutProfiles(FILE.replace("web:1", release)).withPrune(true).withStrict(true));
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

  private void spareBackup() {
    shop.deploy(shop.request(FILE).withProfiles(List.of("backup")));
    shop.converge();
    shop.deploy(withoutProfiles(FILE));
    shop.converge();
  }

  private DeployRequest withoutProfiles(String yaml) {
    return shop.request(yaml).withSet(Optional.of(List.of(Assignment.set(ValueKey.PROFILES, ""))));
  }

  @Test
  void a_rollback_does_not_retry_a_spared_service() {
    spareBackup();
    shop.rollOut(FILE.replace("web:1", "web:2"));
    for (int i = 0; i < Rollout.ATTEMPTS; i++) {
      shop.crash("shop_backup");
    }
    assertThat(StackReport.currentProgress(shop.stack()))
        .anyMatch(part -> part.state() == Rollout.FAILED);
    assertThat(shop.rollBack().changes())
        .extracting(StackPlan.Change::name)
        .containsExactly("shop_web");
    shop.converge();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_spared_service_that_was_removed_by_hand_stays_removed(boolean deployAfter) {
    spareBackup();
    shop.world.change(draft -> draft.remove(shop.world.stored("shop_backup")));
    if (deployAfter) {
      shop.rollOut(FILE.replace("web:1", "web:2"));
    }
    shop.rollBack("{\"Revision\":2}");
    shop.converge();
    assertThat(shop.stack().service("shop_backup")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "  backup: {image: bad}"})
  void a_rollback_undoes_what_a_later_deploy_did_to_a_spared_service(String line) {
    spareBackup();
    shop.deploy(shop.request(FILE.replaceFirst("  backup:.*", line)).withPrune(true));
    shop.rollBack();
    assertThat(shop.image("shop_backup")).startsWith("backup");
  }

  @Test
  void a_port_of_an_inactive_profile_is_refused_with_the_remedy() {
    shop.world.change(draft -> PredefinedNetworks.make(shop.world.now()).forEach(draft::put));
    DeployRequest both =
        shop.request(
            "services: {a: {image: a, ports: ['80:80'], profiles: [blue]}, b: {image: b, ports: ['80:80'], profiles: [green]}}");
    shop.deploy(both.withProfiles(List.of("blue")));
    assertThatThrownBy(() -> shop.deploy(both.withProfiles(List.of("green")).withPrune(true)))
        .hasMessageContainingAll("no active profile", "docker service rm shop_a");
  }
}
