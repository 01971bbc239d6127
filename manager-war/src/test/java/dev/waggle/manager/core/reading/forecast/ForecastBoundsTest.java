package dev.waggle.manager.core.reading.forecast;

import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.reading.forecast.Futures.changes;
import static dev.waggle.manager.core.reading.forecast.Futures.image;
import static dev.waggle.manager.core.reading.forecast.Futures.running;
import static dev.waggle.manager.core.reading.forecast.Futures.scale;
import static dev.waggle.manager.core.reading.forecast.Futures.set;
import static dev.waggle.manager.core.reading.forecast.Futures.swarm;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.leader.ControlLimits;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.spec.Availability;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that every forecast does bounded work, and reports what it omitted. */
class ForecastBoundsTest {

  @Test
  void a_long_update_is_extrapolated_from_its_first_steps() {
    int[] asked = {0};
    Plan plan =
        Futures.of(
                swarm(running(service("web"), 1_000)),
                _ -> true,
                ControlLimits.DEFAULT,
                () -> asked[0]++ * 0.0)
            .plan(image("web", "alpine:2"));

    assertThat(plan.action()).isEqualTo("Replace 1000 tasks");
    assertThat(plan.takes()).isEqualTo(Duration.ofSeconds(3_000));
    assertThat(plan.fewestRunning()).isEqualTo(999);
    assertThat(plan.complete()).isFalse();
    assertThat(plan.warnings()).singleElement().asString().contains("too long");
    assertThat(asked[0]).as("deciders that ran").isLessThan(200);
  }

  @Test
  void a_spent_budget_ends_the_play_and_the_plan_says_so() {
    Plan plan =
        Futures.of(swarm(running(service("web"), 5)), _ -> true, ControlLimits.DEFAULT, () -> 1)
            .plan(scale("web", 9));

    assertThat(changes(plan)).containsExactly("web: Replicas 5 → 9");
    assertThat(plan.action()).isEqualTo("Scale web");
    assertThat(plan.summary()).noneMatch(sentence -> sentence.contains("No task"));
    assertThat(plan.warnings()).singleElement().asString().contains("incomplete");
  }

  @Test
  void a_budget_that_ends_at_any_moment_of_an_update_still_counts_all_its_tasks() {
    for (String order : List.of("stop-first", "start-first")) {
      ClusterState state = swarm(running(service("web").updating(c -> c.withOrder(order)), 4));
      for (int calls = 12; calls < 150; calls += 7) {
        int[] left = {calls};
        Plan plan =
            Futures.of(state, _ -> true, ControlLimits.DEFAULT, () -> left[0]-- > 0 ? 0 : 1)
                .plan(image("web", "alpine:2"));

        assertThat(List.of(plan.start(), plan.stop())).as(order + calls).containsExactly(4, 4);
      }
    }
  }

  @Test
  void outages_share_one_budget_and_count_what_they_leave_out() {
    Stream<Clusters.Part> nodes =
        IntStream.range(4, 31).mapToObj(i -> Clusters.node("w" + i + "x"));
    Stream<Clusters.Part> services =
        IntStream.range(0, 120).mapToObj(i -> running(service("s" + i + "x"), 1));
    ClusterState state = swarm(Stream.concat(nodes, services).toArray(Clusters.Part[]::new));
    Outage.OfNodes many = Futures.of(state).outages("", false, Futures.ONE_MANAGER);
    Outage.OfNodes late =
        Futures.of(state, _ -> true, ControlLimits.DEFAULT, () -> 1)
            .outages("", false, Futures.ONE_MANAGER);

    assertThat(List.of(many.nodes().size(), many.moreNodes())).containsExactly(20, 10);
    assertThat(many.nodes().getFirst().affected()).hasSize(Plan.MAX_ROWS);
    assertThat(many.nodes().getFirst().total()).isEqualTo(120);
    assertThat(late.moreNodes()).isEqualTo(29);
    assertThat(late.nodes().getFirst().notes()).singleElement().asString().contains("limit");
  }

  @Test
  void lists_are_cut_and_totals_are_not() {
    List<Clusters.Part> services =
        IntStream.range(0, 120).mapToObj(i -> running(service("s" + i + "x"), 1)).toList();
    Plan plan =
        Futures.of(swarm(services.toArray(Clusters.Part[]::new)))
            .plan(set("n1", Availability.DRAIN));

    assertThat(plan.services()).hasSize(Plan.MAX_ROWS);
    assertThat(List.of(plan.servicesTotal(), plan.start())).containsExactly(120, 120);
    assertThat(plan.warnings()).hasSize(20).endsWith("There are 101 more warnings.");
  }
}
