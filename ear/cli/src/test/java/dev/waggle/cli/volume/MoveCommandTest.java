package dev.waggle.cli.volume;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.cli.Typed;
import dev.waggle.testing.FakeNode;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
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
            "ssh root@192.0.2.1 'docker ps",
            "docker volume rm data && grep -rlsxFZ data ",
            "/waggle-old-copies",
            "ssh root@192.0.2.1 'rm -rf '\\''/it'\\''\\'\\'''\\''s'\\'' && grep",
            "db is running");
  }

  @Test
  void a_loopback_address_does_not_name_the_source() {
    assertThat(type("", 0, PLAN, PLAN.replace("192.0.2.1", "127.0.0.1"), services(1)))
        .contains("ssh root@a '");
  }

  @Test
  void missing_data_is_not_called_copied() {
    assertThat(type("", 0, "{\"aux\":{\"Items\":[\"data\"],\"Missing\":[\"data\"]}}\n"))
        .contains("Not copied")
        .doesNotContain("Copied", "ssh");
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

  private static String services(int running) {
    return "[{\"Spec\":{\"Name\":\"db\"},\"ServiceStatus\":{\"RunningTasks\":%d,\"DesiredTasks\":1}}]"
        .formatted(running);
  }

  private String type(String options, int status, String... answers) {
    AtomicInteger asked = new AtomicInteger();
    try (FakeNode node =
        new FakeNode(
            home.resolve("waggle.sock"),
            request ->
                FakeNode.json(
                    200, answers[Math.min(asked.getAndIncrement(), answers.length - 1)]))) {
      Typed typed = Typed.run(node.socket().getParent(), "volume move data b" + options);
      assertThat(typed.status()).as(typed.err()).isEqualTo(status);
      return typed.out() + typed.err();
    }
  }
}
