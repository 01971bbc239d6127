package dev.waggle.cli.stack;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.protocol.Paths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Builds with a script in place of docker, which logs its arguments and variables. */
class StackBuildTest {
  private static final String STORED = "waggle.invalid/shop_web:" + "a".repeat(32);
  private static final String BOTH = "services: {web: {build: ., image: app}}";

  @TempDir Path home;
  private Session user;

  @BeforeEach
  void project() throws IOException {
    user = new Session(home);
    user.file("compose.yaml", "services: {web: {build: .}}");
    user.file("Dockerfile", "FROM scratch");
    Files.writeString(home.resolve("calls"), "");
    Path docker =
        Files.writeString(
            home.resolve("docker"),
            "#!/bin/sh\necho \"$*\" >>$HOME/calls; export -p >$HOME/env; echo Step 1; exit ${FAIL:-0}");
    assertThat(docker.toFile().setExecutable(true)).isTrue();
    user.answer("/services", Session.json(200, "[]"));
    storeAnswers("{'aux':{'Name':'" + STORED + "','Size':1}}");
  }

  private void storeAnswers(String last) {
    user.answer(
        Paths.IMAGES,
        Session.error(404, "No such image"),
        Session.json(200, "{'status':'Reading','progressDetail':{}}\n" + last + "\n"));
  }

  private List<String> builds() throws IOException {
    return Files.readAllLines(home.resolve("calls"));
  }

  @Test
  void identical_builds_run_once_and_the_request_names_their_image() throws IOException {
    user.file(
        "compose.yaml",
        "services: {web: {build: .}, jobs: {build: {context: ./, dockerfile: Dockerfile}}}");
    assertThat(user.type("deploy")).as(user.err).isZero();
    assertThat(builds()).singleElement().asString().endsWith(" " + user.project);
    assertThat(user.deploys().getFirst().images())
        .contains(Map.of("shop_web", STORED, "shop_jobs", STORED));
  }

  @Test
  void a_run_builds_only_what_its_image_needs() throws IOException {
    user.file(
        "compose.yaml",
        """
        services:
          base: {build: {target: base}}
          web: {build: {target: web, additional_contexts: {b: "service:base"}}, image: app}
          jobs: {image: app}
          other: {build: {target: other}}
        """);
    user.answer("status", Session.status(1, "converged"));
    String stored = Session.json(200, "{'aux':{'Name':'" + STORED + "','Size':1}}\n");
    user.answer(Paths.IMAGES, Session.error(404, "No such image"), stored);

    user.type("run --build jobs");

    assertThat(builds()).hasSize(2).noneMatch(line -> line.contains("other"));
    assertThat(user.sent("run").getFirst()).contains("\"shop_web\":\"" + STORED, "\"shop_other\":");
    assertThat(user.sent("deploy")).isEmpty();
  }

  private static String revision(int number) {
    return Session.json(
        200,
        "[{'Number':%s,'CreatedAt':'2027-01-01T00:00:00Z','Message':'fix'}]".formatted(number));
  }

  @Test
  void a_deploy_that_was_overtaken_while_it_built_is_refused() {
    user.answer("revisions", revision(1), revision(2));
    assertThat(user.type("deploy")).as(user.err).isEqualTo(1);
    assertThat(user.err).contains("shop got revision 2 (fix) while", "deploy again");
    assertThat(user.deploys()).isEmpty();

    user.answer("revisions", revision(1), Session.NO_STACK);
    assertThat(user.type("deploy")).isEqualTo(1);
    assertThat(user.err).contains("shop was removed while");

    user.answer("revisions", revision(1), revision(1), revision(2));
    user.answer("deploy", Session.error(409, "changed since the plan"), Session.stored(3));
    assertThat(user.type("deploy")).isEqualTo(1);
    assertThat(user.deploys()).hasSize(1);
  }

  @Test
  void an_overtaken_deploy_goes_on_if_it_is_approved_or_undoes_nothing() {
    user.answer("revisions", revision(1), revision(2));
    assertThat(user.type("deploy --check c1")).as(user.err).isZero();

    user.onTerminal = true;
    user.input = "y\n";
    assertThat(user.type("deploy")).as(user.err).isZero();
    assertThat(user.err).contains("this plan would undo that");

    user.onTerminal = false;
    user.answer("plan", Session.plan("c1", ""));
    assertThat(user.type("deploy")).as(user.err).isZero();
  }

