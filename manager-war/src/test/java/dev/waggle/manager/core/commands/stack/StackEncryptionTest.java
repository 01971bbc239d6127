package dev.waggle.manager.core.commands.stack;

import static dev.waggle.manager.core.commands.stack.Shop.FILE;
import static dev.waggle.manager.core.commands.stack.Shop.lines;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.rest.stack.StackFiles;
import dev.waggle.manager.core.commands.network.NetworkCommands;
import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.manager.core.membership.cluster.SettingsChange;
import dev.waggle.manager.core.state.Overlay;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.node.NodeNetwork;
import dev.waggle.model.spec.network.NetworkSpec;
import dev.waggle.model.stack.StackPlan;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StackEncryptionTest {
  private final Shop shop = new Shop();
  private final PolicyWorld world = shop.world;

  @BeforeEach
  void installWireGuard() {
    world.state().nodes().forEach(node -> report(node.hostname(), ",\"TunnelKey\":\"key\""));
  }

  private void report(String name, String more) {
    NodeNetwork network =
        EngineJson.log()
            .fromJson("{\"Reported\":{\"Carries\":true" + more + "}}", NodeNetwork.class);
    world.change(draft ->
        draft.put(
            world
                .node(name)
                .withBookkeeping(
                    world.node(name).bookkeeping().withNetwork(Optional.of(network)))));
  }

  private void encrypt(boolean on) {
    world.submit(
        EngineJson.api().fromJson("{\"Encrypt\":" + on + "}", SettingsChange.class).command());
  }

  private List<String> encrypted() {
    return world.state().networks().stream()
        .filter(network -> Overlay.optionsOf(network).containsKey(Overlay.ENCRYPTED))
        .map(Network::name)
        .toList();
  }

  private static String withNetwork(String definition) {
    return FILE + "networks: {default: " + definition + "}";
  }

  @Test
  void a_new_network_is_encrypted_and_the_plan_says_so() {
    encrypt(true);
    StackPlan plan = shop.deploy(FILE);

    assertThat(lines(plan.changes())).contains("create shop_default Encrypted");
    assertThat(plan.notes()).isEmpty();
    assertThat(encrypted()).containsExactly("shop_default");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void the_switch_changes_no_stack_that_exists(boolean first) {
    encrypt(first);
    shop.rollOut(FILE);
    for (boolean on : List.of(first, !first)) {
      encrypt(on);
      StackPlan plan = shop.plan(FILE);
      assertThat(plan.changes()).isEmpty();
      assertThat(plan.notes()).isEmpty();
      StackPlan exported = shop.plan(StackFiles.export(shop.stack(), false));
      assertThat(exported.changes()).isEmpty();
      assertThat(exported.notes()).noneMatch(note -> note.strict().isError());
    }
    shop.rollOut(FILE.replace("web:1", "web:2"));

    StackPlan back = shop.rollBack();

    assertThat(lines(back.changes())).containsExactly("update shop_web Image");
    assertThat(back.notes()).noneMatch(note -> note.strict().isError());
    assertThat(encrypted()).hasSize(first ? 1 : 0);
  }

  @Test
  void a_rollback_encrypts_a_plain_network_that_it_has_to_create_again() {
    shop.rollOut(FILE);
    encrypt(true);
    shop.rollOut(withNetwork("{name: shop_default2}"));
    world.submit(NetworkCommands.prune((_, _) -> true));

    assertThat(lines(shop.rollBack().changes())).contains("create shop_default Encrypted");
  }

  @Test
  void a_file_opts_out_by_a_label() {
    encrypt(true);
    String file = withNetwork("{labels: {dev.waggle.encrypt: 'off'}}");
    assertThatThrownBy(() -> shop.deploy(file.replace("'off'", "never")))
        .hasMessageContaining("dev.waggle.encrypt can only be off");

    assertThat(lines(shop.deploy(file).changes())).contains("create shop_default");
    assertThat(encrypted()).isEmpty();
    assertThat(shop.plan(file).notes()).isEmpty();
  }

  @Test
  void a_file_that_opts_out_later_is_told_that_the_network_stays() {
    encrypt(true);
    shop.rollOut(FILE);

    assertThat(shop.plan(withNetwork("{labels: {dev.waggle.encrypt: 'off'}}")).notes())
        .singleElement()
        .asString()
        .contains("shop_default keeps its settings");
  }

  @ParameterizedTest
  @CsvSource({
    "com.docker.stack.namespace, overlay, 1",
    "com.docker.stack.namespace, bridge, 0",
    "other, overlay, 0"
  })
  void the_overlay_of_docker_stack_deploy_is_encrypted_too(String label, String driver, int count) {
    encrypt(true);
    String json =
        "{\"Name\":\"a\",\"Labels\":{\"%s\":\"s\"},\"DriverConfiguration\":{\"Name\":\"%s\"}}";

    world.submit(
        NetworkCommands.create(
            EngineJson.api().fromJson(json.formatted(label, driver), NetworkSpec.class)));

    assertThat(encrypted()).hasSize(count);
  }

  @Test
  void the_plan_names_a_node_without_wireguard_and_passes_strict() {
    encrypt(true);
    report("n1", "");

    assertThat(shop.plan(FILE).notes())
        .singleElement()
        .matches(note -> !note.strict().isError())
        .asString()
        .contains("cannot run on n1: install wireguard-tools", "dev.waggle.encrypt=off");
  }

  @Test
  void the_advice_for_a_missing_network_encrypts_it() {
    assertThatThrownBy(() -> shop.plan(withNetwork("{external: true, name: edge}")))
        .hasMessageContaining("\"docker network create -d overlay --opt encrypted edge\"");
  }

  @Test
  void the_advice_for_a_missing_network_quotes_its_name() {
    assertThatThrownBy(() -> shop.plan(withNetwork("{external: true, name: my net;id}")))
        .hasMessageContaining("--opt encrypted 'my net;id'\"");
  }
}
