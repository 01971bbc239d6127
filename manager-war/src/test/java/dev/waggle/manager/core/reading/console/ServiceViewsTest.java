package dev.waggle.manager.core.reading.console;

import static dev.waggle.manager.core.Clusters.clusterWith;
import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.Clusters.task;
import static dev.waggle.manager.core.Clusters.taskOn;
import static dev.waggle.manager.core.reading.console.Viewing.decided;
import static dev.waggle.manager.core.reading.console.Viewing.failing;
import static dev.waggle.manager.core.reading.console.Viewing.view;
import static dev.waggle.manager.core.reading.console.Viewing.web;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.ServiceFixture;
import dev.waggle.manager.core.TaskFixture;
import dev.waggle.manager.core.reading.health.Authors;
import dev.waggle.manager.core.reading.health.RuntimeFacts;
import dev.waggle.manager.core.rules.diagnosis.Health;
import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.ClusterEvent;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.ObjectRef;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.UpdateState;
import dev.waggle.model.object.service.UpdateStatus;
import dev.waggle.model.task.TaskState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests service views. Only current failures, not past ones, mark a service as unhealthy. */
class ServiceViewsTest {
  @Test
  void the_chain_has_the_whole_reason_of_the_last_failure() {
    String error = "no suitable reason fits into forty characters";
    ClusterState state =
        clusterWith(
            node("n1"),
            service("web"),
            failing(task("web", 1).named("a").on("n1"), error),
            failing(task("web", 1).named("b").on("n1").createdAt(1), error),
            task("web", 1).named("c").on("n1").createdAt(2));

    assertThat(web(state).rows().getFirst().chain().orElseThrow())
        .endsWith("…) → failed on n1 (" + error + ") → n1");
  }

  @Test
  void old_failures_are_a_chain_and_no_problem() {
    ClusterState state =
        clusterWith(
            node("host2"),
            node("host3"),
            node("host4").down(),
            service("web"),
            failing(task("web", 1).named("a").on("host2"), "out of memory"),
            task("web", 1).named("b").on("host4").createdAt(1).desired(TaskState.SHUTDOWN),
            task("web", 1).named("c").on("host3").createdAt(2));

    ServiceView web = web(state);
    assertThat(web.service().health()).isEqualTo(Health.OK);
    assertThat(web.service().why()).isEmpty();
    assertThat(web.rows()).hasSize(1);
    assertThat(web.rows().get(0).chain())
        .hasValue("Try 3: failed on host2 (out of memory) → host4 went Down → host3");
    assertThat(view(state, "tasks?service=web&slot=1&state=all", TasksView.class).rows())
        .extracting(row -> row.state() + " " + row.health().apiName())
        .containsExactly("running ok", "unknown idle", "failed idle");
  }

  @Test
  void a_value_behind_a_colon_or_a_blank_is_not_shown_as_a_name() {
    List<String> env = List.of("MODE=fast", "PASSWORD:sesame", "TOKEN c2VzYW1l==");
    Service built =
        service("web")
            .task(task -> task.withContainerSpec(task.containerOrEmpty().withEnv(Optional.of(env))))
            .build();
    Service web = built.withSpec(built.spec().withLabels(Map.of("auth: sesame", "")));

    ServiceDetail shown = web(clusterWith(() -> Stream.of(web))).detail();
    assertThat(shown.environment()).containsExactly("MODE", "PASSWORD…", "TOKEN…");
    assertThat(shown.labels()).containsExactly("auth…");
  }

  @Test
  void a_task_that_waits_for_its_restart_shows_the_error_before_it() {
    ServiceView web =
        web(
            clusterWith(
                node("n1"),
                service("web").replicas(2),
                task("web", 1).on("n1"),
                failing(task("web", 2).named("a").on("n1"), "task: non-zero exit (1)"),
                task("web", 2).on("n1").createdAt(1).observed(TaskState.READY).startingAt(9, 9)));

    assertThat(web.service().health()).isEqualTo(Health.WARN);
    assertThat(web.service().why())
        .hasValue("1 of 2 tasks failed and starts again: exit status 1.");
    assertThat(web.rows().get(1).state()).isEqualTo("waiting");
  }

