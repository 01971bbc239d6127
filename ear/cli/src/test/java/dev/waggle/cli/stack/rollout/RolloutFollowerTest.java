package dev.waggle.cli.stack.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.cli.stack.Session;
import dev.waggle.cli.stack.api.Exit;
import dev.waggle.testing.FakeNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A deploy while a service that it has not changed is in trouble. */
class RolloutFollowerTest {
  private final Session user;

  RolloutFollowerTest(@TempDir Path home) throws IOException {
    user = new Session(home);
  }

  private static String status(String verdict) {
    return Session.json(
        200,
        """
        {'Stack':'shop','Revision':2,'Dialect':'compose','State':'failed','Verdict':'%s',
         'Warnings':[{'Level':'warning','Text':'shop_worker fails'}],'Services':[
         {'Name':'shop_web','State':'%1$s','Ready':1,'Wanted':1,'Text':'','Reasons':[]},
         {'Name':'shop_worker','State':'failed','Wanted':1,'Text':'','Reasons':['overtaken','excused']}]}
        """
            .formatted(verdict));
  }

  @Test
  void it_warns_once_and_rolls_nothing_back() {
    user.answer("status", Session.NO_STACK, status("progressing"), status("converged"));

    assertThat(user.type("deploy --rollback-on-failure")).as(user.err).isZero();
    assertThat(user.err).containsOnlyOnce("warning: shop_worker fails");
    assertThat(user.out).contains("has converged").doesNotContain("shop_worker");
  }

  private static String stopping() {
    return Session.json(
        200,
        "{'Stack':'shop','Revision':2,'Dialect':'compose','State':'converged','Stopping':true}");
  }

  @Test
  void it_awaits_an_old_task_for_its_warning_but_keeps_the_verdict() {
    user.answer("status", Session.NO_STACK, stopping(), stopping(), status("failed"));

    assertThat(user.type("deploy")).as(user.err).isZero();
    assertThat(user.err).containsOnlyOnce("warning: shop_worker fails");
  }

  @Test
  void a_swarm_that_goes_silent_after_the_verdict_fails_nothing() {
    user.answer("status", Session.NO_STACK, stopping(), Session.json(500, "{'message':'no'}"));

    assertThat(user.type("deploy")).as(user.err).isZero();
  }

  @Test
  void stack_frames_do_not_hide_the_cause_of_a_failure() {
    String log =
        "IllegalStateException: no pool\n"
            + "\tat a.Pool.open(Pool.java:7)\n".repeat(60)
            + "Caused by: ConnectException: refused\n"
            + "\tat a.Net.connect(Native Method) ~[na:na]\n".repeat(40)
            + "\t... 60 common frames omitted\n"
            + "  at least one\n  at most two\n";
    user.answer("status", Session.status(2, "failed"));
    user.answer("/tasks/t1/logs", FakeNode.json(200, log));

    assertThat(user.type("deploy")).isEqualTo(Exit.FAILED);
    assertThat(user.targets).anyMatch(target -> target.matches(".*/logs.*tail=\\d{3,}"));
    assertThat(user.out.lines().filter(line -> line.contains("|")))
        .map(line -> line.substring(line.indexOf('|') + 1).strip())
        .containsExactly(
            "IllegalStateException: no pool",
            "at a.Pool.open(Pool.java:7) [+59 more]",
            "Caused by: ConnectException: refused",
            "at a.Net.connect(Native Method) ~[na:na] [+40 more]",
            "at least one",
            "at most two");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "\tfrom /gems/step.rb:4:in 'call'\n",
        "/gems/step.rb:4:in 'Step#call'\n",
        "#7 /app/Step.php(4): Step->call()\n",
        "main.(*Step).call(0xc0001, {0x4b, 0x2?})\n\t/app/step.go:4 +0x1d\n"
      })
  void the_message_shows_between_a_long_start_and_the_frames(String frame) {
    user.answer("status", Session.status(2, "failed"));
    String log = "begin\n" + "boot\n".repeat(90) + "key not found\n" + frame.repeat(40);
    user.answer("/tasks/t1/logs", FakeNode.json(200, log));
    assertThat(user.type("deploy -q")).isEqualTo(Exit.FAILED);
    assertThat(user.out).contains("| begin", "| key not found", "[53 more lines]");
  }

  @ParameterizedTest
  @CsvSource({"no column, true", "12:00 dirty, false"})
  void the_first_attempt_shows_if_it_said_something_else(String first, boolean shows) {
    user.answer("status", Session.status(2, "failed", "exit 1','FirstFailedTask':'t0"));
    user.answer("/tasks/t0/logs", FakeNode.json(200, first));
    user.answer("/tasks/t1/logs", FakeNode.json(200, "12:07 dirty"));
    assertThat(user.type("deploy -q")).isEqualTo(Exit.FAILED);
    assertThat(user.out.contains("(first attempt) | " + first)).isEqualTo(shows);
    assertThat(user.out).contains("shop_web | 12:07 dirty");
  }

  @Test
  void a_quiet_deploy_says_what_it_waits_for() {
    user.silence = Duration.ZERO;
    user.answer("status", Session.NO_STACK, status("progressing"), status("converged"));
    assertThat(user.type("deploy -q")).isZero();
    assertThat(user.err).containsPattern("still waiting.*shop_web 1/1");
  }

  @Test
  void a_health_check_that_does_not_pass_is_not_only_taken_for_slow() {
    user.answer(
        "status",
        Session.status(2, "progressing", "x','Reasons':['unhealthy'],'Wanted':2,'Id':'s"));

    assertThat(user.type("deploy --timeout 1s")).isEqualTo(Exit.UNKNOWN);
    assertThat(user.err)
        .contains("what it needs", "waggle stack ps --stack shop -f desired-state=shutdown web");
  }

  @Test
  void its_own_failure_is_the_only_one() {
    user.answer("status", Session.NO_STACK, status("failed"));

    assertThat(user.type("deploy")).isEqualTo(Exit.FAILED);
    assertThat(user.err).contains("shop_web has failed").doesNotContain("shop_worker has failed");
  }
}
