package dev.waggle.sim;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.commands.node.NodeCommands;
import dev.waggle.manager.core.membership.cluster.LogMembers;
import dev.waggle.model.object.Node;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.RunOptions;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.service.ServiceMode;
import dev.waggle.sim.world.Budgets;
import dev.waggle.sim.world.Bug;
import dev.waggle.sim.world.Dice;
import dev.waggle.sim.world.Operator;
import dev.waggle.sim.world.Seeds;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Nodes grant and revoke consent to privileged tasks, and services change options, under faults.
 */
class ConsentSimTest {
  private static final List<String> SERVICES = List.of("some", "each");
  private static final Map<String, String> ROOT = Map.of(Label.RUN.key(), "--privileged");
  private static final Map<String, String> HARMLESS = Map.of(Label.RUN.key(), "--shm-size 1g");

  @Test
  void privileged_tasks_are_only_on_nodes_that_consent() {
    Seeds.tryAll(6, ConsentSimTest::run);
  }

  @Test
  void a_paused_node_that_keeps_such_a_task_is_found() {
    assertThatThrownBy(() -> run(0, Bug.PAUSE_KEEPS_CONSENT))
        .hasMessageContaining("without the consent of w1");
  }

  private static void run(long seed, Bug... planted) {
    Simulation world = new Simulation(seed, planted);
    Workload work = new Workload(world);
    Operator operator = work.operator();
    work.begin(2, 1);
    work.workers().forEach(host -> consent(operator, host, true));
    operator.create(Operator.pinging("some", 3).withLabels(ROOT));
    operator.create(
        Operator.pinging("each", 1).withMode(new ServiceMode.Global()).withLabels(ROOT));
    operator.awaitRunning("each", 2, Budgets.ATTEMPTS);
    SimHost first = work.workers().getFirst();
    operator.availability(first, Availability.PAUSE);
    consent(operator, first, false);

    world.faults().everything();
    Dice dice = world.workDice();
    for (int i = 0; i < 5; i++) {
      options(operator, dice.oneOf(SERVICES), dice.chance(0.5) ? ROOT : HARMLESS);
      world.hosts().forEach(host -> consent(operator, host, dice.chance(0.5)));
      work.trouble();
    }
    work.healAndSettle();
    world.hosts().forEach(host -> consent(operator, host, host.equals(first)));
    SERVICES.forEach(
        name -> options(operator, name, Map.of(Label.RUN.key(), "--privileged --pid host")));
    world.await(
        "privileged containers on the one node that consents",
        Budgets.STUCK + 4 * Budgets.ATTEMPTS,
        () ->
            world.hosts().stream()
                .allMatch(host -> privileged(host) == (host.equals(first) ? 4 : 0)));
  }

  private static long privileged(SimHost host) {
    return host.agent().orElseThrow().work().tasks().values().stream()
        .filter(task ->
            host.containers().runs(task.id())
                && task.run().filter(RunOptions::privileged).isPresent())
        .count();
  }

  private static void options(Operator operator, String name, Map<String, String> labels) {
    operator.update(
        name,
        labels.toString(),
        spec -> spec.labelsOrEmpty().equals(labels),
        spec -> spec.withLabels(labels));
  }

  private static void consent(Operator operator, SimHost host, boolean given) {
    Map<String, String> labels = given ? Map.of(Label.PRIVILEGED.key(), "allow") : Map.of();
    operator.achieve(
        host + " has " + labels,
        state -> Operator.node(state, host).spec().labelsOrEmpty().equals(labels),
        state -> {
          Node node = Operator.node(state, host);
          return NodeCommands.update(
              node.key(),
              node.version().index(),
              node.spec().withLabels(labels),
              () -> LogMembers.NONE);
        });
  }
}
