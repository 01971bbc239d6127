package dev.waggle.cli.stack;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.Input;
import dev.waggle.model.values.Assignment;
import dev.waggle.model.values.ValueRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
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
        "defaults",
        Session.json(
            200,
            """
            {'Dialect':'compose','Rules':1,'Kept':{'Revision':1,'Id':'v1','Compose':['big.yaml'],'Profiles':['backup'],'Directory':'/home/anna/shop','Inputs':[
             {'Kind':'file','Name':'.env'},{'Kind':'file','Name':'web.env'},
             {'Kind':'variable','Name':'PORT'},{'Kind':'variable','Name':'PW'},
             {'Kind':'variable','Name':'WHO'},{'Kind':'variable','Name':'COMPOSE_FILE'}]}}
            """));
  }

  private DeployRequest deploy(String options) {
    assertThat(session.type("deploy " + options + "shop")).as(session.err).isZero();
    return session.deploys().getFirst();
  }

  @Test
  void a_bare_checkout_sends_its_file_and_keeps_the_rest_with_the_choices() {
    DeployRequest sent = deploy("");

    assertThat(sent.files()).containsOnlyKeys("big.yaml");
    assertThat(sent.variables()).isEmpty();
    assertThat(sent.compose()).isEmpty();
    assertThat(sent.profiles()).isEmpty();
    assertThat(sent.directory()).contains("/home/anna/shop");
  }

  @Test
  void what_the_checkout_has_wins() throws IOException {
    session.file(".env", "PORT=81\r\nCOMPOSE_PROFILES=\r\n");
    session.environment.put("WHO", "me");

    DeployRequest sent = deploy("");

    assertThat(sent.keep()).extracting(Input::name).containsExactly("web.env", "PW");
    assertThat(sent.variables()).containsEntry("WHO", "me");
    assertThat(sent.profiles()).isEmpty();
  }

  @Test
  void only_works_although_a_placeholder_is_no_port() {
    assertThat(deploy("--only backup ").compose()).containsExactly("<only>");
  }

  @Test
  void a_required_variable_that_the_stack_lacks_too_is_refused_by_name() throws IOException {
    session.file("big.yaml", FILE.replace("WHO", "NEW:?"));

    assertThat(session.type("deploy shop")).isEqualTo(1);
    assertThat(session.err)
        .contains("the variable NEW is not set here, and the stack has no value");
    assertThat(session.sent("plan")).isEmpty();
  }

  @Test
  void no_build_gets_a_kept_value_or_its_placeholder() throws IOException {
    session.file(
        "big.yaml", FILE.replace("image: nginx", "build: {context: ., args: ['A=${WHO}']}"));

    assertThat(session.type("deploy shop")).isEqualTo(1);
    assertThat(session.err).contains("the build of shop_web needs WHO");
  }

  @Test
  void a_build_does_not_lose_a_switch_that_a_kept_variable_sets() throws IOException {
    session.file("big.yaml", FILE.replace("image: nginx", "build: {context: ., pull: '${WHO}'}"));

    assertThat(session.type("deploy shop")).isEqualTo(1);
    assertThat(session.err)
        .contains("services.web.build.pull", "set that in this command's environment");
  }

  @Test
  void an_argument_that_only_the_stack_could_fill_is_refused() throws IOException {
    session.file("big.yaml", FILE.replace("image: nginx", "build: {context: ., args: [PORT]}"));

    assertThat(session.type("deploy shop")).isEqualTo(1);
    assertThat(session.err).contains("the build of shop_web needs PORT");
  }

  @Test
  void the_record_of_one_deploy_goes_with_the_next_but_not_in_a_job() {
    session.answer(
        "deploy", Session.json(200, "{'Revision':2,'Record':{'Id':'v1','Serial':7,'Digests':{}}}"));
    assertThat(deploy("").checkout().orElseThrow().record()).isEmpty();

    assertThat(deploy("").checkout().orElseThrow().record())
        .contains(new ValueRecord("v1", 7, Map.of()));
    assertThat(session.project.toFile().list()).containsOnly("compose.yaml", "big.yaml");
    session.environment.put("CI", "true");
    assertThat(deploy("").checkout().orElseThrow().record()).isEmpty();
  }

  @Test
  void a_deleted_line_gives_up_the_choice_of_files() throws IOException {
    session.answer(
        "deploy",
        Session.json(
            200, "{'Revision':2,'Record':{'Id':'v1','Digests':{'.env':{'COMPOSE_FILE':'d'}}}}"));
    session.file(".env", "PORT=80\nCOMPOSE_FILE=big.yaml");
    assertThat(deploy("").files()).containsKey("big.yaml");

    session.file(".env", "PORT=80");

    assertThat(deploy("").files()).containsKey("compose.yaml").doesNotContainKey("big.yaml");
  }

  @Test
  void only_sends_the_variable_that_has_chosen_the_files() throws IOException {
    session.file("web.env", "A=1");
    session.answer("defaults", Session.json(200, "{'Dialect':'compose','Rules':2,'Kept':{}}"));
    session.environment.putAll(
        Map.of("COMPOSE_FILE", "big.yaml", "COMPOSE_PROFILES", "backup", "PORT", "80", "PW", "a"));

    assertThat(deploy("--only backup ").variables()).containsEntry("COMPOSE_FILE", "big.yaml");
  }

  @Test
  void the_option_is_refused_by_a_leader_that_cannot_keep() {
    assertThat(deploy("--keep --empty PW ").set()).contains(List.of(Assignment.set("PW", "")));
    session.answer("defaults", Session.json(200, "{'Dialect':'compose','Rules':1}"));

    assertThat(session.type("deploy --keep shop")).isEqualTo(1);
    assertThat(session.err).contains("upgrade the managers");
  }

  @Test
  void a_variable_of_the_shell_can_be_an_order_but_not_an_empty_one() {
    session.environment.put("PW", "old");
    assertThat(deploy("--set PW ").set()).contains(List.of(Assignment.set("PW", "old")));

    session.environment.put("PW", "");
    for (String word : List.of("PW", "WHO", "PW=swordfish")) {
      assertThat(session.type("deploy --set " + word + " shop")).isEqualTo(2);
      assertThat(session.err).contains("before the command").doesNotContain("swordfish");
    }
  }

  @Test
  void an_optional_file_that_cannot_be_sent_is_refused() throws IOException {
    session.file("big.yaml", FILE.replace("web.env", "[{path: large.env, required: false}]"));
    session.file("large.env", "#".repeat(2 << 20));

    assertThat(session.type("deploy shop")).isEqualTo(1);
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
