package dev.waggle.cli.stack;

import static dev.waggle.cli.stack.Session.LOST;
import static dev.waggle.cli.stack.Session.NO_STACK;
import static dev.waggle.cli.stack.Session.SILENT;
import static dev.waggle.cli.stack.Session.WEB;
import static dev.waggle.cli.stack.Session.error;
import static dev.waggle.cli.stack.Session.json;
import static dev.waggle.cli.stack.Session.plan;
import static dev.waggle.cli.stack.Session.status;
import static dev.waggle.cli.stack.Session.stored;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.cli.stack.api.Exit;
import dev.waggle.model.stack.Reason;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeploymentTest {
  private static final String NO_LEADER =
      error(500, "rpc error: code = Unknown desc = The swarm does not have a leader.");
  private static final String OUTDATED = error(409, "stack shop has changed since the plan");

  private final Session user;

  DeploymentTest(@TempDir Path home) throws IOException {
    user = new Session(home);
  }

  private Stream<String> checks() {
    return user.deploys().stream().map(sent -> sent.check().orElseThrow());
  }

  private static String backTo(int target) {
    return json(200, "{'Stack':{'Dialect':'compose','Check':'r','Target':" + target + "}}");
  }

  @Test
  void only_a_plan_that_a_person_has_seen_starts_what_is_stopped() {
    user.answer("defaults", json(200, "{'Dialect':'compose','Kept':{}}"));
    user.onTerminal = true;
    user.input = "y\n";
    for (String line : List.of("deploy", "deploy --check c1", "deploy --yes")) {
      assertThat(user.type(line)).as(user.err).isZero();
      assertThat(user.deploys().getFirst().startStopped().isPresent())
          .as(line)
          .isEqualTo(!line.endsWith("--yes"));
    }
  }

  @Test
  void the_last_line_names_what_stays_stopped() {
    user.answer(
        "plan", json(200, "{'Stack':{'Dialect':'compose','Check':'c1','Stopped':['shop_web']}}"));

    assertThat(user.type("deploy --quiet")).isZero();
    assertThat(user.err)
        .endsWith("shop_web stays stopped: run \"waggle stack start --stack shop shop_web\"\n");
  }

  @Test
  void a_short_election_prints_nothing() {
    user.pause = Duration.ofMillis(500);
    user.answer("export", NO_LEADER, Session.json(200, "{}"));

    assertThat(user.type("export")).isZero();
    assertThat(user.err).isEmpty();
  }

  @Test
  void a_long_election_is_named_once_in_plain_words() {
    Stream<String> answers =
        Stream.concat(
            Stream.generate(() -> NO_LEADER).limit(60), Stream.of(Session.json(200, "{}")));
    user.answer("export", answers.toArray(String[]::new));

    assertThat(user.type("export")).isZero();
    assertThat(user.err.lines())
        .singleElement()
        .asString()
        .startsWith("waggle: waiting: the managers have no leader");
  }

  @Test
  void each_state_is_printed_once_through_a_change_of_leader() {
    user.answer(
        "status",
        NO_LEADER,
        NO_STACK,
        status(2, "progressing"),
        LOST,
        NO_LEADER,
        error(503, "starting"),
        status(1, "failed"),
        status(2, "progressing"),
        status(2, "converged"));

    assertThat(user.type("deploy")).isZero();
    assertThat(user.out)
        .endsWith(
            "command.\n  shop_web 1/1 progressing\n  shop_web 1/1 converged\nRevision 2 of shop has converged.\n");
  }

  @Test
  void a_service_that_runs_again_is_named_and_not_awaited() {
    String text = "1 of 1 task keeps failing (3 times); it runs again";
    user.answer(
        "status", NO_STACK, status(2, "progressing", text, Reason.RUNS_AGAIN), status(2, "failed"));

    assertThat(user.type("deploy")).isZero();
    assertThat(user.out).contains(text);
  }

  @Test
  void a_lost_answer_is_asked_for_with_the_same_check() {
    user.answer("deploy", LOST, NO_LEADER, stored(2));

    assertThat(user.type("deploy")).isZero();
    assertThat(checks()).containsExactly("c1", "c1", "c1");
  }

  @Test
  void nothing_changed_is_never_claimed_after_a_write_may_have_arrived() {
    for (String first : List.of(LOST, NO_LEADER, error(500, "bug"), json(200, "<html>"))) {
      user.answer("deploy", first, OUTDATED);

      assertThat(user.type("deploy")).as(first).isEqualTo(4);
      assertThat(user.err).contains("the outcome is unknown");
      assertThat(user.sent("plan")).hasSize(1);
    }
  }

  @Test
  void a_manager_that_never_answers_ends_the_command() {
    user.answer("deploy", LOST);
    assertThat(user.type("deploy --timeout 20ms")).isEqualTo(4);

    user.answer("plan", NO_LEADER);
    assertThat(user.type("deploy --timeout 20ms")).isEqualTo(1);

    user.shortestRequest = Duration.ofMillis(100);
    user.answer("status", SILENT);
    assertThat(user.type("deploy --timeout 20ms")).isEqualTo(1);
  }

  @Test
  void an_outdated_plan_is_made_again_a_few_times_unless_it_was_approved() {
    user.answer("plan", plan("c1", WEB), plan("c2", WEB));
    user.answer("deploy", OUTDATED);

    assertThat(user.type("deploy")).isEqualTo(1);
    assertThat(checks()).containsExactly("c1", "c2", "c2", "c2");
    assertThat(user.err).contains("or a registry did not answer: planning again");
    assertThat(user.type("deploy --check c0")).isEqualTo(1);
    assertThat(checks()).containsExactly("c0");
  }

  @ParameterizedTest
  @CsvSource({"deploy, y, 0", "deploy, n, 1", "deploy, '', 1", "deploy --yes, n, 0"})
  void a_terminal_is_asked(String line, String answer, int exit) {
    user.onTerminal = true;
    user.input = answer;

    assertThat(user.type(line)).isEqualTo(exit);
    assertThat(user.deploys()).hasSize(1 - exit);
    assertThat(user.out).contains("\033[33m  ~ service shop_web\033[0m");
  }

  @Test
  void a_failure_has_its_reason_and_a_log_without_escapes() {
    user.answer("status", status(2, "failed"));
    user.answer("/tasks/t1/logs", json(200, "\1\0\0\0\0\0\0\3ok\n\2\0\0\0\0\0\0\5\033[2J\n"));

    assertThat(user.type("deploy -q")).isEqualTo(3);
    assertThat(user.out).isEqualTo("  shop_web | ok\n  shop_web |  [2J\n");
    assertThat(user.err).contains("shop_web has failed: exit 7", "waggle stack rollback shop");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          deploy | 2 | true | 1 | true
          env set A=b | 2 | true | 1 | true
          deploy --rollback-on-failure | 2 | true | 1 | false
          deploy --no-rollback-on-failure | 2 | true | 0 | false
          env set A=b --no-rollback-on-failure | 2 | true | 0 | false
          deploy | 1 | true | 0 | false
          deploy | 2 | false | 0 | false
          """)
  void a_failed_release_goes_back_by_default(
      String line, int revision, boolean isNewLeader, int rollbacks, boolean isCareful) {
    if (isNewLeader) {
      user.answer("defaults", json(200, "{'Dialect':'compose','Rules':2,'Kept':{}}"));
    }
    user.answer(
        "status", status(revision, "failed"), status(revision, "failed"), status(3, "converged"));
    if (line.startsWith("env")) {
      user.answer("status", status(2, "failed"), status(3, "converged"));
    }
    user.answer("deploy", stored(revision));
    user.answer("values/plan", plan("c1", WEB));
    user.answer("values", json(200, "[]"), stored(2));
    user.answer("rollback/plan", backTo(1));
    user.answer("rollback", stored(3));
    assertThat(user.type(line)).as(user.err).isEqualTo(Exit.FAILED);
    assertThat(user.targets).anyMatch(target -> target.endsWith("status?revision=" + revision));
    assertThat(user.sent("rollback"))
        .hasSize(rollbacks)
        .allMatch(body -> body.contains("UnlessConverted") == isCareful);
    assertThat(user.err).contains(rollbacks == 1 ? "was rolled back" : "mend the cause");
  }

  @Test
  void a_rollback_on_failure_names_its_revision_and_is_still_a_failure() {
    user.answer("status", NO_STACK, status(2, "failed"), status(3, "converged"));
    user.answer("rollback/plan", backTo(1));
    user.answer("rollback", stored(3));

    assertThat(user.type("deploy --rollback-on-failure")).isEqualTo(3);
    assertThat(user.sent("rollback")).singleElement().asString().contains("\"From\":2");
    assertThat(user.err).contains("was rolled back");

    user.answer("rollback/plan", error(400, "no earlier revision"));
    assertThat(user.type("deploy --rollback-on-failure")).isEqualTo(3);
    assertThat(user.err).contains("not rolled back: no earlier revision");
  }

  @ParameterizedTest
  @CsvSource({"deploy,deploy,plan", "rollback shop,rollback,rollback/plan"})
  void only_the_name_of_old_data_is_a_consent(String verb, String route, String planRoute) {
    user.answer(
        planRoute, json(200, "{'Stack':{'Dialect':'compose','Check':'c','UseData':['a','b']}}"));
    user.answer(route, stored(2));

    user.type(verb + " -d --yes");
    assertThat(user.out).contains("This plan needs --use-data a,b");
    assertThat(user.sent(route)).singleElement().asString().doesNotContain("\"a\"");
    user.type(verb + " -d --use-data a,b");
    assertThat(user.sent(route)).singleElement().asString().contains("\"UseData\":[\"a\",\"b\"]");

    user.onTerminal = true;
    user.input = "y\n";
    assertThat(user.type(verb + " -d --use-data a")).isEqualTo(Exit.REFUSED);
    assertThat(user.out).contains("type a,b");
    assertThat(user.sent(route)).isEmpty();
    user.input = "a,b\n";
    assertThat(user.type(verb + " -d")).isZero();
    assertThat(user.sent(route)).singleElement().asString().contains("\"UseData\":[\"a\",\"b\"]");
  }

  @Test
  void a_rollback_does_not_undo_one_that_came_first() {
    user.answer("rollback/plan", backTo(1), backTo(2));
    user.answer("rollback", OUTDATED, stored(4));

    assertThat(user.type("rollback shop -d")).isEqualTo(1);
    assertThat(user.sent("rollback")).singleElement().asString().doesNotContain("From");
  }

  @Test
  void a_rollout_that_is_overtaken_or_slow_is_not_rolled_back() {
    Map.of(
            status(3, "failed"),
            "overtaken by revision 3",
            status(2, "failed", "it was removed before the rollout ended", Reason.OVERTAKEN),
            "a change of shop_web",
            NO_STACK,
            "removed",
            status(2, "progressing", "no suitable node"),
            "no suitable node")
        .forEach((status, said) -> {
          user.answer("status", status);

          assertThat(user.type("deploy --timeout 20ms --rollback-on-failure")).isEqualTo(4);
          assertThat(user.err).contains(said);
          assertThat(user.sent("rollback/plan")).isEmpty();
          assertThat(user.type("deploy --detach")).isZero();
        });
  }

  @ParameterizedTest
  @CsvSource({"failed, 1", "converged, 0"})
  void a_repeated_job_rolls_back_only_what_has_never_converged(String state, int rollbacks) {
    user.answer("deploy", json(200, "{'Revision':2}"));
    user.answer("status", status(2, "progressing"), status(2, "failed"), status(3, "converged"));
    user.answer(
        "revisions",
        json(200, "[{'Origin':'deploy','Dialect':'compose','State':'" + state + "'}]"));
    user.answer("rollback/plan", backTo(1));
    user.answer("rollback", stored(3));

    assertThat(user.type("deploy --rollback-on-failure")).isEqualTo(3);
    assertThat(user.sent("rollback")).hasSize(rollbacks);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1 of 1 task keeps failing (3 times): it exited with 0 | restart: on-failure
          waits for shop_db: 0 of 1 tasks run | depends_on: {db: {condition: service_started, required: false}}
          the health check failed: it exited with 1 | raise its start_period
          the health check failed: it exited with 1 | no such table
          """)
  void a_failure_shows_the_line_that_helps(String text, String line) {
    user.answer("status", status(2, "failed", text));
    user.answer("/tasks/t1", json(200, "{'Status':{'Err':'failed; last output: no such table'}}"));

    assertThat(user.type("deploy -q")).isEqualTo(3);
    assertThat(user.out + user.err).contains(line);
  }

  @Test
  void a_long_wait_for_a_task_names_the_command_for_its_output() {
    user.answer("status", status(2, "progressing", "starting','Wanted':2,'Id':'s1"));

    assertThat(user.type("deploy --timeout 1s")).isEqualTo(4);
    assertThat(user.err).contains("waggle stack logs --stack shop --tail 20 web");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          failed | reworded | ['overtaken'] | 4 | a change of shop_web
          failed | killed before the rollout ended | [] | 3 | shop_web has failed
          progressing | reworded | ['new_one','runs_again'] | 0 | has converged
          failed | reworded | ['exited'] | 3 | restart: on-failure
          failed | reworded | ['unhealthy'] | 3 | raise its start_period
          failed | reworded | ['waiting'],'Awaited':'shop_db' | 3 | web waits until db is ready
          """)
  void the_reasons_decide_and_not_the_text(
      String state, String text, String reasons, int exit, String line) {
    user.answer("status", status(2, state, text + "','Reasons':" + reasons + ",'Id':'s1"));

    assertThat(user.type("deploy --timeout 5s")).isEqualTo(exit);
    assertThat(user.out + user.err).contains(line);
  }
}