  @Test
  void a_pull_shows_its_progress_and_the_reason_at_the_end_of_a_long_error() {
    Task preparing = task("web", 1).on("n1").observed(TaskState.PREPARING).build();
    Task pulling = preparing.withStatus(preparing.status().withMessage("7 MB downloaded"));
    String error = "No such image: " + "x".repeat(300) + ": the pull failed: unauthorized";
    ClusterState state =
        clusterWith(
            node("n1"),
            service("web").replicas(2),
            () -> Stream.of(pulling),
            failing(task("web", 2).on("n1"), error));

    assertThat(view(state, "tasks?state=all", TasksView.class).rows())
        .extracting(row -> row.why().orElse(""))
        .containsExactlyInAnyOrder("7 MB downloaded", error);
  }

  @Test
  void a_failure_that_is_not_restarted_stays_red() {
    ServiceView web =
        web(
            decided(
                node("n1"),
                service("web").restart("none"),
                failing(task("web", 1).on("n1"), "no such image")));

    assertThat(web.service().health()).isEqualTo(Health.BAD);
    assertThat(web.service().why())
        .hasValue("1 of 1 task failed and is not restarted: no such image.");
  }

  @Test
  void a_task_that_was_stopped_and_is_not_restarted_stays_red_whatever_its_exit_status() {
    for (TaskState end : List.of(TaskState.SHUTDOWN, TaskState.COMPLETE)) {
      TaskFixture stopped =
          task("web", 1).on("n1").desired(TaskState.SHUTDOWN).toldToStopAt(1).reportedAt(2);
      ServiceView web =
          web(
              clusterWith(
                  node("n1").drained(), service("web").restart("none"), stopped.observed(end)));

      assertThat(web.service().health()).as("%s", end).isEqualTo(Health.BAD);
      assertThat(web.service().why())
          .hasValue("1 of 1 task was stopped, and its restart policy allows no other.");
    }
  }

  @Test
  void what_a_rollback_has_left_beside_the_serving_task_is_history() {
    for (TaskState end : List.of(TaskState.SHUTDOWN, TaskState.FAILED, TaskState.COMPLETE)) {
      TaskFixture undone = task("web", 1).named("undone").on("n1").specVersion(5).createdAt(9);
      ServiceView web =
          web(
              clusterWith(
                  node("n1"),
                  service("web").image("redis").specVersion(5).specOnly(),
                  service("web"),
                  task("web", 1).on("n1"),
                  undone.desired(TaskState.SHUTDOWN).observed(end)));

      assertThat(web.service().health()).as("%s", end).isEqualTo(Health.OK);
    }
  }

  @Test
  void a_task_that_has_completed_is_fine_only_if_its_policy_intends_that() {
    TaskFixture first = task("web", 1).named("a").on("n1").observed(TaskState.COMPLETE);
    TaskFixture last = task("web", 1).on("n1").observed(TaskState.COMPLETE).createdAt(1);

    assertThat(web(decided(node("n1"), service("web").restart("on-failure"), last)).service())
        .satisfies(web -> assertThat(web.health()).isEqualTo(Health.IDLE));
    ServiceView web =
        web(
            decided(
                node("n1"),
                service("web").maxAttempts(1),
                first.desired(TaskState.SHUTDOWN),
                last));
    assertThat(web.service().health()).isEqualTo(Health.BAD);
    assertThat(web.service().why())
        .hasValue("1 of 1 task failed and is not restarted: it exited with 0.");
  }

  @Test
  void an_update_that_was_paused_or_rolled_back_says_why() {
    String due = " due to failure or early termination of task abc: out of memory";

    assertThat(whyWith(UpdateState.PAUSED, "update paused" + due))
        .hasValue(
            "The update is paused because a task failed: out of memory. Roll back, or update again.");
    assertThat(whyWith(UpdateState.ROLLBACK_PAUSED, "update paused"))
        .hasValue("The rollback is paused because a task failed. Update again.");
    assertThat(
            whyWith(UpdateState.ROLLBACK_COMPLETED, "rollback completed: update rolled back" + due))
        .hasValue("The last update was rolled back because a task failed: out of memory.");
    assertThat(whyWith(UpdateState.ROLLBACK_COMPLETED, "rollback completed")).isEmpty();
  }

