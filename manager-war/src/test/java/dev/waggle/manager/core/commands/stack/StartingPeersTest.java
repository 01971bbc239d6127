package dev.waggle.manager.core.commands.stack;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.agents.nettable.WholeTables;
import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.object.Task;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NetworkTable;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which starting tasks the network table names for their peers. */
class StartingPeersTest {
  private static final String FILE =
      """
      version: '3.8'
      services:
        app:
          image: app:1
          deploy: {replicas: 3, update_config: {order: start-first}}
      """;

  private final Shop shop = new Shop();
  private final PolicyWorld world = shop.world;

  @BeforeEach
  void hang() {
    world.hang(_ -> true);
  }

  private List<Task> tasksIn(TaskState state) {
    return world.tasks("shop_app").stream()
        .filter(task -> task.state() == state && DesiredState.isWanted(task))
        .toList();
  }

  private void start() {
    world.pass(2);
    world.end(tasksIn(TaskState.ASSIGNED), TaskState.STARTING);
    world.pass(2);
  }

  private NetworkTable table() {
    return WholeTables.of(
        world.state(), tasksIn(TaskState.STARTING).getFirst().nodeId().orElseThrow());
  }

  private List<String> listedOn(String network) {
    NetworkRow row =
        table().networks().stream()
            .filter(one -> one.name().equals(network))
            .findFirst()
            .orElseThrow();
    return table().services().stream()
        .filter(service -> service.name().equals("shop_app"))
        .flatMap(service -> service.networks().stream())
        .filter(on -> on.network().equals(row.id()))
        .flatMap(on -> on.starting().stream())
        .toList();
  }

  @Test
  void tasks_that_start_together_are_listed_until_each_is_healthy() {
    shop.deploy(FILE);
    start();
    assertThat(listedOn("shop_default")).hasSize(3);
    assertThat(table().members())
        .noneMatch(row -> row.trafficState() == MemberRow.TrafficState.SERVING);

    world.end(tasksIn(TaskState.STARTING).subList(0, 1), TaskState.RUNNING);
    world.pass(600);

    assertThat(listedOn("shop_default")).hasSize(2);
  }

  @Test
  void a_task_that_starts_beside_healthy_ones_is_not_listed() {
    shop.deploy(FILE);
    start();
    world.end(tasksIn(TaskState.STARTING), TaskState.RUNNING);
    shop.converge();

    shop.deploy(FILE.replace("app:1", "app:2"));
    start();

    assertThat(listedOn("shop_default")).isEmpty();
  }

  @Test
  void the_dialect_docker_lists_none() {
    shop.deploy(shop.request(FILE).withDialect(Optional.of(Dialect.DOCKER)));
    start();

    assertThat(listedOn("shop_default")).isEmpty();
  }

  @Test
  void a_network_of_another_stack_lists_none() {
    shop.submit(
        shop.command(
            "proxy",
            shop.request("{services: {proxy: {image: p}}, networks: {default: {name: web}}}")));
    shop.deploy(FILE + "    networks: [default, web]\nnetworks: {web: {external: true}}\n");
    start();

    assertThat(listedOn("web")).isEmpty();
    assertThat(listedOn("shop_default")).hasSize(3);
  }
}
