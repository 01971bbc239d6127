package dev.waggle.cli.volume;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.cli.Typed;
import dev.waggle.testing.FakeNode;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MoveCommandTest {
  private static final String PLAN =
      """
      {"aux":{"From":"a","FromAddr":"192.0.2.1","To":"b","Items":["data","/it's"],"Bytes":2048,"SetAside":["data"],"Services":["db"]}}
      """;

  @TempDir Path home;

  @Test
  void the_plan_is_followed_by_the_old_copy_and_the_start() {
    assertThat(type("", 0, PLAN, PLAN, services(0), services(1)))
        .containsSubsequence(
            "Move 2 KB from a to b",
            "data (b has another copy",
            "during the move: db",
            "  waggle volume rm --node b data\n",
            "  waggle volume rm --old --node a data\n",
            "  waggle volume rm --old --node a '/it'\\''s'\n",
            "db is running");
  }

  @Test
  void a_directory_within_another_needs_no_command() {
    assertThat(type("", 0, PLAN, PLAN.replace("\"data\",", "\"/it's/inner\","), services(1)))
        .containsOnlyOnce("--node a");
  }

  @Test
  void missing_data_is_not_called_copied() {
    assertThat(type("", 0, "{\"aux\":{\"Items\":[\"data\"],\"Missing\":[\"data\"]}}\n"))
        .contains("Not copied")
        .doesNotContain("Copied", "volume rm");
  }

  @Test
  void a_dry_run_only_plans() {
    assertThat(type(" --dry-run", 0, PLAN)).doesNotContain("old copy");
  }

  @Test
  void data_that_is_there_is_a_success() {
    assertThat(type("", 0, "{\"aux\":{\"To\":\"b\"}}\n")).contains("data is already on b");
  }

  @Test
  void an_answer_without_a_result_is_a_failure() {
    assertThat(type("", 1, PLAN, "{\"status\":\"Copying\"}\n"))
        .contains("repeat this command")
        .doesNotContain("old copy");
  }

  @Test
  void a_service_that_does_not_start_is_named() {
    assertThat(type(" --timeout 1s", 4, PLAN, PLAN, services(0)))
        .contains("has moved", "waggle explain db");
  }

  @Test
  void a_task_that_keeps_crashing_fails_the_move() {
    String[] answers = new String[2 + 2 * 4];
    Arrays.fill(answers, PLAN);
    for (int crashes = 0; crashes < 4; crashes++) {
      answers[2 + 2 * crashes] = services(1).replace("1000", "60000000000");
      answers[3 + 2 * crashes] = tasks(crashes, "running");
    }
    assertThat(type("", 3, answers))
        .contains("has moved, but db fails (exit 1)", "docker service logs db")
        .doesNotContain("is running");
  }

  @Test
  void a_task_that_is_not_restarted_fails_it_at_once() {
    assertThat(type("", 3, PLAN, PLAN, services(1), tasks(0, "running"), services(0), tasks(1, "")))
        .contains("db fails");
  }

  @Test
  void earlier_failures_and_a_single_new_one_are_tolerated() {
    String runs = services(1);
    assertThat(type("", 0, PLAN, PLAN, runs, tasks(3, "running"), runs, tasks(4, "running")))
        .contains("db is running");
  }

  private static String services(int running) {
    return """
    [{"Spec":{"Name":"db","UpdateConfig":{"Monitor":1000}},"ServiceStatus":{"RunningTasks":%d,"DesiredTasks":1}}]\
    """
        .formatted(running);
  }

  private static String tasks(int failed, String wanted) {
    String task =
        """
        {"ID":"t%d","Slot":1,"DesiredState":"%s","Status":{"State":"%s","Err":"exit 1"}}\
        """;
    return IntStream.range(wanted.isEmpty() ? 0 : -1, failed)
        .mapToObj(n ->
            n < 0 ? task.formatted(n, wanted, wanted) : task.formatted(n, "shutdown", "failed"))
        .toList()
        .toString();
  }

  /** The answers come in order. Then the last list of services and of tasks repeat. */
  private String type(String options, int status, String... answers) {
    Deque<String> left = new ArrayDeque<>(List.of(answers));
    Map<String, String> last = new HashMap<>(Map.of("tasks", tasks(0, "running")));
    try (FakeNode node =
        new FakeNode(
            home.resolve("waggle.sock"),
            request -> {
              String kind = request.contains("/tasks?") ? "tasks" : "other";
              if (!left.isEmpty() && left.peek().contains("DesiredState") == kind.equals("tasks")) {
                last.put(kind, left.remove());
              }
              return FakeNode.json(200, last.getOrDefault(kind, ""));
            })) {
      Typed typed = Typed.run(node.socket().getParent(), "volume move data b" + options);
      assertThat(typed.status()).as(typed.err()).isEqualTo(status);
      return typed.out() + typed.err();
    }
  }
}
