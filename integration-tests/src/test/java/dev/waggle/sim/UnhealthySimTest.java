package dev.waggle.sim;

import static dev.waggle.testing.NetworkFixtures.on;
import static dev.waggle.testing.NetworkFixtures.overlay;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.commands.network.NetworkCommands;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.task.TaskState;
import dev.waggle.sim.world.Budgets;
import dev.waggle.sim.world.Operator;
import dev.waggle.sim.world.Seeds;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import dev.waggle.testing.SeedShare;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Unhealthy tasks with real agents: which are kept, and which get connections. */
class UnhealthySimTest {
  private static final long MINUTES = 60_000;

  private Simulation world;
  private Workload work;
  private Operator operator;

  private void begin(long seed) {
    world = new Simulation(seed);
    work = new Workload(world);
    operator = work.operator();
    work.begin(2, 0);
    world.beginNetworks();
    operator.achieve(
        "a network",
        state -> state.networks().stream().anyMatch(one -> one.name().equals("net")),
        _ -> NetworkCommands.create(overlay("net")));
  }

  private static ServiceSpec app(String image) {
    return Mishap.image(image).apply(on("app", 2, "net"));
  }

  private List<Task> wanted() {
    return world.state().tasksOf(Operator.service(world.state(), "app").id()).stream()
        .filter(DesiredState::isWanted)
        .toList();
  }

  private void awaitAll(String what, int tasks, Predicate<Task> condition) {
    world.await(
        what,
        10 * MINUTES,
        () -> world.leader().isPresent() && wanted().stream().filter(condition).count() == tasks);
  }

  @Test
  @Tag(SeedShare.TAG)
  void no_task_is_stopped_when_the_database_takes_the_leader_with_it() {
    Seeds.tryShare(8, this::loseDatabase);
  }

  private void loseDatabase(long seed) {
    begin(seed);
    SimHost leader = world.leader().orElseThrow().host();
    operator.create(
        Mishap.constraints("node.id==" + leader.id().value()).apply(on("db", 1, "net")));
    ServiceSpec app = Mishap.constraints("node.role==worker").apply(app("app-ready2-needsdb"));
    operator.create(PolicySpecs.labelled(app, "depends-on", "db"));
    awaitAll("healthy tasks", 2, task -> task.status().isConfirmedRunning());
    List<Task> before = wanted();

    leader.powerOff();
    awaitAll("unhealthy tasks", 2, task -> task.status().isUnhealthy());
    for (int i = 0; i < 3; i++) {
      world.pass(world.workDice().between(MINUTES, 3 * MINUTES));
      work.depose();
    }
    work.workers().getFirst().restartProcess();
    world.pass(MINUTES);
    leader.powerOn();

    awaitAll("recovered tasks", 2, task -> task.status().isConfirmedRunning());
    assertThat(wanted()).map(Task::id).isEqualTo(before.stream().map(Task::id).toList());
    world.await(
        "connections for both",
        MINUTES,
        () -> before.stream().noneMatch(task -> leader.kernel().balancedTo(task).isEmpty()));
  }

  @Test
  void a_kept_task_gets_no_connections_beside_a_healthy_one_and_stops_without_its_label() {
    begin(1);
    operator.create(app("app-ready2-sick200").withReplicas(1));
    awaitAll("a healthy task", 1, task -> task.status().isConfirmedRunning());
    Task first = wanted().getFirst();
    label("never");

    awaitAll("an unhealthy task", 1, task -> task.status().isUnhealthy());
    world.pass(Budgets.SESSION);
    SimHost host = world.hostOf(first.nodeId().orElseThrow()).orElseThrow();
    assertThat(host.kernel().balancedTo(first)).isNotEmpty();

    operator.scale("app", 2);
    world.await("a better sibling", MINUTES, () -> host.kernel().balancedTo(first).isEmpty());
    awaitAll("two unhealthy tasks", 2, task -> task.status().isUnhealthy());
    world.await("the fallback", MINUTES, () -> !host.kernel().balancedTo(first).isEmpty());

    label("1m");
    world.await(
        "the task's failure",
        MINUTES,
        () -> world.state().tasks().get(first.id()).orElseThrow().state() == TaskState.FAILED);
  }

  private void label(String value) {
    operator.update(
        "app",
        value,
        spec -> spec.labelsOrEmpty().containsValue(value),
        spec -> PolicySpecs.labelled(spec, "replace-unhealthy", value));
  }
}
