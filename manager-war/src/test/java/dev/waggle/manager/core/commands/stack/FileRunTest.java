package dev.waggle.manager.core.commands.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.adapter.rest.stack.StackFiles;
import dev.waggle.manager.core.commands.service.OneOffCommands;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.lookup.UsedPayloads;
import dev.waggle.model.object.Secret;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.network.NetworkSpec;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.FileRunRequest;
import dev.waggle.model.stack.RunRequest;
import dev.waggle.model.stack.RunRequestBuilder;
import dev.waggle.model.stack.StackContent;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A run of a service as the file has it, beside the deployed stack. */
class FileRunTest {
  private static final String WEB = "web: {image: 'app:1', command: serve, volumes: ['rows:/db']}";
  private static final String TOOL = "tool: {image: 'app:1', command: fix, volumes: ['%s:/db']}";

  private final Checkout checkout = new Checkout();
  private final Shop shop = checkout.shop;
  private final PolicyWorld world = shop.world;

  private static String file(String... services) {
    return "services: {%s}\nvolumes: {rows: {}, own: {}}".formatted(String.join(", ", services));
  }

  private static RunRequest request(String service, String... command) {
    return RunRequestBuilder.builder()
        .service("shop_" + service)
        .command(List.of(command))
        .entrypoint(List.of())
        .env(List.of())
        .build();
  }

  private void deploy(String yaml) {
    shop.deploy(yaml);
    shop.disks.settle(world);
  }

  private Command<?> command(DeployRequest project, RunRequest run) {
    return StackFiles.load(shop.stack(), project)
        .run(new FileRunRequest("once", run, project), shop.registry, shop.disks)
        .command();
  }

  private void run(String yaml, String service, String... command) {
    start(command(shop.request(yaml), request(service, command)));
  }

  private void runDeployed(String service) {
    RunRequest run = request(service, "sh");
    start(
        OneOffCommands.create(
            "once",
            run,
            OneOffCommands.queryBefore(world.state(), run)
                .map(query -> shop.disks.ask(world.state().nodes().values(), query))));
  }

  private void start(Command<?> create) {
    world.submit(create);
    world.submit(create);
    shop.disks.settle(world);
    world.submit(OneOffCommands.start("once", world.tasks("once").getFirst().id().value()));
    world.pass(2);
  }

  private void end() {
    world.submit(ServiceCommands.remove("once"));
    shop.disks.settle(world);
  }

  private ContainerSpec container() {
    return world.stored("once").spec().taskTemplateOrEmpty().containerOrEmpty();
  }

  private Secret secretOfRun() {
    return UsedPayloads.secret(world.state(), container().secretsOrEmpty().getFirst())
        .orElseThrow();
  }

  @Test
  void it_has_the_new_image_variables_and_secret_and_leaves_nothing() {
    shop.rollOut(Shop.FILE);
    StackContent before = shop.stack().content();
    shop.files.putAll(Map.of("key.txt", "second-key", ".env", "TOKEN=second-token"));
    shop.registry.asked.clear();
    String image = shop.registry.push("web:2", '2');

    run(Shop.FILE.replace("web:1", "web:2"), "web", "migrate");

    assertThat(world.running("once")).hasSize(1);
    assertThat(container().image()).contains(image);
    assertThat(container().env()).contains(List.of("TOKEN=second-token"));
    assertThat(secretOfRun().spec().data()).contains(Shop.bytes("second-key"));
    assertThat(shop.registry.asked).containsOnlyKeys("web:2");
    assertThat(shop.stack().content()).isEqualTo(before);
    end();
    assertThat(world.state().secrets().values()).containsExactly(shop.key());
    assertThat(shop.key().spec().data()).contains(Shop.bytes("first-key"));
    assertThat(shop.history()).containsExactly("1 deploy converged");
  }

  @Test
  void a_deploy_with_prune_during_the_run_takes_neither_the_job_nor_its_new_secret() {
    deploy(file(WEB));
    String next = Shop.FILE.replace("  web:", "  tool:");

    run(next, "tool", "sh");
    assertThat(world.state().secretNamed("shop_key")).isEmpty();
    shop.deploy(shop.request(next).withPrune(true));
    world.pass(20);

    assertThat(world.running("once")).hasSize(1);
    assertThat(secretOfRun().spec().data()).isEqualTo(shop.key().spec().data());
    assertThat(shop.history()).hasSize(2);
    end();
    assertThat(world.state().secrets().values()).containsExactly(shop.key());
  }

