package dev.waggle.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.leader.ControlLimits;
import dev.waggle.manager.core.leader.Forecast;
import dev.waggle.manager.core.membership.cluster.LogMembers;
import dev.waggle.manager.core.reading.forecast.Plan;
import dev.waggle.manager.core.reading.forecast.Plan.PlannedNode;
import dev.waggle.manager.core.reading.forecast.Plan.PlannedService;
import dev.waggle.manager.core.reading.forecast.WhatIf;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.Role;
import dev.waggle.model.task.TaskState;
import dev.waggle.sim.Witness.Move;
import dev.waggle.sim.manager.SimManager;
import dev.waggle.sim.world.Dice;
import dev.waggle.sim.world.Operator;
import dev.waggle.sim.world.Seeds;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import dev.waggle.testing.SeedShare;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that a plan for an idle swarm predicts what then happens, despite random agent delays and
 * ids. Exact plans must match exactly, all plans must meet their lower bound, and most plans must
 * be exact.
 */
class ForecastSimTest {
  private static final int RUNS = 64;
  private static final int QUESTIONS = 12;

  /** Longer than the deciders wait for anything here: the next node, or the restart delay. */
  private static final long QUIET = 6_000;

  private static final long SETTLED = 300_000;

  @Test
  @Tag(SeedShare.TAG)
  void what_a_plan_says_is_what_then_happens() {
    List<Plan> plans = new ArrayList<>();
    Seeds.tryShare(RUNS, seed -> plans.addAll(new Story(seed, UnaryOperator.identity()).tell()));
    if (Seeds.areMany()) {
      List<Plan> busy = plans.stream().filter(plan -> plan.start() > 0).toList();
      long all = busy.size();
      assertThat(busy.stream().filter(Plan::exact).count()).isGreaterThan(all * 3 / 4);
      assertThat(busy.stream().filter(Plan::nodesExact).count()).isGreaterThan(all * 2 / 3);
      assertThat(busy).anyMatch(plan -> plan.exact() && plan.waitingTotal() > 0);
    }
  }

  /** A node joins during a stuck update; an update of pending tasks also adds replicas. */
  @ParameterizedTest
  @ValueSource(longs = {114, 145})
  void a_race_with_an_update_is_not_called_exact(long seed) {
    assertThat(new Story(seed, UnaryOperator.identity()).tell()).anyMatch(plan -> !plan.exact());
  }

  @Test
  void a_forecast_that_is_wrong_about_one_node_is_found_out() {
    UnaryOperator<ClusterState> withoutFirstNode =
        state -> {
          Draft draft = new Draft(state);
          Node node = state.nodes().stream().findFirst().orElseThrow();
          draft.put(node.withSpec(node.spec().withAvailability(Availability.PAUSE)));
          return draft.state();
        };
    assertThatThrownBy(() -> new Story(1, withoutFirstNode).tell())
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("the plan said");
  }

  /** One simulated swarm, on which a series of plans is checked. */
  private static final class Story {
    private final Simulation world;
    private final Operator operator;
    private final Dice dice;
    private final RandomRequests requests;
    private final UnaryOperator<ClusterState> mistake;
    private final List<SimHost> workers = new ArrayList<>();

    Story(long seed, UnaryOperator<ClusterState> mistake) {
      this.world = new Simulation(seed);
      this.operator = new Operator(world);
      this.dice = world.workDice();
      this.requests = new RandomRequests(world);
      this.mistake = mistake;
    }

    List<Plan> tell() {
      world.swarm().init("m1");
      for (long i = dice.between(1, 4); i > 0; i--) {
        workers.add(world.swarm().join("w" + i, Role.WORKER));
      }
      operator.awaitSessions(world.hosts().toArray(SimHost[]::new));
      requests.prepare(workers);
      List<Plan> plans = new ArrayList<>();
      for (int i = 0; i < QUESTIONS; i++) {
        Witness witness = new Witness(world.state());
        boolean isWhatIf = i > 2 && workers.size() > 1 && dice.chance(0.15);
        Optional<Plan> plan = isWhatIf ? Optional.of(whatIf(witness, i)) : request(witness);
        settle(witness);
        plan.ifPresent(said -> compare(said, witness));
        plan.ifPresent(plans::add);
      }
      return plans;
    }

    private Forecast forecast() {
      SimManager leader = world.leader().orElseThrow();
      return new Forecast(
          mistake.apply(leader.state()),
          new Forecast.Environment(
              leader.context(),
              leader.dispatcher()::takesTasks,
              ControlLimits.DEFAULT,
              _ -> 1,
              EngineJson::fieldName,
              () -> 0));
    }

