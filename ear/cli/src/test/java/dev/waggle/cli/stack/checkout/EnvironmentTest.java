package dev.waggle.cli.stack.checkout;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.cli.stack.Session;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.DeployRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EnvironmentTest {
  private static final String FILE =
      """
      services:
        web:
          image: nginx
          env_file: [.env, web.env]
          environment: {SITE: "${SITE}", DSN: "${DSN}"}
          secrets: [key]
          volumes: ["./.env:/app/.env:ro", "./key.txt:/key:ro", "./backup.env:/b:ro"]
        backup: {image: restic, profiles: [backup], secrets: [backup], deploy: {mode: replicated-job}}
      secrets: {key: {file: key.txt}, backup: {file: backup.env}}
      """;
  private static final String WITHOUT_MOUNT = FILE.replace(", \"./backup.env:/b:ro\"", "");

  private Session user;

  @BeforeEach
  void checkOut(@TempDir Path home) throws IOException {
    user = new Session(home);
    user.stack = "shop-staging";
    user.file("compose.yaml", WITHOUT_MOUNT);
    user.file(".env", "SITE=live\nPAY_KEY=live-key\nCOMPOSE_PROJECT_NAME=live\n");
    user.file(".env.staging", "SITE=test\n");
    for (String file : List.of("web.env", "key.txt", "backup.env")) {
      user.file(file, "A=live");
    }
    user.file("web.env.staging", "A=test");
    user.file("key.txt.staging", "test");
    stored("'Revision':0");
    user.answer("/waggle/v1/sites/check/shop-staging", Session.json(200, "{}"));
  }

  private void stored(String kept) {
    user.answer(
        "defaults", Session.json(200, "{'Dialect':'compose','Rules':2,'Kept':{" + kept + "}}"));
  }

  private DeployRequest deploy(String options) {
    assertThat(user.type("deploy -d --env staging" + options)).as(user.err).isZero();
    DeployRequest sent = user.deploys().getFirst();
    assertThat(sent.files().values())
        .noneMatch(file -> new String(file.bytes(), UTF_8).contains("live"));
    return sent;
  }

  private String refusal(String line) {
    assertThat(user.type(line)).as(user.err).isNotZero();
    assertThat(user.sent("plan")).isEmpty();
    return user.err;
  }

  @Test
  void its_own_files_are_sent_under_the_usual_names() throws IOException {
    user.file("compose.staging.yaml", "services: {web: {user: '7'}}");
    user.environment.put("COMPOSE_PROJECT_NAME", "shop");

    DeployRequest sent = deploy("");

    assertThat(sent.files())
        .containsOnlyKeys("compose.yaml", "compose.staging.yaml", ".env", "web.env", "key.txt");
    assertThat(sent.compose()).isEmpty();
    assertThat(sent.checkout().orElseThrow().environment()).isEqualTo("staging");
  }

  @Test
  void a_mount_never_has_a_file_of_production() throws IOException {
    user.file("compose.yaml", FILE);
    assertThat(refusal("deploy --env staging")).contains("backup.env.staging is missing");

    user.file("backup.env.staging", "test");
    assertThat(deploy("").files()).containsKey("backup.env");
  }

  @Test
  void a_mounted_directory_has_its_own_secret() throws IOException {
    user.file(
        "compose.yaml",
        "services: {web: {image: nginx, secrets: [k], volumes: ['./conf:/c:ro']}}\nsecrets: {k: {file: conf/k}}");
    Files.createDirectory(user.project.resolve("conf"));
    user.file("conf/k", "live");
    user.file("conf/k.staging", "test");
    Payload first = deploy("").directories().orElseThrow().get("conf").archive().orElseThrow();

    user.file("conf/k", "live-2");
    assertThat(deploy("").directories().orElseThrow().get("conf").archive()).contains(first);
  }

  @Test
  void what_it_lacks_is_refused_by_name() throws IOException {
    Files.delete(user.project.resolve("key.txt.staging"));
    user.file(".env.staging", "");
    user.answer(
        "/waggle/v1/stacks/shop/kept",
        Session.json(200, "{'Inputs':[{'Kind':'variable','Name':'DSN'}]}"));

    assertThat(refusal("deploy --env staging"))
        .contains("key.txt.staging is missing", "SITE needs a value", "DSN needs a value");
    assertThat(refusal("deploy --env staging shop-staging")).doesNotContain("live");

    Files.delete(user.project.resolve(".env.staging"));
    assertThat(refusal("deploy --env staging")).contains("the file .env.staging is missing");
  }

  @Test
  void an_ignored_file_of_the_environment_needs_a_choice() throws Exception {
    assertThat(new ProcessBuilder("git", "init", "-q", user.project.toString()).start().waitFor())
        .isZero();
    user.environment.put("PATH", System.getenv("PATH"));
    user.file(".gitignore", "compose.staging.yaml");
    user.file("compose.staging.yaml", "services: {web: {user: '7'}}");
    assertThat(refusal("deploy --env staging")).contains("-c compose.yaml -c compose.staging.yaml");

    stored("'Revision':1,'Environment':'staging','Overrides':['compose.staging.yaml']");
    assertThat(deploy("").files()).containsKey("compose.staging.yaml");
  }

  @Test
  void without_its_own_keys_it_has_no_backups() throws IOException {
    user.file(".env.staging", "SITE=test\nCOMPOSE_PROFILES=backup\n");

    assertThat(deploy("").files()).doesNotContainKey("backup.env");
  }

  @Test
  void a_secret_of_production_in_the_shell_is_refused() {
    user.environment.put("PAY_KEY", "live-key");

    assertThat(refusal("deploy --env staging")).contains("unset PAY_KEY");
  }

  @Test
  void a_copied_name_does_not_lead_to_production() throws IOException {
    user.stack = "prod";
    user.file(".env.staging", "SITE=test\nCOMPOSE_PROJECT_NAME=prod\n");
    stored("'Revision':3");

    for (String verb : List.of("deploy", "down -y", "stop", "rollback", "ps", "history")) {
      assertThat(refusal(verb + " --env staging")).contains("prod was deployed without --env");
    }
    stored("'Revision':3,'Environment':'staging'");
    deploy("");
    assertThat(refusal("deploy prod")).contains("give --env staging");
  }

  @Test
  void run_and_exec_tell_an_environment_from_a_variable() {
    user.answer("status", Session.NO_STACK);

    assertThat(refusal("run --env A=b --env HOME --env staging -e C=d web"))
        .contains("no stack shop-staging");
    assertThat(refusal("exec --env staging web sh")).contains("no stack shop-staging");
    assertThat(refusal("stop --env A=b")).contains("--env needs a name");
  }

  @Test
  void images_of_another_stack_need_no_build() throws IOException {
    user.file("compose.yaml", "services: {web: {build: .}}");

    DeployRequest sent = deploy(" --images-from shop");

    assertThat(sent.imagesFrom()).contains("shop");
    assertThat(sent.images()).isEmpty();
  }
}
