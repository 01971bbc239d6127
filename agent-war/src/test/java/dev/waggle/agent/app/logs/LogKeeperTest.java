package dev.waggle.agent.app.logs;

import static dev.waggle.model.task.TaskState.FAILED;
import static dev.waggle.model.task.TaskState.RUNNING;
import static dev.waggle.model.task.TaskState.SHUTDOWN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.app.logs.LoggingNode.Line;
import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.OneOff;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.stack.DeletedLogs;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.logs.LogRules;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogKeeperTest {
  private static final List<Line> TWO = List.of(new Line(1, "one"), new Line(2, "two"));
  private static final Duration WEEK = Duration.ofDays(7);

  @TempDir private Path data;
  private LoggingNode node;

  @BeforeEach
  void start() {
    node = new LoggingNode(data);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void a_removed_tasks_lines_outlast_a_restart_in_a_private_file_for_zgrep() throws IOException {
    node.remove(node.run(1, "web", SHUTDOWN, TWO));
    node.restart();

    assertThat(node.search()).containsExactly("web.1* one", "web.1* two");
    Path file = node.files().getFirst();
    try (InputStream text = new GZIPInputStream(Files.newInputStream(file))) {
      assertThat(text)
          .hasContent(
              "2026-11-24T08:00:01.000000000Z out one\n2026-11-24T08:00:02.000000000Z out two\n");
    }
    for (Path path = file; !path.equals(data); path = path.getParent()) {
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
          .endsWith("------");
    }
  }

  @Test
  void an_ended_task_is_copied_at_once_and_only_once_so_a_prune_loses_nothing() throws IOException {
    LocalTask task = node.run(1, "web", FAILED, TWO);
    node.stepUntil(() -> node.keeper.hasWhole(task.id()));
    assertThat(node.search()).containsExactly("web.1* one", "web.1* two");
    node.restart();
    node.keeper.beforeRemoval(task, () -> {});
    assertThat(node.wholeReads).hasValue(1);

    node.containers.clear();
    assertThat(node.search()).containsExactly("web.1* one", "web.1* two");
  }

  @Test
  void a_task_that_still_runs_is_stopped_first_so_that_its_last_words_are_kept()
      throws IOException {
    LocalTask task = node.run(1, "web", RUNNING, List.of());
    node.keeper.beforeRemoval(task, () -> node.containers.put(task.id(), TWO));
    node.tasks.clear();
    assertThat(node.search()).hasSize(2);
  }

  @Test
  void a_copy_that_broke_off_goes_on_after_its_last_line() throws IOException {
    LocalTask task =
        node.run(1, "web", FAILED, List.of(TWO.getFirst(), new Line(2, LoggingNode.DAMAGED)));
    assertThatThrownBy(() -> node.remove(task)).isInstanceOf(EngineFailure.class);
    Path unfinished = Files.createFile(data.resolve("agent/logs/" + TestTasks.NODE + "/1.part"));
    node.restart();
    node.containers.put(task.id(), TWO);
    node.remove(task);

    assertThat(node.search()).containsExactly("web.1* one", "web.1* two");
    assertThat(unfinished).doesNotExist();
  }

  @Test
  void a_log_that_stays_unreadable_does_not_keep_its_container_for_ever() throws IOException {
    LocalTask task =
        node.run(1, "web", FAILED, List.of(TWO.getFirst(), new Line(2, LoggingNode.DAMAGED)));
    for (int attempt = 1; attempt < 4; attempt++) {
      assertThatThrownBy(() -> node.remove(task)).isInstanceOf(EngineFailure.class);
    }
    node.remove(task);
    assertThat(node.search())
        .containsExactly(
            "web.1* one",
            "may lack lines of web up to 2026-11-24T08:00:00Z, because it could not read a log to its end");
  }

  @Test
  void the_stream_of_an_engine_that_has_died_is_not_taken_for_the_whole_log() throws IOException {
    LocalTask task =
        node.run(
            1,
            "web",
            FAILED,
            List.of(TWO.getFirst(), new Line(2, LoggingNode.CUT), new Line(3, "crash")));
    assertThatThrownBy(() -> node.remove(task)).isInstanceOf(EngineFailure.class);
    node.containers.put(task.id(), List.of(TWO.getFirst(), new Line(3, "crash")));
    node.remove(task);
    assertThat(node.search()).containsExactly("web.1* one", "web.1* crash");
  }

  @Test
  void a_copy_is_tried_again_when_the_engine_is_back() {
    node.engineIsDown = true;
    node.run(1, "web", FAILED, TWO);
    node.stepUntil(() -> node.refusals.get() > 0);
    node.engineIsDown = false;
    node.stepUntil(() -> {
      node.now = node.now.plusSeconds(10);
      return !node.files().isEmpty();
    });
    assertThat(node.wholeReads).hasValue(1);
  }

  @Test
  void a_long_log_does_not_hold_up_what_waits_for_a_running_tasks_removal() throws IOException {
    node.timePerLine = Duration.ofSeconds(1);
    node.remove(
        node.run(
            1, "web", RUNNING, IntStream.range(0, 100).mapToObj(i -> new Line(i, "x")).toList()));
    assertThat(node.search()).hasSizeBetween(20, 23).last().asString().startsWith("may lack lines");
  }

  @Test
  void a_pull_that_waits_for_space_leaves_a_quiet_service_its_lines() throws IOException {
    node.remove(node.run(1, "web", SHUTDOWN, TWO));
    node.awaitedSpace = List.of(data);
    assertThat(node.search()).containsExactly("web.1* one", "web.1* two");
  }

  @Test
  void a_copy_that_was_deleted_is_made_again_before_its_container_goes() throws IOException {
    LocalTask task = node.run(1, "web", FAILED, TWO);
    node.stepUntil(() -> node.keeper.hasWhole(task.id()));
    node.freeBytes = 0;
    node.stepUntil(() -> node.files().isEmpty());
    node.freeBytes = Long.MAX_VALUE;
    node.remove(task);
    assertThat(node.search()).startsWith("web.1* one", "web.1* two");
  }

  @Test
  void a_node_that_has_left_while_its_agent_was_down_deletes_all() {
    node.remove(node.run(1, "web", SHUTDOWN, TWO));
    node.keeper.close();
    node.keeper = new LogKeeper(data, node);
    node.keeper.onSwarmLeft();
    node.stepUntil(() -> !node.keeper.hasFiles());
    assertThat(node.files()).isEmpty();
  }

  @Test
  void a_detached_run_is_filed_under_its_service_and_an_attached_one_nowhere() throws IOException {
    node.remove(asRun(node.run(1, "x", SHUTDOWN, TWO), "none"));
    assertThat(node.files()).isEmpty();
    node.remove(asRun(node.run(2, "x", SHUTDOWN, TWO), "json-file"));
    assertThat(node.files()).singleElement().asString().contains("/shop/shop_web/", "_run-0000_");
  }

  private static LocalTask asRun(LocalTask task, String logDriver) {
    AssignedTask assigned = task.assigned();
    TaskSpec spec =
        assigned
            .spec()
            .withLogDriver(
                Optional.of(new Driver(Optional.of(logDriver), Optional.empty(), Extra.NONE)))
            .withContainerSpec(
                assigned
                    .spec()
                    .containerOrEmpty()
                    .withLabels(Optional.of(Map.of(Labels.STACK, "shop"))));
    return task.withAssigned(
        assigned
            .withTask(assigned.task().withSpec(spec).withSlot(0))
            .withServiceLabels(Map.of(OneOff.SERVICE, "shop_web")));
  }

  @Test
  void files_expire_without_a_search_or_a_task() {
    node.remove(node.run(1, "web", SHUTDOWN, TWO));
    node.now = node.now.plus(WEEK);
    node.stepUntil(() -> !Files.exists(data.resolve("agent/logs/" + TestTasks.NODE + "/shop")));
    assertThat(node.files()).isEmpty();
  }

  @Test
  void a_log_beyond_the_limit_keeps_its_newest_lines_and_a_search_tells_of_the_gap()
      throws IOException {
    node.keeper.onRules(new LogRules(true, WEEK, 1 << 20, List.of()));
    node.remove(node.run(1, "quiet", SHUTDOWN, TWO));
    SplittableRandom random = new SplittableRandom(1);
    List<Line> noise =
        IntStream.range(0, 3_000)
            .mapToObj(i -> new Line(i, i + " " + random.longs(50).boxed().toList()))
            .toList();
    node.remove(node.run(2, "chatty", SHUTDOWN, noise));
    node.restart();

    List<String> found = node.search();
    assertThat(found).startsWith("quiet.1* one", "quiet.1* two").hasSizeBetween(1_000, 2_900);
    assertThat(found.get(found.size() - 2)).startsWith("chatty.2* 2999 ");
    assertThat(found)
        .last()
        .asString()
        .startsWith("has dropped lines of chatty up to 2026-11-24T08:");
    assertThat(node.files().stream().mapToLong(file -> file.toFile().length()).sum())
        .isLessThan(1 << 20);
  }

  @Test
  void on_a_full_disk_the_files_go_and_containers_are_removed_all_the_same() throws IOException {
    node.remove(node.run(1, "web", SHUTDOWN, TWO));
    node.freeBytes = 0;
    node.stepUntil(() -> node.files().isEmpty());
    node.remove(node.run(2, "db", SHUTDOWN, TWO));
    assertThat(node.search()).hasSize(2).allMatch(line -> line.startsWith("has dropped lines of "));

    node.freeBytes = Long.MAX_VALUE;
    node.remove(node.run(3, "web", SHUTDOWN, TWO));
    assertThat(node.search()).startsWith("web.3* one");
  }

  @Test
  void a_deletion_also_holds_for_containers_that_go_later_and_after_a_restart() throws IOException {
    node.remove(node.run(1, "web", SHUTDOWN, TWO));
    node.keeper.onRules(
        new LogRules(true, WEEK, 1 << 30, List.of(new DeletedLogs("shop", node.now))));
    assertThat(node.search()).isEmpty();
    node.restart();
    node.remove(node.run(2, "web", SHUTDOWN, TWO));
    assertThat(node.files()).isEmpty();
  }

  @Test
  void turned_off_it_deletes_all_and_a_search_reads_the_containers() throws IOException {
    LocalTask task = node.run(1, "web", FAILED, TWO);
    node.stepUntil(() -> node.keeper.hasWhole(task.id()));
    node.keeper.onRules(new LogRules(false, WEEK, 1 << 30, List.of()));

    assertThat(node.search()).containsExactly("web.1* one", "web.1* two");
    node.remove(task);
    assertThat(node.files()).isEmpty();
  }

  @Test
  void a_node_that_leaves_deletes_all_and_keeps_nothing_of_its_last_tasks() {
    node.remove(node.run(1, "web", SHUTDOWN, TWO));
    node.keeper.onSwarmLeft();
    node.remove(node.run(2, "web", RUNNING, TWO));
    node.stepUntil(() -> node.files().isEmpty());
    assertThat(node.wholeReads).hasValue(1);
  }

  @Test
  void the_next_node_on_the_machine_deletes_what_a_crash_has_left() {
    node.remove(node.run(1, "web", SHUTDOWN, TWO));
    node.keeper.close();
    node.keeper = new LogKeeper(data, node);
    node.keeper.onMember(new NodeId("m".repeat(25)));
    node.stepUntil(() -> !Files.exists(data.resolve("agent/logs/" + TestTasks.NODE)));
    assertThat(node.files()).isEmpty();
  }
}
