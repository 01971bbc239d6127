package dev.waggle.manager.core.commands.stack;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.commands.data.deploy.MovedProject;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.EngineDescription;
import dev.waggle.model.stack.StackPlan;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compose's {@code interface_name}. */
class InterfaceNamesTest extends MovedProject {
  private static final String WEB = "web: {image: w, networks: {default: {interface_name: own0}}}";

  private List<String> names() {
    return world.stored("shop_web").spec().taskNetworks().stream()
        .flatMap(on -> on.driverOpts().orElse(Map.of()).entrySet().stream())
        .map(Map.Entry::toString)
        .toList();
  }

  private void engine(String name, String version) {
    Node node = world.node(name);
    EngineDescription engine =
        new EngineDescription(Optional.of(version), Optional.empty(), Optional.empty());
    world.change(draft -> draft.put(node.withDescription(node.description().withEngine(engine))));
  }

  @Test
  void it_becomes_the_engines_option_and_the_plan_names_the_engines_that_lack_it() {
    engine("n1", "28.5.2+dfsg4");
    engine("n2", "27.5.1");
    engine("n3", "20.10.24");

    assertThat(deploy(WEB).notes().toString()).contains("interface_name has no effect on n2, n3:");
    assertThat(names()).containsExactly("com.docker.network.endpoint.ifname=own0");
    String onFirst = "{deploy: {placement: {constraints: [node.hostname==n1]}}, image";
    assertThat(deploy(WEB.replace("{image", onFirst)).notes()).isEmpty();
  }

  @Test
  void a_file_that_was_deployed_while_it_had_no_effect_restarts_nothing() {
    deploy(WEB);
    var web = world.stored("shop_web");
    var task = web.spec().taskTemplateOrEmpty();
    var unnamed = task.networksOrEmpty().getFirst().withDriverOpts(Optional.empty());
    var released = web.spec().withTaskTemplate(task.withNetworks(Optional.of(List.of(unnamed))));
    world.deploy(released);
    disks.settle(world);

    StackPlan plan = deploy(WEB);
    assertThat(plan.changes()).isEmpty();
    assertThat(plan.notes().toString()).contains("next change of the Compose file");
    deploy(WEB, DB);
    assertThat(names()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"lo", "a/b", "sixteen-letters-", "'a b'"})
  void a_name_that_linux_refuses_has_no_effect(String name) {
    assertThat(deploy(WEB.replace("own0", name)).notes().toString()).contains("has no effect");
    assertThat(names()).isEmpty();
  }
}
