package dev.waggle.cli.stack.logs;

import static dev.waggle.cli.stack.Session.json;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.cli.stack.Session;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code stack logs} with the options of a search. */
class LogSearchTest {
  private static final String WEB = "w".repeat(25);
  private static final String TASK = "t".repeat(25);
  private static final String OK = "HTTP/1.1 200 OK\r\n\r\n";

  @TempDir private Path home;
  private Session user;

  @BeforeEach
  void deployed() throws IOException {
    user = new Session(home);
    user.answer("status", Session.status(1, "converged"));
    user.answer(
        "/services",
        json(
            200,
            "[{'ID':'%s','Spec':{'Name':'shop_web','Labels':{'com.docker.stack.namespace':'shop'}}}]"
                .formatted(WEB)));
    user.answer(
        "/tasks", json(200, "[{'ID':'%s','Slot':2,'Status':{'State':'running'}}]".formatted(TASK)));
  }

  /** Pads the details, so that both bytes of the length are ASCII. */
  private static String frame(int second, String details, String text) {
    String time = "2026-01-02T03:04:0" + second + ".000000000Z ";
    String padding = "x".repeat(512 - (time + "pad=," + details + " " + text + "\n").length());
    return "\1\0\0\0\0\0\2\0" + time + "pad=" + padding + "," + details + " " + text + "\n";
  }

  private static String found(int second, String service, String more, String text) {
    return frame(
        second,
        "com.docker.swarm.service.name=shop_%s,com.docker.swarm.task.id=%s,dev.waggle.node=host3,dev.waggle.replica=%s"
            .formatted(service, TASK, more),
        text);
  }

  private static String live(int second, String text) {
    return frame(second, "com.docker.swarm.task.id=" + TASK, text);
  }

  @Test
  void it_prints_the_lines_of_removed_services_and_warns_on_stderr() {
    user.answer(
        "logs",
        OK
            + found(1, "web", "2,dev.waggle.ended=true", "payment failed")
            + found(2, "mail", "ab12,dev.waggle.job=true,dev.waggle.ended=true", "sent")
            + frame(3, "dev.waggle.warning=true", "host2 is Down, so its lines are missing"));

    assertThat(user.type("logs web mail --grep a&b -iA 3 -C 1 --until 2026-01-03T00:00:00Z"))
        .as(user.err)
        .isZero();
    assertThat(user.out.lines())
        .containsExactly("web.2 (ended) | payment failed", "mail.ab12 | sent");
    assertThat(user.err.lines())
        .containsExactly("warning: host2 is Down, so its lines are missing");
    assertThat(user.targets)
        .last()
        .asString()
        .contains(
            "since=0&until=1767398400&grep=a%26b&ignoreCase=true&before=1&after=3",
            "service=shop_mail");

    user.type("logs --since 1h --show-node --index 2");
    assertThat(user.out.lines()).containsExactly("web.2@host3 (ended) | payment failed");
  }

  @Test
  void a_duration_may_have_days() {
    SearchOptions options = new SearchOptions();
    options.since = Optional.of("3d12h");
    assertThat(options.lines(Instant.EPOCH.plus(Duration.ofDays(4))).sinceNanos())
        .isEqualTo(Duration.ofHours(12).toNanos());
  }

  @Test
  void it_needs_no_leader() {
    user.answer("/services", Session.error(503, "The swarm does not have a leader."));
    user.answer("status", Session.error(503, "The swarm does not have a leader."));
    user.answer("logs", OK + found(1, "web", "2", "up"));
    assertThat(user.type("logs --since 1h")).as(user.err).isZero();
    assertThat(user.out).contains("web.2 | up");
  }

  @Test
  void following_goes_on_after_the_search_and_repeats_no_line() {
    user.answer(
        "logs",
        OK
            + found(1, "web", "1,dev.waggle.ended=true", "order 1")
            + found(2, "web", "2", "order 2"));
    user.answer(
        "/services/" + WEB + "/logs",
        OK
            + live(2, "order 2")
            + live(3, "a")
            + live(4, "b")
            + live(5, "order 3")
            + live(6, "warning: incomplete logs: node n2 is down"));
    assertThat(user.type("logs -f --grep order -B 1 --no-log-prefix")).as(user.err).isZero();
    assertThat(user.out.lines())
        .containsExactly(
            "order 1", "order 2", "b", "order 3", "warning: incomplete logs: node n2 is down");
  }

  @ParameterizedTest
  @CsvSource({
    "wbe --since 1h, 1, 'has no service wbe, and no such line of it is kept: use one of web'",
    "--since 2d --until 3d, 2, --until is before --since",
    "--until friday, 2, --until needs a duration or a time",
    "-A 3, 2, need --grep TEXT",
    "--grep a -C 1001, 2, up to 1000",
    "-f --until 1h, 2, --follow has no end"
  })
  void a_mistake_is_not_taken_for_an_empty_log(String words, int exit, String error) {
    user.answer("logs", OK);
    assertThat(user.type("logs " + words)).isEqualTo(exit);
    assertThat(user.err).contains(error);
  }
}
