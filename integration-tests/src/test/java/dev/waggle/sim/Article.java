package dev.waggle.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.membership.cluster.QuorumMargin;
import dev.waggle.manager.core.membership.cluster.SettingsChange;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.Role;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.service.ServiceMode;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.sim.agent.SimImages;
import dev.waggle.sim.manager.SimManager;
import dev.waggle.sim.world.Budgets;
import dev.waggle.sim.world.Fault;
import dev.waggle.sim.world.Operator;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Simulates the walkthrough of the article "Setting up your own Docker swarm". */
final class Article {
  private static final String SERVICE = "helloworld";

  /** Enough time for six rebalancing moves, or an image cleanup. */
  private static final long POLICIES = Duration.ofMinutes(6).toMillis();

  private final Simulation world;
  private final Operator operator;

  Article(long seed) {
    world = new Simulation(seed);
    operator = new Operator(world);
  }

  Simulation run() {
    world.faults().everything();
    SimHost swarm1 = world.swarm().init("swarm1");
    SimHost swarm2 = world.swarm().join("swarm2", Role.MANAGER);
    twoManagersCannotLoseOne(swarm1, swarm2);
    SimHost swarm3 = world.swarm().join("swarm3", Role.MANAGER);
    startAgain(swarm3);
    SimHost dead = losesItsLeader();
    drained(dead, swarm1, swarm2, swarm3);
    return world;
  }

  private void twoManagersCannotLoseOne(SimHost swarm1, SimHost swarm2) {
    operator.awaitSessions(swarm1, swarm2);
    operator.create(SERVICE, 5);
    operator.awaitRunning(SERVICE, 5, Budgets.ATTEMPTS);

    int running = swarm2.containers().running().size();
    int ended = endedByThemselves();
    power(swarm1, false);
    world.pass(Budgets.LEADER);
    assertThat(world.leader()).as("one of two is no majority").isEmpty();
    assertThat(swarm2.containers().running())
        .as("an agent without managers goes on with what does not end by itself")
        .hasSizeGreaterThanOrEqualTo(running - (endedByThemselves() - ended));
    power(swarm1, true);
    world.await("leader", Budgets.LEADER * 4, () -> world.leader().isPresent());
    operator.awaitRunning(SERVICE, 5, Budgets.LEADER + Budgets.DOWN + Budgets.ATTEMPTS);
  }

  private int endedByThemselves() {
    return world.faults().count(Fault.TASK_CRASHED) + world.faults().count(Fault.CONTAINER_LOST);
  }

  private void startAgain(SimHost swarm3) {
    operator.remove(SERVICE);
    world.await(
        "end of all tasks",
        Budgets.LEADER + Budgets.ATTEMPTS,
        () ->
            world.state().tasks().isEmpty()
                && world.hosts().stream().allMatch(host -> host.containers().running().isEmpty()));
    operator.awaitSessions(swarm3);
    operator.create(SERVICE, 5);
    operator.scale(SERVICE, 10);
    operator.awaitRunning(SERVICE, 10, Budgets.ATTEMPTS);
  }

  private SimHost losesItsLeader() {
    world.await("leader", Budgets.LEADER * 4, () -> world.leader().isPresent());
    SimHost dead = world.leader().orElseThrow().host();
    power(dead, false);
    long took =
        world.await(
            "Down of " + dead,
            Budgets.LEADER + Budgets.DOWN,
            () -> Operator.node(world.state(), dead).status().state() == NodeState.DOWN);
    world.trace().line("operator", dead + " shown Down after " + took);
    operator.awaitRunning(SERVICE, 10, Budgets.LEADER + Budgets.ATTEMPTS);
    assertThat(operator.spread(SERVICE)).doesNotContainKey(dead.name());
    return dead;
  }

  private void drained(SimHost dead, SimHost swarm1, SimHost swarm2, SimHost swarm3) {
    power(dead, true);
    operator.awaitSessions(swarm1, swarm2, swarm3);
    operator.availability(swarm1, Availability.DRAIN);
    operator.awaitRunning(SERVICE, 10, Budgets.ATTEMPTS);
    assertThat(operator.spread(SERVICE)).doesNotContainKey("swarm1");

    world.faults().heal();
    // Wait until lost messages and recent task failures no longer affect scheduling.
    world.pass(Budgets.SESSION + Budgets.FAILURES);
    operator.awaitSessions(swarm1, swarm2, swarm3);
    operator.scale(SERVICE, 1);
    operator.awaitRunning(SERVICE, 1, Budgets.LEADER + Budgets.ATTEMPTS);
    operator.scale(SERVICE, 20);
    operator.awaitRunning(SERVICE, 20, Budgets.LEADER + Budgets.ATTEMPTS);
    assertThat(operator.spread(SERVICE)).isEqualTo(Map.of("swarm2", 10, "swarm3", 10));

    operator.availability(swarm1, Availability.ACTIVE);
    operator.scale(SERVICE, 30);
    operator.awaitRunning(SERVICE, 30, Budgets.LEADER + Budgets.ATTEMPTS);
    assertThat(operator.spread(SERVICE))
        .isEqualTo(Map.of("swarm1", 10, "swarm2", 10, "swarm3", 10));
    world.invariants().settled(Operator.service(world.state(), SERVICE).id());
    world.requireEqualReplicas();
  }

  /** After {@link #run}: the three things that surprised the article's author. */
  void surprises() {
    SimHost leader = world.leader().orElseThrow().host();
    SimHost other = world.hosts().stream().filter(host -> host != leader).findFirst().orElseThrow();
    operator.scale(SERVICE, 20);
    assertThat(marginWarning()).isEmpty();
    power(other, false);
    operator.awaitNodes(Budgets.DOWN, NodeState.DOWN, other);
    operator.awaitRunning(SERVICE, 20, Budgets.ATTEMPTS);
    assertThat(marginWarning().orElseThrow())
        .contains("2 of 3 managers answer (missing: " + other.name() + ")");

    power(other, true);
    operator.awaitSessions(other);
    world.pass(POLICIES);
    assertThat(operator.spread(SERVICE).values()).as("as in Docker").containsExactly(10, 10);

    String image = SimImages.REGISTRY + "trial:1";
    operator.create(
        ServiceSpec.of("trial", TaskSpec.of(ContainerSpec.of(image)), new ServiceMode.Global()));
    world.await("pull", Budgets.ATTEMPTS, () -> hostsWith(image) == 3);
    operator.remove("trial");
    operator.achieve(
        "rebalance and clean-up",
        state -> state.cluster().orElseThrow().bookkeeping().settings().rebalance(),
        _ ->
            new SettingsChange(
                    Optional.empty(),
                    Optional.of(true),
                    Optional.of(true),
                    Optional.of(Duration.ofMinutes(1)),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty())
                .command());
    world.pass(POLICIES);
    assertThat(operator.spread(SERVICE).values()).containsExactlyInAnyOrder(7, 7, 6);
    assertThat(hostsWith(image)).isZero();
  }

  private Optional<String> marginWarning() {
    SimManager leader = world.leader().orElseThrow();
    return QuorumMargin.warning(world.state(), leader.log().group().seenBy(leader.host()));
  }

  private long hostsWith(String image) {
    return world.hosts().stream()
        .filter(host -> host.engine().images().present().contains(image))
        .count();
  }

  private void power(SimHost host, boolean on) {
    if (on) {
      host.powerOn();
    } else {
      world.trouble().powerOff(host);
    }
  }
}
