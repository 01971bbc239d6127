package dev.waggle.cli.stack;

import static dev.waggle.cli.stack.Session.error;
import static dev.waggle.cli.stack.Session.json;
import static dev.waggle.cli.stack.Session.plan;
import static dev.waggle.cli.stack.Session.status;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.cli.Waggle;
import dev.waggle.model.stack.DeployRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StackCommandTest {
  private final Session user;

  StackCommandTest(@TempDir Path home) throws IOException {
    user = new Session(home);
  }

  @Test
  void the_plan_has_objects_then_fields_then_tasks() {
    user.answer(
        "plan",
        json(
            200,
            """
            {'Stack':{'Stack':'shop','Revision':4,'Dialect':'compose','Check':'c','Unchanged':2,'Changes':[
              {'Type':'secret','Name':'shop_key','Action':'create'},
              {'Type':'service','Name':'shop_web','Action':'update','Fields':[
                {'Name':'Image','Action':'update','From':'a:1','To':'a:2'},
                {'Name':'Env.A\\u001b[2J\\nB','Action':'remove'}]}]},
             'Forecast':{'Summary':['It takes 4 s.'],'Services':[{'Name':'shop_web','Start':3,'Stop':2}],
              'Waiting':[{'Service':'shop_web','Count':1,'Why':'no memory'}]}}
            """));

    assertThat(user.type("plan")).isZero();
    assertThat(user.out)
        .isEqualTo(
            """
            Plan for shop, revision 4:
              + secret shop_key
              ~ service shop_web
                  ~ Image: a:1 -> a:2
                  - Env.A [2J B

            Tasks:
              shop_web: 2 to restart, 1 to start

            Would wait:
              1 task of shop_web: no memory

            1 to create, 1 to update, 2 services unchanged.
            It takes 4 s.
            Check: c
            """);
    assertThat(user.type("plan --exit-code")).isEqualTo(5);
    assertThat(user.deploys()).isEmpty();
    user.answer("plan", plan("c", ""));
    assertThat(user.type("plan --exit-code")).isZero();
  }

  @Test
  void a_plan_with_a_retry_does_not_say_that_nothing_changes() {
    user.answer(
        "plan",
        json(
            200,
            """
            {'Stack':{'Dialect':'compose','Changes':[{'Type':'service','Name':'web','Action':'retry'}]},
             'Forecast':{'Empty':true,'Summary':['Nothing changes.']}}
            """));

    assertThat(user.type("plan")).isZero();
    assertThat(user.out).contains("1 to retry").doesNotContain("Nothing changes");
  }

  @Test
  void only_what_the_stacks_dialect_touches_is_sent_and_links_out_are_listed() throws IOException {
    user.file("compose.yaml", "services: {web: {image: 'a:$TAG', env_file: link}}");
    user.file(".env", "A=b");
    user.file("../private", "B=c");
    Path link = Files.createSymbolicLink(user.project.resolve("link"), Path.of("../private"));
    user.environment.putAll(Map.of("TAG", "1", "TOKEN", "t"));
    user.answer("status", status(2, "converged"));

    assertThat(user.type("deploy")).isZero();
    assertThat(user.deploys().getFirst().files()).containsOnlyKeys("compose.yaml", "link");
    assertThat(user.deploys().getFirst().variables()).containsOnlyKeys("TAG");
    String said = "waggle: sending from outside the project: " + link.toRealPath();
    assertThat(user.err.lines()).containsOnlyOnce(said);
    user.answer("plan", error(400, "no"));
    assertThat(user.type("deploy --quiet")).isEqualTo(1);
    assertThat(user.err).startsWith(said);
  }

  @Test
  void a_bind_that_links_out_of_the_project_is_never_a_config() throws IOException {
    user.file("../private", "B=c");
    Files.createSymbolicLink(user.project.resolve("up"), Path.of(".."));
    user.file("compose.yaml", "services: {web: {image: a, volumes: [./up/private:/a]}}");
    assertThat(user.type("deploy")).isZero();
    assertThat(user.deploys().getFirst().files()).containsOnlyKeys("compose.yaml");

    user.file("compose.override.yaml", "secrets: {s: {file: up/private}}");
    assertThat(user.type("deploy")).isEqualTo(1);
    assertThat(user.err).contains("volumes[0]: links out of the project");
    assertThat(user.sent("plan")).isEmpty();
  }

  @Test
  void config_prints_no_mounted_file() throws IOException {
    user.file(
        "compose.yaml",
        "services: {web: {image: a, volumes: [./key:/a]}}\nconfigs: {c: {content: abc}}");
    user.file("key", "hunter2");
    assertThat(user.type("config --format json")).isZero();
    assertThat(user.out).contains("shop_key-", "YWJj").containsOnlyOnce("\"Data\"");
  }

  @Test
  void dockers_options_work_and_the_first_file_sets_the_project() throws IOException {
    user.file("../base.yml", "services: {db: {image: db}}");
    user.input = "services: {db: {image: other}}";

    assertThat(
            user.type(
                "deploy --compose-file=../base.yml,compose.yaml -c - shop --prune --detach=false --resolve-image never"))
        .isZero();
    DeployRequest sent = user.deploys().getFirst();
    assertThat(sent.compose()).containsExactly("base.yml", "shop/compose.yaml", "<stdin>");
    assertThat(sent.prune()).isTrue();
    assertThat(sent.resolveImage()).contains(DeployRequest.ResolveImage.NEVER);
    assertThat(user.out + user.err).contains("has converged").doesNotContain("outside");
  }

  @Test
  void config_needs_no_swarm_and_has_no_secret_also_when_it_refuses() throws IOException {
    user.file(
        "compose.yaml",
        "services: {web: {image: a, build: ., secrets: [s]}}\nsecrets: {s: {file: s}}");
    user.file("s", "hunter2");

    assertThat(user.type("config")).isZero();
    assertThat(user.out).contains("web:").doesNotContain("hunter2");
    assertThat(user.type("config --strict --format json")).isEqualTo(1);
    assertThat(user.out).contains("shop_s", "\"error\"").doesNotContain("\"Data\"");
    assertThat(user.err).startsWith("error: compose.yaml:1: services.web.build: ");
    assertThat(user.sent("status")).isEmpty();
  }

  @Test
  void a_real_process_reads_pipes_and_prints_accents() throws Exception {
    String script =
        "exec \"$@\" -- stack config -c - --env-file <(printf 'A=caf\\303\\251') <<<'services: {a: {image: a, user: $A}}'";
    Process process =
        new ProcessBuilder(
                "bash",
                "-c",
                script,
                "-",
                System.getProperty("java.home") + "/bin/java",
                "-cp",
                System.getProperty("java.class.path"),
                Waggle.class.getName())
            .redirectErrorStream(true)
            .start();

    assertThat(new String(process.getInputStream().readAllBytes(), UTF_8)).contains("café");
    assertThat(process.waitFor()).isZero();
  }

  @Test
  void the_example_has_no_warning() throws IOException {
    user.input = Files.readString(Path.of("../../docs/example/compose.yaml"));

    assertThat(user.type("config --strict -c -")).isZero();
  }

  @Test
  void the_managers_notes_are_printed() {
    user.answer(
        "plan",
        json(
            400, "{'message':'m','Notes':[{'Level':'error','File':'f','Line':3,'Text':'a\\rb'}]}"));

    assertThat(user.type("deploy")).isEqualTo(1);
    assertThat(user.err).isEqualTo("error: f:3: a b\nwaggle: refused because of 1 error\n");
  }

  @ParameterizedTest
  @CsvSource({
    "404, page not found, Waggle, 0.6.0, upgrade all managers",
    "404, page not found, Docker Engine, 28.5.0, is not Waggle",
    "503, not a swarm manager, Waggle, 0.7.0, not a swarm manager",
    "404, stack shop not found, Waggle, 0.5.0, runs a Waggle before 0.6: install 0.7 there"
  })
  void another_server_gets_no_files(
      int status, String message, String product, String version, String advice) {
    user.answer("status", error(status, message));
    user.answer(
        "/version",
        json(
            200,
            "{'Platform':{'Name':'%1$s'},'Components':[{'Name':'%1$s','Version':'%2$s'}]}"
                .formatted(product, version)));

    assertThat(user.type("deploy --dialect compose")).isEqualTo(1);
    assertThat(user.err.lines()).singleElement().asString().contains(advice);
    assertThat(user.sent("plan")).isEmpty();
  }

  @Test
  void history_says_what_a_revision_changed_and_that_only_its_site_failed() {
    user.answer(
        "revisions",
        json(
            200,
            """
            [{'Number':3,'CreatedAt':'2026-01-02T03:04:05Z','By':'anna','Origin':'deploy',
              'Message':'','Dialect':'compose','State':'failed'}]
            """));
    user.answer("status", json(200, "{'Stack':'shop','Dialect':'compose','State':'converged'}"));
    user.answer(
        "changes/details",
        json(
            200,
            """
            [{'Number':3,'Since':1,'Changes':[{'Type':'service','Name':'shop_web','Action':'update',
              'Fields':[{'Name':'Labels.a','Action':'remove'}]}]}]
            """));

    assertThat(user.type("history shop --changes")).isZero();
    assertThat(user.out)
        .endsWith(
            """
            site failed  anna  deploy
              since revision 1:
              ~ service shop_web
                  - Labels.a
            """);
  }

  @Test
  void history_and_export_cannot_control_the_terminal() {
    user.answer(
        "revisions",
        json(
            200,
            """
            [{'Number':3,'CreatedAt':'2026-01-02T03:04:05.6Z','By':'anna','Origin':'rollback','Target':1,
              'Message':'a\\u001bb','Dialect':'compose','State':'converged'}]
            """));
    user.answer("export", json(200, "a: '\033'\n"));

    assertThat(user.type("history shop")).isZero();
    assertThat(user.out)
        .endsWith("3         2026-01-02T03:04:05Z  converged    anna  rollback to 1: a b\n");
    assertThat(user.type("export shop")).isZero();
    assertThat(user.out).isEqualTo("a: \"\\u001b\"\n");
  }

  @ParameterizedTest
  @CsvSource({"history, revisions", "export, export", "rollback, rollback/plan"})
  void a_verb_finds_the_stack_of_the_project(String verb, String route) {
    user.type(verb);
    assertThat(user.sent(route)).hasSize(1);
  }

  @Test
  void a_lone_number_is_a_revision_unless_a_stack_has_that_name() {
    user.answer("/waggle/v1/stacks/3/status", Session.NO_STACK);
    user.type("rollback 3");
    assertThat(user.sent("rollback/plan")).singleElement().asString().contains("\"Revision\":3");

    user.answer("/waggle/v1/stacks/3/status", Session.status(1, "converged"));
    user.type("rollback 3");
    assertThat(user.sent("/waggle/v1/stacks/3/rollback/plan")).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({
    "true, false, '', true",
    "false, false, '', false",
    "true, true, '', false",
    "true, false, web, false"
  })
  void a_service_of_a_deployed_project_is_no_name_for_a_new_stack(
      boolean hasShop, boolean hasWeb, String variable, boolean refused) {
    String deployed = Session.status(1, "converged");
    user.answer("status", hasShop ? deployed : Session.NO_STACK);
    user.answer("/waggle/v1/stacks/web/status", hasWeb ? deployed : Session.NO_STACK);
    user.answer("/waggle/v1/stacks/web/defaults", json(200, "{'Rules':2}"));
    if (!variable.isEmpty()) {
      user.environment.put("COMPOSE_PROJECT_NAME", variable);
    }

    user.type("deploy web");

    assertThat(user.err.contains("set COMPOSE_PROJECT_NAME=web")).isEqualTo(refused);
    assertThat(user.sent("/waggle/v1/stacks/web/plan")).hasSize(refused ? 0 : 1);
  }

  @ParameterizedTest
  @CsvSource({
    "up -d, waggle stack deploy",
    "rm, needs the name: waggle stack rm shop",
    "rm -v, removes the whole stack",
    "exec web, needs a command",
    "run -p 80 web, takes no requests",
    "run --entrypoint a|b web, shell operator",
    "logs --since monday, like 10m",
    "apply, waggle help stack",
    "deploy --remove-orphans, --prune",
    "deploy --timeout 5, like 90s",
    "deploy -c, needs a value",
    "deploy -c - -c -, only one file",
    "deploy stack.yml, follows -c",
    "deploy a b, unexpected",
    "deploy --dialect x, compose|docker",
    "deploy -d --rollback-on-failure, leave out --detach",
    "history ../x, needs a name",
    "rollback shop last, needs a revision"
  })
  void wrong_usage_says_what_to_do(String line, String advice) {
    assertThat(user.type(line)).isEqualTo(2);
    assertThat(user.err.lines()).singleElement().asString().contains(advice);
  }
}
