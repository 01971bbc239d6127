package dev.waggle.manager.core.deciders.update;

import static dev.waggle.manager.core.Clusters.at;
import static dev.waggle.manager.core.Clusters.clusterWith;
import static dev.waggle.manager.core.Clusters.created;
import static dev.waggle.manager.core.Clusters.decided;
import static dev.waggle.manager.core.Clusters.find;
import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.Clusters.task;
import static dev.waggle.manager.core.Clusters.taskId;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.ServiceFixture;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.model.meta.Version;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.UpdateStatus;
import dev.waggle.model.task.CheckOutput;
import dev.waggle.model.task.TaskState;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests an update's message and stored state after a task failure. */
class UpdateFailureTest {
  private static final long NOW = 100_000;
  private static final long RUN = 5;
  private static final String DUE =
      " due to failure or early termination of task " + taskId("new1");

  private static ServiceFixture old() {
    return service("web").replicas(2).image("app:1").registryAuth("older");
  }

  private static Draft after(String action, TaskState end, String err) {
    ServiceFixture updating =
        service("web")
            .replicas(2)
            .image("app:2")
            .task(t -> t.withContainerSpec(t.containerOrEmpty().withEnv(List.of("KEY=hunter22"))))
            .registryAuth("fresh")
            .specVersion(3)
            .previously(old())
            .updating(c -> c.withFailureAction(action))
            .begun(RUN, 2);
    Task failed =
        task("web", 1)
            .named("new1")
            .on("n1")
            .specVersion(3)
            .observed(end)
            .reportedAt(NOW)
            .inRun(RUN)
            .build();
    return decided(
        new RollingUpdater(),
        clusterWith(
            old().specOnly(),
            updating.specOnly(),
            () -> Stream.of(updating.build().withVersion(new Version(RUN + 1))),
            node("n1"),
            () -> Stream.of(failed.withStatus(failed.status().withErr(err))),
            task("web", 2).named("old2").on("n1")),
        at(NOW));
  }

  private static UpdateStatus status(Draft draft) {
    return draft.state().serviceNamed("web").orElseThrow().updateStatus().orElseThrow();
  }

  private static String pausedBy(String err) {
    return status(after("pause", TaskState.FAILED, err)).message();
  }

  @Test
  void the_tasks_error_follows_dockers_words_in_one_short_line() {
    assertThat(pausedBy("task: non-zero\nexit (3)"))
        .isEqualTo("update paused" + DUE + ": task: non-zero exit (3)");
    assertThat(pausedBy("long ".repeat(200))).hasSizeLessThan(400).endsWith("…");
  }

  @Test
  void it_has_nothing_that_a_viewer_may_not_read() {
    assertThat(pausedBy(CheckOutput.append("unhealthy", "user list"))).endsWith(": unhealthy");
    assertThat(pausedBy("cannot use hunter22")).endsWith(": cannot use …");
  }

  @Test
  void a_task_that_should_not_have_completed_says_so() {
    assertThat(status(after("pause", TaskState.COMPLETE, "")).message())
        .endsWith(DUE + ": it exited with 0, but its restart condition is any");
  }

  @Test
  void a_completed_rollback_still_says_why() {
    Draft draft = after("rollback", TaskState.REJECTED, "No such image: app:2");
    assertThat(status(draft).message())
        .isEqualTo("update rolled back" + DUE + ": No such image: app:2");

    draft.put(UpdateStatuses.completed(draft.state().serviceNamed("web").orElseThrow(), at(NOW)));

    assertThat(status(draft).message())
        .isEqualTo("rollback completed: update rolled back" + DUE + ": No such image: app:2");
  }

  @Test
  void an_automatic_rollback_pulls_with_the_newest_credentials_and_spares_what_runs() {
    Draft draft = after("rollback", TaskState.FAILED, "exit");

    assertThat(created(draft, "web"))
        .singleElement()
        .extracting(task -> draft.state().specOf(task).orElseThrow())
        .satisfies(spec -> {
          assertThat(spec.taskTemplate().containerOrEmpty().image()).contains("app:1");
          assertThat(spec.registryAuth()).contains("fresh");
        });
    assertThat(find(draft.state(), "old2").desiredState()).isEqualTo(TaskState.RUNNING);
  }

  @ParameterizedTest
  @CsvSource({"manifest unknown, fresh", "unauthorized: authentication required, older"})
  void a_rollback_does_not_keep_credentials_that_the_registry_has_refused(String why, String kept) {
    Draft draft =
        after("rollback", TaskState.REJECTED, "No such image: app:2: the pull failed: " + why);

    assertThat(created(draft, "web"))
        .extracting(task -> draft.state().specOf(task).orElseThrow().registryAuth())
        .containsExactly(Optional.of(kept));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          shop/authentication:2|manifest for shop/authentication:2 not found: manifest unknown|fresh
          denied:2|failed to resolve reference docker.io/library/denied:2: not found|fresh
          r.example/shop/app:forbidden|Get https://r.example/v2/shop/app/manifests/forbidden: EOF|fresh
          authentication.example/app:2|dial tcp: lookup authentication.example: no such host|fresh
          shop/authentication:2|pull access denied for shop/authentication|older
          auth:2|unauthorized: authentication required|older
          authentication:2|unauthorized: authentication required|older
          """)
  void a_word_in_the_name_of_the_image_is_no_refusal(String image, String why, String kept) {
    Draft draft =
        after(
            "rollback",
            TaskState.REJECTED,
            "No such image: " + image + ": the pull failed: " + why);

    assertThat(created(draft, "web"))
        .extracting(task -> draft.state().specOf(task).orElseThrow().registryAuth())
        .containsExactly(Optional.of(kept));
  }
}
