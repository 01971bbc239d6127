package dev.waggle.manager.core.engine;

import static dev.waggle.manager.core.engine.PlaneHarness.create;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.decision.Verdict;
import dev.waggle.manager.core.engine.CommandQueue.Lane;
import dev.waggle.manager.core.nettable.Pace;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DecidersRestTest {
  private static final Node MODEL =
      Clusters.clusterWith(Clusters.node("n")).nodes().get(Clusters.nodeId("n")).orElseThrow();

  private final PlaneHarness world = new PlaneHarness().with(ControlLimits.DEFAULT, 1);

  /** For each round of the deciders, the nodes that they were told to look at. */
  private final List<Set<NodeId>> rounds = new ArrayList<>();

  private void afterARoundOf(long millis, int nodes) {
    world.submit(
        (draft, context) -> {
          IntStream.range(0, nodes)
              .forEach(i -> draft.put(MODEL.withId(Clusters.nodeId("n" + i + "x"))));
          return Verdict.accepted("");
        });
    Proposal slow = world.proposal();
    world.now += millis;
    world.commit(slow);
    world.deciders.add((draft, context) -> rounds.add(draft.dirtyNodes()));
  }

  private void decide(Lane lane, String name) {
    world.submit(lane, create(name));
    world.commit(world.proposal());
  }

  @Test
  void agents_go_first_and_then_the_deciders_see_all_that_has_changed() {
    afterARoundOf(1_000, Pace.FEW_NODES + 1);

    decide(Lane.SESSIONS, "a");
    decide(Lane.REPORTS, "b");
    assertThat(rounds).isEmpty();

    world.settle();
    assertThat(rounds).hasSize(1);
    assertThat(rounds.get(0)).hasSize(Pace.FEW_NODES + 1);
  }

  @ParameterizedTest
  @CsvSource({"1000, 2000", "6000, 10000"})
  void the_rest_ends_although_reports_keep_coming(long round, long rest) {
    afterARoundOf(round, Pace.FEW_NODES + 1);
    decide(Lane.REPORTS, "a");

    world.now += rest - 1;
    decide(Lane.REPORTS, "b");
    assertThat(rounds).isEmpty();
    world.now += 1;
    decide(Lane.REPORTS, "c");
    assertThat(rounds).hasSize(1);
  }

  @Test
  void after_a_round_longer_than_their_deadline_agents_get_time_to_come_again() {
    afterARoundOf(5_000, Pace.FEW_NODES + 1);
    world.settle();
    assertThat(world.plane().nextDeadlineMillis()).isEqualTo(world.now + 5_000);

    world.now += 4_999;
    decide(Lane.SESSIONS, "a");
    world.settle();
    assertThat(rounds).isEmpty();

    world.now += 1;
    world.settle();
    assertThat(rounds).hasSize(1);
  }

  @Test
  void a_request_of_a_client_is_decided_with_all_that_follows_from_it() {
    afterARoundOf(1_000, Pace.FEW_NODES + 1);
    world.submit(Lane.REPORTS, create("a"));

    decide(Lane.OTHERS, "b");

    assertThat(rounds).hasSize(1);
  }

  @Test
  void a_report_that_concerns_the_deciders_is_seen_in_its_round_with_all_before_it() {
    afterARoundOf(1_000, Pace.FEW_NODES + 1);

    world.submit(
        Lane.REPORTS,
        (draft, context) -> {
          draft.markDirty(MODEL.id());
          return Verdict.accepted("");
        });
    world.proposal();

    assertThat(rounds).hasSize(1);
    assertThat(rounds.get(0)).contains(MODEL.id()).hasSize(Pace.FEW_NODES + 2);
  }

  @Test
  void the_rest_ends_before_changes_are_forgotten() {
    afterARoundOf(1_000, 10_000);

    decide(Lane.REPORTS, "a");

    assertThat(rounds).hasSize(1);
  }

  @Test
  void a_new_term_begins_with_the_deciders() {
    afterARoundOf(1_000, Pace.FEW_NODES + 1);
    decide(Lane.REPORTS, "a");
    world.newTerm();

    decide(Lane.SESSIONS, "b");

    assertThat(rounds).hasSize(1);
  }

  @Test
  void in_a_small_swarm_they_never_rest() {
    afterARoundOf(1_000, Pace.FEW_NODES);

    decide(Lane.REPORTS, "a");

    assertThat(rounds).hasSize(1);
  }
}
