package dev.waggle.model.meta;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.object.service.CronState;
import dev.waggle.model.policy.Schedule;
import dev.waggle.model.task.CheckOutput;
import dev.waggle.model.task.ExitMessages;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Released versions send, store and search for these texts. Add rows, but never change one. */
class FrozenTextTest {
  /** The values of the holes stand in braces. */
  private static final String RELEASED =
      """
      AWAITS_ALLOCATION|pending network allocation|
      HELD|pending start order|
      IMAGE_MISSING|pulling the image ahead|
      PROVISIONAL|started after an early health check|
      EVICTED|task rejected by constraint enforcer|
      EVICTED_FROM_VOLUME|task rejected by volume enforcer|
      NODE_LOST|Task belonged to a node that has been deleted, and was down|
      EXIT|task: non-zero exit ({-1})|
      EXITED|it exited with 0|
      EXITED_IN_PLACE|it exited with 0 in place of a task that was running|
      CHECK_FAILED|the health check failed|
      SHUT_DOWN|the engine or its machine was shut down|
      NO_SUCH_IMAGE|No such image: {reg:5000/web:1}|
      PULL_FAILED|{No such image: web:1}: the pull failed: {denied: log in}|
      NETWORK_WAIT|network {back}: {dnsmasq: it is missing}|
      DISK_WAIT|waiting for disk space: {the image would leave this manager less than 2 GB: free some space}|
      PINNED|pinned {volume db}|
      DATA_GONE| is gone from this node|
      OLD_COPY| is an old copy that a move has left|
      COMPOSE_WRITES|Compose's container {shop-db-1}|
      TWIN|its twin {live_db} writes to {volume db}, and a second writer can corrupt it. |
      MOVE_WAIT|waits for {path /srv/my db}, which moves from {host1} to {host2}|
      WAITS|waits for {db: 0 of 1 tasks run}|
      HEALTH_WAIT|waits for {shop_db}: {0 of }|
      NO_SERVICE|no service {db}|
      IMAGE_WAIT|; waiting for the image on {host1: 10 %}|
      IMAGE_RETRY|; waiting for the image on {host1}, which tries again: {denied}|
      LIMIT_WAIT|; waiting, because {db.1 is unavailable}|
      DUE_TO_TASK| due to failure or early termination of task {a1: out of memory}|
      DUE_TO_DEPENDENCY| due to a failed dependency: {waits for db: no service db}|
      NO_SUCCESSOR|, and the old task stays: {no node can run the new task}|
      JOB_FAILED|the run failed: {task a1}|
      OVERTAKEN| before the rollout ended|
      RUNS_AGAIN|; it runs again|
      NEXT_RUN|next run {2027-01-02 03:00 UTC}|
      NO_NEXT_RUN|no next run: {update the leader's Java}|
      RUNS_ONLY|runs only {with "docker service update --force"}|
      RUN|the run of {2027-01-02 03:00 UTC completed}|
      RUN_BEGAN|the run of {2027-01-02 03:00 UTC} began|
      RUN_FAILED|the run of {2027-01-02 03:00 UTC} failed: {task a1: exit status 1}|
      RUN_LOST|the run of {2027-01-02 03:00 UTC} was {replaced}: {the next run began}|
      SETBACK| {was missed}: |
      UNDER_WAY| under way|
      CALLED_OFF|called off {the move of web.1}|
      MOVE|the move of {volume db}|
      NODE_LEFT|the node has left the swarm|
      NODE_STARTING|the node is starting, its tasks run on|
      NODE_AWAITED|the swarm was restored, and waits for this node to rejoin|
      NODE_SHUTTING_DOWN|the machine is shutting down|
      ENGINE_DOWN|the node's engine does not answer: start or restart it|
      LOCAL_MODE|networks are in local mode: they reach this machine only|
      DISK_PRESSURE|the engine's disk has reached 85 %|
      REFUSED_RESTORE|refused to follow a restore at {[fd00::1]:2377} ({2027-01-02T03:00:00Z})|
      INCOMPLETE_LOGS|incomplete logs: {node host3 is down}|
      UNLISTED_KEY|this manager does not list this node's key|
      JOIN_WITH|join with an {IPv4} address|
      REGISTRY_REFUSED|the registry refused {web:1 and db:2}: |
      """;

  @ParameterizedTest
  @EnumSource
  void each_text_is_written_and_read_as_released(FrozenText frozen) {
    List<String> rows = RELEASED.lines().filter(row -> row.startsWith(frozen + "|")).toList();
    assertThat(rows).as("its row").hasSize(1);
    String row = rows.getFirst().split("\\|", -1)[1];
    String text = row.replaceAll("[{}]", "");
    String[] parts = row.split("[{}]", -1);
    Object[] values = new Object[parts.length / 2];
    for (int i = 0; i < values.length; i++) {
      values[i] = parts[2 * i + 1];
      assertThat(frozen.find(text, i + 1)).contains(parts[2 * i + 1]);
    }

    assertThat(frozen.text(values)).isEqualTo(text);
    assertThat(frozen.is(text)).isTrue();
  }

  @Test
  void the_place_in_the_message_counts() {
    String text = "the engine or its machine was shut down";
    FrozenText frozen = FrozenText.SHUT_DOWN;

    assertThat(List.of(text, "a: " + text, text + ": b", "a: " + text + ": b", "other"))
        .map(one -> List.of(frozen.is(one), frozen.begins(one), frozen.ends(one), frozen.isIn(one)))
        .containsExactly(
            List.of(true, true, true, true),
            List.of(false, false, true, true),
            List.of(false, true, false, true),
            List.of(false, false, false, true),
            List.of(false, false, false, false));
    assertThat(frozen.is(Optional.empty())).isFalse();
  }

  @Test
  void a_hole_takes_several_lines() {
    assertThat(FrozenText.PULL_FAILED.find("a\nb: the pull failed: c\nd", 2)).contains("c\nd");
  }

  @Test
  void the_move_that_a_dependency_waits_for_is_not_the_tasks_own() {
    String move = "waits for volume db, which moves from a to b";

    assertThat(FrozenText.MOVE_WAIT.is("waits for db: " + move)).isFalse();
  }

  @Test
  void a_longer_name_is_other_data() {
    assertThat(FrozenText.names("waits for volume db, which moves", "volume db")).isTrue();
    assertThat(FrozenText.names("pinned volume db is gone", "volume db")).isTrue();
    assertThat(FrozenText.names("pinned volume db2 is gone", "volume db")).isFalse();
  }

  @Test
  void a_past_run_is_recognized_by_its_result() {
    for (CronState.Result result : CronState.Result.values()) {
      String text =
          new CronState.Past(Instant.EPOCH, Instant.EPOCH, result, "why")
              .text(new Schedule("@daily", "UTC", false, Duration.ZERO));

      assertThat(FrozenText.RUN_FAILED.is(text)).isEqualTo(result == CronState.Result.FAILED);
      assertThat(FrozenText.RUN_LOST.is(text))
          .isEqualTo(result != CronState.Result.FAILED && result != CronState.Result.COMPLETED);
    }
  }

  @Test
  void the_error_of_an_unhealthy_task_is_read_as_released() {
    String err =
        "task: non-zero exit (137): dockerexec: unhealthy container: the health check exited with 1; last output: no table";

    assertThat(CheckOutput.of(err)).isEqualTo("no table");
    assertThat(ExitMessages.plain(CheckOutput.strip(err)))
        .isEqualTo("the health check failed: it exited with 1");
  }
}