  private static Optional<String> whyWith(UpdateState state, String message) {
    UpdateStatus status = new UpdateStatus(state, Optional.empty(), Optional.empty(), message);
    Service web = service("web").build().withUpdateStatus(status);
    return web(clusterWith(
            node("n1"), service("web").specOnly(), () -> Stream.of(web), task("web", 1).on("n1")))
        .service()
        .why();
  }

  @Test
  void a_global_service_misses_no_node_that_it_has_left() {
    ServiceView web =
        web(
            decided(
                node("n1").label("a", "b"),
                node("n2"),
                node("n3").label("a", "b").drained(),
                service("web").global().constraints("node.labels.a==b"),
                taskOn("web", "n1"),
                failing(taskOn("web", "n2"), "assigned node no longer meets constraints"),
                failing(taskOn("web", "n3"), "exit")));

    assertThat(web.service().count()).isEqualTo("1 of 1");
    assertThat(web.service().health()).isEqualTo(Health.OK);
  }

  @Test
  void starting_is_busy_and_a_finished_job_is_idle() {
    ClusterState state =
        decided(
            node("n1"),
            service("web").replicas(2),
            service("job").job(1, 1).run(0),
            task("job", 0).run(0).on("n1").observed(TaskState.COMPLETE),
            service("off").replicas(0));

    ServicesView all = view(state, "services", ServicesView.class);
    assertThat(all.rows())
        .extracting(row -> row.name() + " " + row.health().apiName() + " " + row.count())
        .containsExactly("job idle 1 of 1 done", "off idle 0 of 0", "web busy 0 of 2");
    assertThat(all.frame().headline()).isEqualTo("2 of 3 services run as wanted, 1 is changing.");
    assertThat(all.frame().counts().problems()).isZero();
    assertThat(view(state, "services?state=trouble", ServicesView.class).rows())
        .extracting(ServicesView.Row::name)
        .containsExactly("web");
  }

  @Test
  void an_update_counts_the_slots_whose_new_task_runs_and_tells_the_way_back() {
    ServiceFixture old = service("web").replicas(3).image("web:2.0@sha256:abc");
    ServiceFixture now = service("web").replicas(3).image("web:2.1").specVersion(5).previously(old);
    Clusters.Part[] parts = {
      node("n1"),
      old.specOnly(),
      now.updateState(UpdateState.UPDATING),
      task("web", 1).on("n1").specVersion(5),
      task("web", 2).on("n1").specVersion(5).observed(TaskState.STARTING),
      task("web", 3).on("n1")
    };

    ServiceView web = web(clusterWith(parts));
    assertThat(web.service().health()).isEqualTo(Health.BUSY);
    assertThat(web.service().why()).hasValue("Updating: 1 of 3 replaced.");
    assertThat(web.service().rollBackTo()).hasValue("web:2.0");
    assertThat(web.rows())
        .extracting(TasksView.Row::image)
        .containsExactly("web:2.1", "web:2.1", "web:2.0");

    now.updateState(UpdateState.PAUSED);
    assertThat(web(clusterWith(parts)).service().health()).isEqualTo(Health.WARN);
  }

  @Test
  void the_author_is_who_changed_the_spec_last() {
    Service before = service("web").build();
    Service scaled = service("web").replicas(2).build();
    ClusterState state = clusterWith(node("host1"), service("web"));
    Authors anna =
        Authors.NONE.after(
            applied(state, before, scaled, Optional.of("anna @ " + Clusters.id("host1"))));
    Service progressed = service("web").replicas(2).updateState(UpdateState.COMPLETED).build();

    assertThat(changedBy(state, anna.after(applied(state, scaled, progressed, Optional.empty()))))
        .hasValue("anna @ host1");
    assertThat(changedBy(state, anna.after(applied(state, scaled, before, Optional.empty()))))
        .isEmpty();
  }

  private static Applied applied(
      ClusterState state, Service before, Service after, Optional<String> by) {
    return new Applied(
        state,
        Optional.empty(),
        List.of(
            new ClusterEvent(2, ObjectRef.of(after), Optional.of(before), Optional.of(after), by)));
  }

  private static Optional<String> changedBy(ClusterState state, Authors authors) {
    return view(
            state,
            new RuntimeFacts(Optional.empty(), Map.of(), authors),
            "services/web",
            ServiceView.class)
        .service()
        .changedBy();
  }
}
