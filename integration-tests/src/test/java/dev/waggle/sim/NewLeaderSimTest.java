package dev.waggle.sim;

import static dev.waggle.sim.Scenarios.busiest;
import static dev.waggle.sim.Scenarios.needs;
import static dev.waggle.sim.Scenarios.world;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.Role;
import dev.waggle.model.spec.cluster.ClusterSpec;
import dev.waggle.sim.manager.SimRoles;
import dev.waggle.sim.world.Budgets;
import dev.waggle.sim.world.Bug;
import dev.waggle.sim.world.Dice;
import dev.waggle.sim.world.Operator;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the rules for a newly elected leader, and for a leader that changes the voters. */
class NewLeaderSimTest {
  private static final long PERIOD = ClusterSpec.DEFAULT.heartbeatPeriod().toMillis();

  /** The heartbeat timeout counts from the last Raft contact, not from the election. */
  @Test
  void the_machine_of_the_leader_that_died_is_down_as_early_as_any_other() {
    needs(
        Bug.EARLIER_SILENCE_FORGOTTEN,
        work -> {
          Simulation world = world(work);
          SimHost old = world.leader().orElseThrow().host();
          old.powerOff();
          world.await("leader", Budgets.LEADER, () -> world.leader().isPresent());
          long elected = world.now();
          work.operator().awaitNodes(Budgets.DOWN, NodeState.DOWN, old);
          assertThat(world.now() - elected).as("after the election").isLessThan(PERIOD);
          old.powerOn();
          work.healAndSettle();
        });
  }

  @Test
  void a_new_leader_places_nothing_before_all_agents_had_the_time_to_come() {
    needs(
        Bug.PLACED_BEFORE_SESSIONS,
        work -> {
          Simulation world = world(work);
          world.log().stepDown(world.log().leader().orElseThrow(), "the test wants another");
          world.await("leader", Budgets.LEADER, () -> world.leader().isPresent());
          // Use several services: with a single one, a returning node would get a replica anyway.
          List<String> services =
              IntStream.range(0, world.hosts().size()).mapToObj(i -> "later" + i).toList();
          work.operator()
              .achieve(
                  "create " + services,
                  state -> state.serviceNamed(services.getFirst()).isPresent(),
                  _ -> createAll(services));
          services.forEach(
              name -> work.operator().awaitRunning(name, 1, Budgets.SESSION + Budgets.ATTEMPTS));
          assertThat(
                  services.stream().flatMap(name -> work.operator().spread(name).keySet().stream()))
              .as("one on each")
              .doesNotHaveDuplicates();
          work.healAndSettle();
        });
  }

  private static Command<Integer> createAll(List<String> names) {
    return (draft, context) -> {
      for (String name : names) {
        ServiceCommands.create(Operator.pinging(name, 1), Optional.empty())
            .decide(draft, context)
            .orThrow();
      }
      return Verdict.accepted(names.size());
    };
  }

  /** One of the two remaining managers is off, so the demoted one votes until that one is back. */
  @Test
  void a_demoted_manager_votes_until_the_others_can_go_on_without_it() {
    needs(
        Bug.EVICTED_WITHOUT_MAJORITY,
        work -> {
          Simulation world = world(work);
          SimRoles roles = new SimRoles(world, new Dice(new SplittableRandom(world.seed())));

          SimHost leader = world.leader().orElseThrow().host();
          List<SimHost> others = work.managers().stream().filter(m -> m != leader).toList();
          SimHost demoted = others.get(0);
          SimHost off = others.get(1);
          roles.order(work.operator(), demoted, Role.WORKER);
          off.powerOff();
          roles.start();
          world.pass(Budgets.DOWN);
          assertThat(world.leader()).as("with two of three").isPresent();
          work.operator().create("meanwhile", 1);
          off.powerOn();
          world.await(
              "managers as they are wanted",
              Budgets.LEADER + Budgets.SESSION + Budgets.DOWN,
              roles::isSettled);
          assertThat(demoted.votes()).isFalse();
          assertThat(busiest(world.hosts()).containers().running()).isNotEmpty();
          work.healAndSettle();
        });
  }
}
