package dev.waggle.manager.app.manager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.deciders.data.DataSearch;
import dev.waggle.manager.core.deciders.data.Inventory;
import dev.waggle.manager.core.deciders.data.NodeDisks;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.model.object.Node;
import dev.waggle.protocol.data.DataReport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DataSearcherTest {
  private static final Duration NEVER = Duration.ofDays(1);
  private static final DataReport NOTHING =
      new DataReport("s", List.of(), List.of(), List.of(), Map.of());

  private final AtomicInteger asked = new AtomicInteger();
  private final List<Command<?>> submitted = new CopyOnWriteArrayList<>();
  private volatile Optional<ClusterState> leading = withUnusedPin("old");

  private static Optional<ClusterState> withUnusedPin(String volume) {
    Node node = Clusters.node("n").label("dev.waggle.volume." + volume, "here").build();
    return Optional.of(Clusters.clusterWith(() -> Stream.of(node)));
  }

  private DataSearcher searcher(Duration period, Runnable whileAsking) {
    return searcher(new DataSearcher.Kind(DataSearch::ofUnusedPins, period, _ -> {}), whileAsking);
  }

  private DataSearcher searcher(DataSearcher.Kind kind, Runnable whileAsking) {
    NodeDisks disks =
        (_, _) -> {
          asked.incrementAndGet();
          whileAsking.run();
          return new Inventory(Map.of(Clusters.nodeId("n"), NOTHING), Map.of());
        };
    return new DataSearcher(() -> leading, submitted::add, disks, kind);
  }

  @Test
  void a_change_of_the_state_asks_a_new_question_at_once() {
    try (DataSearcher searcher = searcher(NEVER, () -> {})) {
      searcher.start();
      await().until(() -> submitted.size() == 1);
      leading = withUnusedPin("other");
      searcher.wake();
      await().until(() -> submitted.size() == 2);
    }
  }

  @Test
  void the_same_question_waits_for_the_period() {
    DataSearcher searcher = searcher(NEVER, () -> {});
    searcher.search();
    searcher.search();
    assertThat(asked).hasValue(1);
  }

  @Test
  void a_search_that_throws_is_repeated() {
    try (DataSearcher searcher =
        searcher(Duration.ZERO, () -> assertThat(asked).hasValueGreaterThan(1))) {
      searcher.start();
      await().until(() -> !submitted.isEmpty());
    }
  }

  @Test
  void the_next_step_gets_the_answer_after_its_result_is_stored() {
    List<Integer> stored = new CopyOnWriteArrayList<>();
    Consumer<Inventory> followUp = _ -> stored.add(submitted.size());
    searcher(new DataSearcher.Kind(DataSearch::ofUnusedPins, NEVER, followUp), () -> {}).search();
    assertThat(stored).containsExactly(1);
  }

  @Test
  void a_former_leader_neither_concludes_nor_asks() {
    DataSearcher searcher = searcher(Duration.ZERO, () -> leading = Optional.empty());
    searcher.search();
    searcher.search();
    assertThat(asked).hasValue(1);
    assertThat(submitted).isEmpty();
  }
}
