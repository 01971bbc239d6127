package dev.waggle.manager.core.reading.history.timeline;

import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.nodeId;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.Clusters.task;
import static dev.waggle.model.task.TaskState.ASSIGNED;
import static dev.waggle.model.task.TaskState.FAILED;
import static dev.waggle.model.task.TaskState.REMOVE;
import static dev.waggle.model.task.TaskState.SHUTDOWN;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.reading.history.HistoryCursor;
import dev.waggle.manager.core.reading.history.HistoryRow;
import dev.waggle.manager.core.reading.history.Recording;
import dev.waggle.manager.core.rules.text.Texts;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.UpdateState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StoriesTest {
  private static final String ANNA = "anna @ " + nodeId("n1").value();

  private final Recording log = new Recording();

  StoriesTest() {
    log.put(node("n1"), node("n2"));
    log.asked(
        "uid 0 @ " + nodeId("n2").value(),
        service("web").replicas(2),
        task("web", 1).on("n1"),
        task("web", 2).named("b").on("n2"));
  }

  private Stories stories(String by, String text, int limit) {
    return new Stories(
        log.state(),
        Optional.of(by).filter(it -> !it.isEmpty()),
        Optional.of(text).filter(it -> !it.isEmpty()),
        Optional.empty(),
        limit);
  }

  private List<Story> all() {
    return stories("", "", 100).folded(log.newestFirst()).rows();
  }

  private Story newest() {
    return all().get(0);
  }

  private static Clusters.Part failed(String name, String error) {
    Task task = task("web", 2).named(name).on("n2").observed(FAILED).desired(SHUTDOWN).build();
    return () -> Stream.of(task.withStatus(task.status().withMessage("started").withErr(error)));
  }

  @Test
  void tasks_that_a_scale_starts_are_beneath_it() {
    log.asked(
        ANNA,
        service("web").replicas(4),
        task("web", 3).named("c").on("n1").observed(ASSIGNED),
        task("web", 4).on("n2").observed(ASSIGNED));
    log.put(task("web", 3).named("c").on("n1"));

    assertThat(all())
        .extracting(Story::text)
        .containsExactly(
            "anna scaled web 2 → 4",
            "root created service web",
            "n2 joined the swarm",
            "n1 joined the swarm");
    assertThat(newest().who()).contains("anna @ n1");
    assertThat(newest().tasks())
        .contains(
            new Story.FoldedTasks(
                2,
                "1 task started, 1 got a node",
                List.of("web.3 started on n1", "web.4 was assigned to n2")));
  }

  @Test
  void tasks_that_leave_a_node_are_beneath_the_node_and_not_their_service() {
    log.put(
        node("n2").down().message("heartbeat failure: no heartbeat for 5 s"),
        task("web", 2).named("b").on("n2").desired(SHUTDOWN),
        task("web", 2).named("c").on("n1").observed(ASSIGNED));
    log.put(task("web", 2).named("c").on("n1"));

    assertThat(newest().text()).isEqualTo("n2 is Down: no heartbeat for 5 s");
    assertThat(newest().trouble()).isTrue();
    assertThat(newest().tasks().orElseThrow().lines()).containsExactly("web.2 moved from n2 to n1");
    assertThat(all().get(1).tasks().orElseThrow().text()).isEqualTo("2 tasks started");
  }

  @Test
  void a_crash_loop_is_one_row() {
    log.put(failed("b", "exit 1"), task("web", 2).named("c").on("n2"));
    assertThat(newest().text()).isEqualTo("web.2 failed on n2: exit 1");

    log.put(failed("c", "exit 2"), task("web", 2).named("d").on("n2"));
    log.put(failed("d", "exit 3"), task("web", 2).named("e").on("n1"));

    assertThat(all())
        .extracting(Story::text)
        .startsWith("3 tasks of web failed, last web.2 on n2: exit 3", "root created service web");
    assertThat(newest().trouble()).isTrue();
    assertThat(newest().tasks().orElseThrow().text()).isEqualTo("3 tasks failed, 1 started");
  }

  @Test
  void what_happens_long_after_a_change_is_not_put_down_to_it() {
    log.pass(200);
    log.put(task("web", 2).named("b").on("n2").observed(SHUTDOWN).desired(SHUTDOWN));

    assertThat(newest().text()).isEqualTo("web.2 stopped on n2");
  }

  @Test
  void a_removal_has_the_tasks_of_its_own_entry() {
    log.entry(draft -> {
      draft.remove(service("web").build());
      draft.put(task("web", 2).named("b").on("n2").desired(REMOVE).build());
    });

    assertThat(newest().text()).isEqualTo("Service web was removed");
    assertThat(newest().tasks().orElseThrow().lines()).containsExactly("web.2 had to stop on n2");
  }

  @Test
  void changes_are_told_by_their_own_verbs() {
    log.asked(
        ANNA,
        service("web")
            .replicas(2)
            .image("web:2@sha256:" + "a".repeat(64))
            .constraints("node.role==worker"));
    log.asked(ANNA, service("web").replicas(2).updateState(UpdateState.ROLLBACK_STARTED));
    log.put(service("web").replicas(2).updateState(UpdateState.ROLLBACK_COMPLETED));
    log.asked("client ci", node("n2").drained());
    log.entry(draft -> draft.remove(node("n2").build()));

    assertThat(all())
        .extracting(Story::text)
        .startsWith(
            "Node n2 was removed",
            "client ci drained n2",
            "The rollback of web completed",
            "anna rolled back web: image web:2 → alpine, placement",
            "anna updated web: image alpine → web:2, placement");
    assertThat(all().get(5).who()).contains("root @ n2");
  }

  @Test
  void the_person_is_shown_before_the_login() {
    String by = "uid 0 (for bob) @ " + nodeId("n1").value();
    log.asked(by, service("web").replicas(3), task("web", 3).on("n1"));

    assertThat(newest().text()).isEqualTo("bob (root) scaled web 2 → 3");
    assertThat(newest().who()).contains("bob (root @ n1)");
    assertThat(Texts.withHostname(log.state(), by)).isEqualTo("bob (root @ n1)");
    assertThat(Texts.withHostname(log.state(), "client ci (for bob)")).isEqualTo("bob (client ci)");
  }

  @Test
  void a_replacement_is_one_row() {
    log.secret("old");
    log.secret("new");

    assertThat(all())
        .extracting(Story::text)
        .startsWith("Secret db was replaced", "Secret db was created", "root created service web");
  }

  @Test
  void by_and_text_find_what_a_person_reads() {
    log.asked(ANNA, service("web").replicas(3), task("web", 3).on("n1"));

    assertThat(stories("ANNA @ n1", "", 100).folded(log.newestFirst()).rows())
        .extracting(Story::text)
        .containsExactly("anna scaled web 2 → 3");
    assertThat(stories("", "web.2 Started", 100).folded(log.newestFirst()).rows())
        .extracting(Story::text)
        .containsExactly("root created service web");
    assertThat(stories("", "scaled", 100).rows(log.newestFirst()).rows())
        .extracting(row -> row.facts().changed())
        .containsExactly(Optional.of("replicas 2 to 3"));
  }

  @Test
  void pages_part_no_event_from_its_tasks_and_leave_nothing_out() {
    for (int slot = 3; slot < 9; slot++) {
      log.asked(
          ANNA,
          service("web").replicas(slot),
          task("web", slot).named("t" + slot).on("n1").observed(ASSIGNED));
      log.put(task("web", slot).named("t" + slot).on("n1"));
    }
    List<Story> paged = new ArrayList<>();
    long before = Long.MAX_VALUE;
    int pages = 0;
    while (before > 0) {
      long end = before;
      Story.StoryPage page =
          stories("", "", 2)
              .folded(
                  new ArrayDeque<>(
                          log.rows().stream().filter(row -> row.key().index() < end).toList())
                      .descendingIterator());
      paged.addAll(page.rows());
      before = page.next().flatMap(HistoryCursor::parse).map(HistoryCursor::index).orElse(0L);
      pages++;
    }
    assertThat(pages).isEqualTo(4);
    assertThat(paged).isEqualTo(all());
  }

  @Test
  void a_search_that_finds_nothing_reads_a_bounded_number_of_rows() {
    HistoryRow any = log.rows().getFirst();
    Supplier<Iterator<HistoryRow>> endless =
        () ->
            Stream.iterate(1_000_000L, index -> index - 1)
                .map(index -> HistoryRow.gap(Recording.LINE, index, index, "", any.at()))
                .iterator();

    assertThat(stories("nobody", "", 100).rows(endless.get()).next()).contains("1-abc.950001.0");
    assertThat(stories("nobody", "", 100).folded(endless.get()).next()).contains("1-abc.950001.0");
  }
}