  @Test
  void each_build_has_its_own_tag_and_prints_to_standard_error() throws IOException {
    user.type("plan");
    user.type("plan --format json");
    assertThat(builds()).hasSize(2).doesNotHaveDuplicates();
    assertThat(user.out).startsWith("{").doesNotContain("Step");
    assertThat(user.err).contains("Building shop_web", "Step 1", "Stored " + STORED);
  }

  @Test
  void only_the_legacy_builder_gets_a_note_about_what_it_leaves() throws IOException {
    user.type("plan");
    assertThat(user.err).contains("install buildx", "docker image prune");

    Files.writeString(home.resolve("docker"), "#!/bin/sh\n");
    user.type("plan");
    assertThat(user.err).contains("Stored").doesNotContain("buildx");
  }

  @Test
  void secrets_and_arguments_reach_neither_command_line_nor_request() throws IOException {
    user.file(
        "compose.yaml",
        """
        services: {web: {build: {args: [TOKEN, DOTENV, UNSET, DOCKER_HOST=x], secrets: [a, b]}}}
        secrets: {a: {file: key}, b: {environment: B}}
        """);
    user.file("key", "hunter0");
    user.file(".env", "DOTENV=hunter1\nTOKEN=overridden");
    user.environment.putAll(Map.of("TOKEN", "hunter2", "B", "hunter3"));
    assertThat(user.type("deploy")).as(user.err).isZero();
    assertThat(builds().getFirst())
        .contains("=TOKEN ", "=DOTENV ", "=DOCKER_HOST=x ", "/key")
        .doesNotContain("hunter", "UNSET");
    assertThat(home.resolve("env"))
        .content()
        .contains("hunter1", "hunter2", "waggle.sock")
        .containsPattern("WAGGLE_SECRET.*hunter3");
    assertThat(user.deploys().getFirst().variables()).isEmpty();
    assertThat(user.deploys().getFirst().files()).doesNotContainKey("key");
  }

