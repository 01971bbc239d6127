package dev.waggle.cli.stack;

import static dev.waggle.cli.stack.Session.json;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DailyCommandsTest {
  private static final String WEB = "w".repeat(25);
  private static final String DB = "d".repeat(25);
  private static final String TASK = "t".repeat(25);
  private static final String RUN = "/waggle/v1/runs/JOB/";
  private static final String COMPLETE = task("complete", "");

  @TempDir Path home;
  private Session user;

  @BeforeEach
  void deployed() throws IOException {
    user = new Session(home);
    String service =
        "{'ID':'%s','Spec':{'Name':'shop_%s','Labels':{'com.docker.stack.namespace':'shop'},"
            + "'TaskTemplate':{'ContainerSpec':{'Image':'nginx'}}}}";
    user.answer("status", Session.status(1, "converged"));
    user.answer(
        "/services",
        json(200, List.of(service.formatted(WEB, "web"), service.formatted(DB, "db")).toString()));
    user.answer("/tasks", task("running", ""));
    for (String route : List.of(RUN + "create", RUN + "start/" + TASK, "/services/JOB")) {
      user.answer(route, json(200, "{}"));
    }
    user.answer(
        "/containers/JOB/attach",
        "HTTP/1.1 101 UPGRADED\r\n\r\n" + frame(1, "a\0\r\n") + frame(2, "b"));
    Files.writeString(
            home.resolve("docker"), "#!/bin/sh\necho \"$DOCKER_HOST $*\" >\"$0.words\"; exit 7")
        .toFile()
        .setExecutable(true);
  }

  private static String task(String state, String error) {
    return json(
        200,
        "[{'ID':'%s','Slot':2,'DesiredState':'running','Status':{'State':'%s'%s}}]"
            .formatted(TASK, state, error.isEmpty() ? "" : ",'Err':'" + error + "'"));
  }

  private static String frame(int stream, String text) {
    return (char) stream + "\0".repeat(6) + (char) text.length() + text;
  }

  private static String log(int... times) {
    return "HTTP/1.1 200 OK\r\n\r\n"
        + IntStream.of(times)
            .mapToObj(time ->
                frame(1, time + " a=b,com.docker.swarm.task.id=" + TASK + " line " + time + "\n"))
            .collect(Collectors.joining());
  }

  private static String container(String status, int code) {
    return json(200, "{'State':{'Status':'%s','ExitCode':%d}}".formatted(status, code));
  }

  private int runUntil(String lastTask, String... inspects) {
    user.answer("/tasks", task("ready", ""), task("running", ""), lastTask);
    // The manager lags, so it knows the container only at the second request.
    Stream<String> before =
        Stream.of(Session.error(404, "No such container"), container("created", 0));
    user.answer(
        "/containers/JOB/json", Stream.concat(before, Stream.of(inspects)).toArray(String[]::new));
    return user.type("run --rm -i=false -e HOME -e UNSET web ls --rm=x -h");
  }

  @Test
  void exec_leaves_all_words_after_the_service_to_the_command() {
    assertThat(user.type("exec -it -u anna db psql -h db -u x --help")).as(user.err).isEqualTo(7);
    assertThat(home.resolve("docker.words"))
        .content()
        .startsWith("unix://" + home)
        .contains(
            "--interactive=true --tty=false",
            "--user=anna shop_db.2." + TASK + " psql -h db -u x --help");
  }

  @ParameterizedTest
  @CsvSource({"-- db ls -- a", "db -- ls -- a", "db ls -- a"})
  void two_dashes_end_the_options(String words) {
    assertThat(user.type("exec " + words)).as(user.err).isEqualTo(7);
    assertThat(home.resolve("docker.words")).content().endsWith(TASK + " ls -- a\n");
  }

  @ParameterizedTest
  @CsvSource({"exec --index 1 web sh, web.1 is not running", "logs wbe, 'one of db, web'"})
  void what_is_missing_is_named(String line, String said) {
    assertThat(user.type(line)).isEqualTo(1);
    assertThat(user.err).contains(said);
  }

  @Test
  void docker_stack_runs_only_against_waggle() {
    assertThat(user.type("rm shop")).isEqualTo(1);
    user.answer("/waggle/v1/settings", json(200, "{}"));
    assertThat(user.type("ps -q -f name=a")).isEqualTo(7);
    assertThat(home.resolve("docker.words"))
        .content()
        .contains("stack ps", "--quiet=true", "--filter=name=a")
        .endsWith(" shop\n");
  }

  @Test
  void ps_lists_old_tasks_only_if_asked_or_if_there_are_no_others() {
    Path words = home.resolve("docker.words");
    user.answer("/waggle/v1/settings", json(200, "{}"));
    user.type("ps");
    assertThat(words)
        .content()
        .contains("state=ready", "state=running", "state=complete", "--no-trunc --format=table");

    user.type("ps -q -f desired-state=shutdown");
    assertThat(words).content().doesNotContain("running", "--format");

    user.answer("/tasks", json(200, "[{'ID':'%s','DesiredState':'shutdown'}]".formatted(TASK)));
    user.type("ps --format json");
    assertThat(words).content().endsWith("stack ps --format=json shop\n");
  }

  @Test
  void ps_takes_a_service_and_tells_of_its_crash_loop() {
    user.answer("/waggle/v1/settings", json(200, "{}"));
    user.answer("/waggle/v1/stacks/web/status", Session.NO_STACK);
    user.answer(
        "/services/shop_web", json(200, "{'ID':'%s','Spec':{'Name':'shop_web'}}".formatted(WEB)));
    user.answer("status", Session.status(1, "progressing", "keeps failing: exit 3"));

    user.type("ps web");
    assertThat(home.resolve("docker.words"))
        .content()
        .contains("=service=shop_web ")
        .endsWith(" shop\n");
    assertThat(user.err).contains("shop_web: keeps failing: exit 3");
    user.answer(
        "/waggle/v1/services/shop_web/explain",
        json(200, "{'Why':'paused, and fails 6 times','Failing':{'Failures':6}}"));
    user.type("ps");
    assertThat(user.err).contains("shop_web: paused, and fails 6 times");
    user.type("ps -q");
    assertThat(user.err).isEmpty();
  }

  @Test
  void logs_of_all_services_come_in_the_order_of_time() {
    user.answer("/services/" + WEB + "/logs", log(1, 3));
    user.answer("/services/" + DB + "/logs", log(2));
    String[] lines = {"web.2 | line 1", "db.2  | line 2", "web.2 | line 3"};
    assertThat(user.type("logs")).as(user.err).isZero();
    assertThat(user.out.lines()).containsExactly(lines);
    assertThat(user.type("logs -f")).isZero();
    assertThat(user.out.lines()).containsExactlyInAnyOrder(lines);
  }

  @Test
  void logs_mark_the_lines_of_a_task_that_has_ended() {
    user.answer("/tasks", task("failed", "exit 1"));
    user.answer("/services/" + WEB + "/logs", log(1));
    user.type("logs --index 2 web");
    assertThat(user.out.lines()).containsExactly("web.2 (ended) | line 1");
  }

  @Test
  void logs_mark_the_ended_task_of_a_global_service_too() {
    String global =
        "[{'ID':'%s','Spec':{'Name':'shop_web','Labels':{'com.docker.stack.namespace':'shop'},'Mode':{'Global':{}}}}]";
    user.answer("/services", json(200, global.formatted(WEB)));
    user.answer("/tasks", task("failed", "exit 1"));
    user.answer("/services/" + WEB + "/logs", log(1));
    user.type("logs web");
    assertThat(user.out.lines()).containsExactly("web.%.4s (ended) | line 1".formatted(TASK));
  }

  @ParameterizedTest
  @CsvSource({"run_failed, true", "other, false"})
  void ps_tells_of_a_cron_job_whose_last_run_has_failed(String reason, boolean isTold) {
    user.answer("/waggle/v1/settings", json(200, "{}"));
    user.answer("/tasks", task("failed", "exit 3"));
    user.answer(
        "status",
        json(
            200,
            "{'Stack':'shop','Dialect':'docker','State':'converged','Services':[{'Name':'shop_web','State':'converged','Text':'why','Reasons':['%s']}]}"
                .formatted(reason)));
    user.type("ps");
    assertThat(user.err.contains("shop_web: why. See waggle explain shop_web"))
        .as(user.err)
        .isEqualTo(isTold);
  }

  @Test
  void run_attaches_before_the_start_and_removes_its_job() {
    assertThat(runUntil(COMPLETE, container("exited", 9))).as(user.err).isEqualTo(9);
    assertThat(List.of(user.out, user.err)).containsExactly("a\0\r\n", "b");
    assertThat(user.requests)
        .containsSubsequence(
            "GET /containers/JOB/json",
            "GET /containers/JOB/json",
            "POST /containers/JOB/attach",
            "POST " + RUN + "start/" + TASK,
            "DELETE /services/JOB");
    assertThat(user.sent(RUN + "create").getFirst())
        .contains("HOME=" + home, "--rm=x")
        .doesNotContain("UNSET");
  }

  @ParameterizedTest
  @CsvSource({
    "app:2, app:1@sha256:HEX, true",
    "app:1, app:1@sha256:HEX, false",
    "docker.io/library/app, app:latest, false",
    "app:${UNSET}, app:1, false"
  })
  void a_plain_run_says_if_the_file_has_another_image(String written, String runs, boolean said)
      throws IOException {
    user.file("compose.yaml", "services: {web: {image: '%s'}}".formatted(written));
    user.answer(
        "/services",
        json(
            200,
            "[{'ID':'%s','Spec':{'Name':'shop_web','TaskTemplate':{'ContainerSpec':{'Image':'%s'}}}}]"
                .formatted(WEB, runs.replace("HEX", "a".repeat(64)))));

    assertThat(runUntil(COMPLETE, container("exited", 0))).as(user.err).isZero();

    assertThat(user.err.contains("--build takes the file's")).as(user.err).isEqualTo(said);
  }

  @Test
  void a_tool_enables_its_own_profile_and_needs_a_leader_that_knows_the_route() throws IOException {
    String file =
        "services: {web: {image: a}, tool: {image: a, profiles: [t]}, x: {env_file: gone, profiles: [x]}}";
    user.input = file;
    assertThat(user.type("run -c - -d --stack shop tool")).as(user.err).isEqualTo(1);
    assertThat(user.err).contains("older version");

    user.file("compose.yaml", file);
    user.environment.put("COMPOSE_PROFILES", "own");
    user.answer("run", json(200, "{'Notes':[{'Level':'warning','Text':'mind this'}]}"));
    user.answer("/tasks", task("ready", ""), task("running", ""));
    assertThat(user.type("run -d tool")).as(user.err).isZero();
    assertThat(user.err).contains("mind this");
    assertThat(user.sent("run").getFirst()).contains("shop_tool", "\"Profiles\":[\"own\",\"t\"]");

    assertThat(user.type("run tol")).isEqualTo(1);
    assertThat(user.err).contains("no service tol: use one of db, web");
  }

  @Test
  void a_lost_or_stopped_run_is_no_success() {
    for (String inspect :
        List.of(container("running", 0), Session.error(502, "cut"), Session.LOST)) {
      assertThat(runUntil(COMPLETE, inspect)).as(inspect).isEqualTo(125);
    }
    for (String task :
        List.of(
            task("shutdown", ""),
            COMPLETE.replace("running\"", "remove\" "),
            Session.error(404, "not found"))) {
      assertThat(runUntil(task, container("exited", 0))).as(task).isEqualTo(125);
    }
  }

  @Test
  void a_finished_run_keeps_its_status_if_an_inspect_fails() {
    assertThat(runUntil(COMPLETE, Session.error(503, "too many streams"))).isZero();
    assertThat(runUntil(COMPLETE, Session.LOST, container("exited", 9))).isEqualTo(9);
  }

  @Test
  void a_run_that_may_have_started_is_named_and_stays_if_detached() {
    user.answer("/tasks", task("ready", ""), Session.error(500, "trouble"));
    assertThat(user.type("run -d web x")).isEqualTo(125);
    assertThat(user.err).contains("shop_web-run-", "trouble", "before you repeat");
    assertThat(user.requests).doesNotContain("DELETE /services/JOB");
    user.answer("/services/JOB", Session.error(503, "no leader"));
    assertThat(user.type("run web x")).isEqualTo(125);
    assertThat(user.err).contains("docker service rm shop_web-run-");
  }

  @ParameterizedTest
  @CsvSource({"--env-file stagin.env", "-c stagin.yaml"})
  void a_missing_file_does_not_select_the_stack_of_the_directory(String option) {
    assertThat(user.type("exec " + option + " web sh")).isEqualTo(2);
    assertThat(user.err).contains("stagin.");
  }

  @Test
  void errors_that_cannot_change_the_name_are_ignored() throws IOException {
    user.file("compose.yaml", "services: {web: {image: '${TAG:?}', env_file: gone.env}}");
    assertThat(user.type("exec web sh")).as(user.err).isEqualTo(7);
    Files.delete(user.project.resolve("compose.yaml"));
    user.environment.put("COMPOSE_PROJECT_NAME", "shop");
    assertThat(user.type("exec web sh")).as(user.err).isEqualTo(7);
  }

  @Test
  void the_prefix_of_a_job_fits_the_column() {
    user.answer(
        "/services",
        json(
            200,
            "[{'ID':'%s','Spec':{'Name':'web'}},{'ID':'%s','Spec':{'Name':'db','Mode':{'ReplicatedJob':{}}}}]"
                .formatted(WEB, DB)));
    user.answer("/services/" + WEB + "/logs", log(1));
    user.answer("/services/" + DB + "/logs", log(2));
    user.type("logs");
    assertThat(user.out.lines()).containsExactly("web.2   | line 1", "db.tttt | line 2");
  }

  @ParameterizedTest
  @CsvSource({
    "pending, no suitable node, 125",
    "rejected, No such image, 125",
    "failed, exec: x not found, 127"
  })
  void a_run_that_cannot_start_says_why(String state, String why, int status) {
    user.answer("/tasks", task(state, why));
    assertThat(user.type("run web x")).isEqualTo(status);
    assertThat(user.err).contains("cannot run shop_web: " + why);
    assertThat(user.requests).endsWith("DELETE /services/JOB");
  }
}