  @ParameterizedTest
  @CsvSource({"true, n1", "true, n2", "true, n3", "false, n1", "false, n2", "false, n3"})
  void a_tool_and_a_stopped_service_find_the_data(boolean isUnprotected, String node) {
    shop.isUnprotected = isUnprotected;
    shop.disks.fill("shop_rows", node);
    deploy(file(WEB));
    assertThat(world.nodesOf("shop_web")).containsExactly(node);

    run(file(WEB, TOOL.formatted("rows")), "tool");
    assertThat(world.nodesOf("once")).containsExactly(node);
    end();

    world.scale("shop_web", 0);
    shop.disks.settle(world);
    runDeployed("web");
    assertThat(world.nodesOf("once")).containsExactly(node);
    end();
    run(file(WEB), "web");
    assertThat(world.nodesOf("once")).containsExactly(node);
  }

  @Test
  void a_stopped_global_service_runs() {
    deploy(file("web: {image: a, deploy: {mode: global}}"));
    world.deploy(Stopped.stop(world.stored("shop_web").spec()));
    world.pass(10);

    runDeployed("web");

    assertThat(world.running("once")).hasSize(1);
    assertThat(world.running("shop_web")).isEmpty();
  }

  @Test
  void unpinned_data_that_may_be_on_a_silent_node_gets_no_empty_copy() {
    shop.isUnprotected = true;
    deploy(file(WEB.replace("]}", "], scale: 0}")));
    shop.disks.silent.add("n3");

    assertThatThrownBy(() -> runDeployed("web"))
        .hasMessageContaining("n3 does not answer, and may have volume shop_rows");
    run(file(WEB, TOOL.formatted("rows")), "tool");
    assertThat(world.running("once")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1", "n2", "n3"})
  void a_new_volume_is_pinned_beside_the_data_of_the_stack(String node) {
    shop.disks.fill("shop_rows", node);
    deploy(file(WEB));

    run(file(WEB, TOOL.formatted("own")), "tool");
    shop.disks.fill("shop_own", world.nodesOf("once").getFirst());
    end();

    assertThat(Labels.pins(world.node(node).spec())).contains("shop_own");
  }

  @Test
  void no_second_server_starts_under_either_name() {
    deploy(file(WEB));

    assertThatThrownBy(() -> run(file(WEB.replace("serve", "serve -v")), "web"))
        .hasMessageContaining("second server");
    assertThatThrownBy(() -> run(file(WEB.replace("web", "www")), "www"))
        .hasMessageContaining("second server");
    assertThatThrownBy(
            () -> run(file(WEB, TOOL.formatted("rows").replace("command: fix,", "")), "tool"))
        .hasMessageContaining("second server");
  }

  @Test
  void its_new_network_is_the_stacks_and_the_job_goes_with_the_stack() {
    deploy(file(WEB));
    String next = file(WEB, "tool: {image: a, networks: [out]}") + "\nnetworks: {out: {}}";

    run(next, "tool");

    assertThat(world.running("once")).hasSize(1);
    assertThat(shop.stack().networks()).map(NetworkSpec::nameOrEmpty).contains("shop_out");
    assertThat(shop.plan(file(WEB)).changes()).isEmpty();
    assertThat(Shop.lines(shop.plan(next).changes())).singleElement().asString().contains("tool");
    world.submit(ServiceCommands.remove("shop_web"));
    world.pass(1);
    assertThat(world.state().serviceNamed("once")).isEmpty();
  }

  @Test
  void its_image_stays_stored_while_it_runs() {
    deploy(file(WEB));
    String image = checkout.store("shop_tool", 1);
    DeployRequest project =
        shop.request(file(WEB, "tool: {build: .}"))
            .withImages(Optional.of(Map.of("shop_tool", image)));

    start(command(project, request("tool").withDetach(true)));
    world.pass(5);

    assertThat(world.state().images().get(image).orElseThrow().expiresMillis()).isEmpty();
  }

  @Test
  void what_is_missing_is_named() {
    assertThatThrownBy(() -> run(file(WEB), "web")).hasMessageContaining("stack shop not found");
    deploy(file(WEB));
    assertThatThrownBy(() -> run(file(WEB), "wbe")).hasMessageContaining("shop_wbe not found");
    String external = file("web: {image: a, secrets: [s]}") + "\nsecrets: {s: {external: true}}";
    assertThatThrownBy(() -> run(external, "web")).hasMessageContaining("secret not found: s");
  }
}