  @ParameterizedTest
  @CsvSource({
    "app,deploy,0,false",
    "app,deploy --build,1,true",
    "stored,deploy,1,true",
    "stored,deploy --no-build,0,false",
    "stored,deploy --from-registry,0,true"
  })
  void beside_an_image_it_builds_once_asked_to(String runs, String line, int count, boolean sent)
      throws IOException {
    user.file("compose.yaml", BOTH);
    user.answer(
        "/services",
        Session.json(
            200,
            "[{'Spec':{'Name':'shop_web','TaskTemplate':{'ContainerSpec':{'Image':'%s'}}}}]"
                .formatted(runs.replace("stored", STORED))));
    assertThat(user.type(line)).as(user.err).isZero();
    assertThat(builds()).hasSize(count);
    assertThat(user.sent("deploy").getFirst().contains("\"Images\"")).isEqualTo(sent);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{build: gone}|its context",
        "{build: ..}|its Dockerfile",
        "{build: {dockerfile: gone}}|its Dockerfile",
        "{imago: a}|unknown key",
        "{image: a, uts: host}|no effect"
      })
  void all_services_are_checked_before_the_first_build(String other, String cause)
      throws IOException {
    user.file("compose.yaml", "services: {web: {build: .}, other: " + other + "}");
    assertRefused(cause);
    assertThat(builds()).isEmpty();
  }

  @Test
  void a_refusal_comes_before_the_build() throws IOException {
    user.answer(Paths.IMAGES, Session.error(403, "this needs an administrator"));
    assertRefused("this needs an administrator");
    assertThat(builds()).isEmpty();
  }

  @Test
  void a_failed_build_or_transfer_deploys_nothing() {
    storeAnswers("{'error':'the disk is full'}");
    assertRefused("the disk is full");
    storeAnswers("");
    assertRefused("stopped before it stored");
    user.environment.put("FAIL", "7");
    assertRefused("the build of shop_web has failed");
  }

  @Test
  void the_manager_says_why_it_has_ended_a_build() {
    user.answer(
        Paths.IMAGES,
        Session.error(404, "No such image"),
        Session.error(507, "the build was ended"));
    user.environment.put("FAIL", "1");
    assertRefused("the build was ended");
  }

  @Test
  void old_tags_go_but_not_those_of_other_deploys() {
    String temporary = "waggle-build.invalid/shop_web:";
    String older = "waggle.invalid/shop_web:" + "c".repeat(32);
    List<String> tags =
        List.of(
            temporary + "1-a",
            STORED,
            STORED.replace("web", "db"),
            older,
            older.replace('c', 'd'),
            temporary + Instant.now().getEpochSecond() + "-a");
    user.answer(
        "/images/json",
        Session.json(
            200,
            tags.stream()
                .map(tag -> "{'Created':%s,'RepoTags':['%s']}".formatted(tags.indexOf(tag), tag))
                .toList()
                .toString()));
    user.type("deploy");
    assertThat(tags)
        .filteredOn(tag -> !user.sent("/images/" + tag).isEmpty())
        .containsExactly(temporary + "1-a", older);
  }

  @Test
  void credentials_with_a_tools_prefix_stay_off_the_command_line() throws IOException {
    user.file(
        "compose.yaml",
        "services: {web: {build: {args: [GIT_PAT=pw!, GIT_CREDENTIALS=pw!, SSH_KEY_B64=pw!, DOCKER_PASS=pw!, GOPROXY=pw!, SSH_ASKPASS=x, https_proxy=x]}}}");
    user.type("plan");
    assertThat(builds().getFirst())
        .doesNotContain("pw!")
        .contains("SSH_ASKPASS=x", "https_proxy=x");
  }

  @ParameterizedTest
  @CsvSource({
    "FROM acme:latest,,1",
    "from --platform=a acme as b,,1",
    "COPY --from=acme a b,,1",
    "FROM acme,acme=service:base,0",
    "FROM a AS acme;FROM acme,,0",
    "# FROM acme,,0",
    "FROM app,,0"
  })
  void a_build_on_another_services_image_needs_a_context(String lines, String context, int exit)
      throws IOException {
    user.file(
        "compose.yaml",
        "services: {base: {build: ., image: acme}, web: {image: app, build: {dockerfile: web, additional_contexts: [%s]}}}"
            .formatted(context == null ? "" : context));
    user.file("web", lines.replace(';', '\n'));
    assertThat(user.type("plan --build")).as(user.err).isEqualTo(exit);
    assertThat(user.err.contains("additional_contexts"))
        .isEqualTo(builds().isEmpty())
        .isEqualTo(exit == 1);
  }

  @Test
  void a_stored_name_is_not_deployed_in_place_of_the_build_that_was_asked_for() throws IOException {
    user.file("compose.yaml", BOTH.replace("app", STORED));
    assertThat(user.type("deploy --build")).isEqualTo(1);
    assertThat(user.err).contains("remove image");
  }

  @ParameterizedTest
  @CsvSource({
    "a/app:1,a/app:1,db,deploy,1",
    "app,'b:1, app:latest and c:1',db,plan,1",
    "app,my-app:latest,db,deploy,0",
    "app,app:latest,web,deploy,0",
    "app,app:latest,jobs,deploy,0",
    "a.example/app:1,a.example/app:1,db,deploy,0",
    "docker.io/a/app:1,a/app:1,db,deploy,0",
    "app,app:latest,db,deploy --no-build,0",
    "app,app:latest,db,deploy --from-registry,0"
  })
  void a_refused_image_is_built_if_it_has_no_host_and_its_services_are_new(
      String image, String refused, String existing, String line, int count) throws IOException {
    user.file(
        "compose.yaml",
        "services: {web: {build: ., image: '%s'}, jobs: {image: '%s'}}".formatted(image, image));
    user.answer("/services", Session.json(200, "[{'Spec':{'Name':'shop_" + existing + "'}}]"));
    user.answer(
        "plan",
        Session.error(400, "the registry refused " + refused + ": denied"),
        Session.plan("c1", Session.WEB));
    user.type(line);
    assertThat(builds()).as(user.err).hasSize(count);
    assertThat(user.err.contains("so it is built")).isEqualTo(count == 1);
  }

  private void assertRefused(String cause) {
    assertThat(user.type("deploy --strict")).isEqualTo(1);
    assertThat(user.err).contains(cause);
    assertThat(user.sent("plan")).isEmpty();
  }
}
