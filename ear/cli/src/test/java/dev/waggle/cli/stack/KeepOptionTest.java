package dev.waggle.cli.stack;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.Input;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeepOptionTest {
  private static final String FILE =
      """
      services:
        web: {image: nginx, ports: ["${PORT:?}:80"], env_file: web.env, secrets: [pw], user: "${WHO}"}
        backup: {image: restic, profiles: [backup]}
      secrets: {pw: {environment: PW}}
      """;

  private Session session;

  @BeforeEach
  void checkOut(@TempDir Path home) throws IOException {
    session = new Session(home);
    session.file("big.yaml", FILE);
    session.answer(
        "kept",
        Session.json(
            200,
            """
            {'Revision':1,'Compose':['big.yaml'],'Profiles':['backup'],'Directory':'/home/anna/shop','Inputs':[
             {'Kind':'file','Name':'.env'},{'Kind':'file','Name':'web.env'},
             {'Kind':'variable','Name':'PORT'},{'Kind':'variable','Name':'PW'},
             {'Kind':'variable','Name':'WHO'},{'Kind':'variable','Name':'COMPOSE_FILE'}]}
            """));
  }

  private DeployRequest deploy(String options) {
    assertThat(session.type("deploy --keep " + options + "shop")).as(session.err).isZero();
    return session.deploys().getFirst();
  }

  @Test
  void a_bare_checkout_sends_its_file_and_keeps_the_rest_with_the_choices() {
    DeployRequest sent = deploy("");

    assertThat(sent.files()).containsOnlyKeys("big.yaml");
    assertThat(sent.variables()).isEmpty();
    assertThat(sent.compose()).containsExactly("big.yaml");
    assertThat(sent.profiles()).containsExactly("backup");
    assertThat(sent.directory()).contains("/home/anna/shop");
    assertThat(session.err).contains("Keeping from revision 1: .env, web.env, PORT, PW, WHO");
  }

  @Test
  void what_the_checkout_has_wins() throws IOException {
    session.file(".env", "PORT=81\r\nCOMPOSE_PROFILES=\r\n");
    session.environment.put("WHO", "me");

    DeployRequest sent = deploy("");

    assertThat(sent.keep()).extracting(Input::name).containsExactly("web.env", "PW", "WHO");
    assertThat(sent.variables()).containsEntry("WHO", "me");
    assertThat(sent.profiles()).isEmpty();
  }

  @Test
  void only_works_although_a_placeholder_is_no_port() {
    assertThat(deploy("--only backup ").compose()).containsExactly("big.yaml", "<only>");
  }

  @Test
  void a_variable_that_was_never_deployed_is_refused_by_name() throws IOException {
    session.file("big.yaml", FILE.replace("WHO", "NEW"));

    assertThat(session.type("deploy --keep shop")).isEqualTo(1);
    assertThat(session.err).contains("the variable NEW is not set here, and was never deployed");
    assertThat(session.sent("plan")).isEmpty();
  }

  @Test
  void no_build_gets_a_kept_value_or_its_placeholder() throws IOException {
    session.file(
        "big.yaml", FILE.replace("image: nginx", "build: {context: ., args: ['A=${WHO}']}"));

    assertThat(session.type("deploy --keep shop")).isEqualTo(1);
    assertThat(session.err).contains("the build of shop_web needs WHO");
  }

  @Test
  void a_build_does_not_lose_a_switch_that_a_kept_variable_sets() throws IOException {
    session.file("big.yaml", FILE.replace("image: nginx", "build: {context: ., pull: '${WHO}'}"));

    assertThat(session.type("deploy --keep shop")).isEqualTo(1);
    assertThat(session.err)
        .contains("services.web.build.pull", "set that in this command's environment");
  }

  @Test
  void an_argument_that_only_an_env_file_could_fill_is_refused() throws IOException {
    session.file("big.yaml", FILE.replace("image: nginx", "build: {context: ., args: [URL]}"));

    assertThat(session.type("deploy --keep shop")).isEqualTo(1);
    assertThat(session.err).contains("the build of shop_web needs URL");
  }

  @Test
  void an_empty_variable_does_not_replace_a_kept_one() {
    session.environment.put("PW", "");

    assertThat(session.type("deploy --keep shop")).isEqualTo(1);
    assertThat(session.err).contains("would replace the kept one of PW");
  }

  @Test
  void an_optional_file_that_cannot_be_sent_is_refused() throws IOException {
    session.file("big.yaml", FILE.replace("web.env", "[{path: large.env, required: false}]"));
    session.file("large.env", "#".repeat(2 << 20));

    assertThat(session.type("deploy --keep shop")).isEqualTo(1);
    assertThat(session.err).contains("the file large.env cannot be sent");
  }

  @Test
  void what_only_a_kept_value_names_is_sent_too() throws IOException {
    session.file("big.yaml", FILE.replace("web.env", "'${PORT}.env'").replace("${WHO}", "a"));
    session.file("web.env", "A=1");
    session.environment.put("WHO", "me");

    DeployRequest sent = deploy("");

    assertThat(sent.files()).containsKey("web.env");
    assertThat(sent.variables()).containsKey("WHO");
  }
}