    /** Plans and submits a random request. Returns empty if plan and leader both reject it. */
    private Optional<Plan> request(Witness witness) {
      Command<?> command = requests.any(world.state());
      try {
        Plan plan = forecast().plan(command);
        world.trace().line("operator", plan.title() + " " + plan.changes());
        assertThat(submit(command, witness)).isInstanceOf(Verdict.Accepted.class);
        return Optional.of(plan);
      } catch (RejectedException refused) {
        assertThat(submit(command, witness)).isEqualTo(Verdict.refused(refused.rejection()));
        return Optional.empty();
      }
    }

    private <R> Verdict<?> submit(Command<R> command, Witness witness) {
      SimManager leader = world.leader().orElseThrow();
      List<Verdict<R>> answer = new ArrayList<>();
      leader.host().process(() -> leader.submit(command, Optional.empty(), answer::add));
      await("answer", witness, () -> !answer.isEmpty());
      return answer.getFirst();
    }

    private Plan whatIf(Witness witness, int number) {
      boolean loses = dice.chance(0.6);
      SimHost lost = dice.oneOf(workers);
      WhatIf.MoreNodes one = new WhatIf.MoreNodes(Optional.of("m1"), Optional.empty());
      Plan plan =
          forecast()
              .whatIf(
                  new WhatIf(
                      Optional.of(loses ? List.of(lost.name()) : List.of()),
                      Optional.of(loses ? List.of() : List.of(one))),
                  new LogMembers(List.of("m1"), Set.of("m1")));
      if (loses) {
        workers.remove(lost);
        world.trouble().powerOff(lost);
        await("loss", witness, () -> NodeConditions.isLost(world.state(), lost.id()));
      } else {
        SimHost added = world.swarm().join("added" + number, Role.WORKER);
        witness.addAlias(added.name(), "new-1");
        await(
            "session",
            witness,
            () -> world.leader().orElseThrow().dispatcher().takesTasks(added.id()));
      }
      return plan;
    }

    private void settle(Witness witness) {
      long[] seen = {0, 0};
      await(
          "quiet",
          witness,
          () -> {
            if (world.state().appliedIndex() != seen[0]) {
              seen[0] = world.state().appliedIndex();
              seen[1] = world.now();
            }
            return world.now() - seen[1] > QUIET && isQuiet(world.state());
          });
    }

    private static boolean isQuiet(ClusterState state) {
      return state.tasks().stream()
          .filter(task -> !task.state().isBefore(TaskState.ASSIGNED) && !task.state().isTerminal())
          .filter(task -> !NodeConditions.isLost(state, task.nodeId().orElseThrow()))
          .allMatch(task -> task.state() == task.desiredState());
    }

    private void await(String what, Witness witness, BooleanSupplier done) {
      world.await(
          what,
          SETTLED,
          () -> {
            witness.see(world.state());
            return done.getAsBoolean();
          });
    }

    private void compare(Plan plan, Witness seen) {
      require(plan, "its end", plan.complete(), true);
      for (PlannedService service : plan.services()) {
        long fewest = seen.fewestOf(service.name());
        require(
            plan,
            "the fewest of " + service.name(),
            service.fewestRunning(),
            Math.min(fewest, service.fewestRunning()));
      }
      if (plan.exact()) {
        require(plan, "starts", plan.start(), seen.starts().size());
        require(plan, "stops", plan.stop(), seen.stops().size());
        require(plan, "waiting tasks", plan.waitingTotal(), seen.newlyWaiting().size());
        plan.services().forEach(service -> compare(plan, service, seen));
      }
      if (plan.nodesExact()) {
        plan.nodes().forEach(node -> compare(plan, node, seen));
      }
    }

    private void compare(Plan plan, PlannedService said, Witness seen) {
      Predicate<Move> own = move -> move.service().equals(said.name());
      require(
          plan,
          "before, after, starts, stops and waiting of " + said.name(),
          List.of(said.before(), said.after(), said.start(), said.stop(), said.waiting()),
          List.of(
              count(seen.ranAtFirst(), own),
              count(seen.running(), own),
              count(seen.starts(), own),
              count(seen.stops(), own),
              Collections.frequency(seen.newlyWaiting(), said.name())));
    }

    private void compare(Plan plan, PlannedNode said, Witness seen) {
      Predicate<Move> there = move -> move.node().equals(said.name());
      require(
          plan,
          "growth, starts and stops of " + said.name(),
          List.of(said.after() - said.before(), said.start(), said.stop()),
          List.of(
              count(seen.running(), there) - count(seen.ranAtFirst(), there),
              count(seen.starts(), there),
              count(seen.stops(), there)));
    }

    private static int count(Collection<Move> moves, Predicate<Move> which) {
      return (int) moves.stream().filter(which).count();
    }

    private void require(Plan plan, String what, Object said, Object happened) {
      world
          .invariants()
          .require(
              said.toString().equals(happened.toString()),
              () ->
                  "%s: of %s the plan said %s, but it was %s%n%s"
                      .formatted(plan.title(), what, said, happened, plan));
    }
  }
}
