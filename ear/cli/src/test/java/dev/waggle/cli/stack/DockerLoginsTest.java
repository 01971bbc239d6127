package dev.waggle.cli.stack;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.api.RegistryAuth;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DockerLoginsTest {
  private static final String DEPLOY = "deploy --with-registry-auth";

  private final Session user;

  DockerLoginsTest(@TempDir Path home) throws IOException {
    user = new Session(home);
    user.file(
        "compose.yaml", "services: {a: {image: me/a}, b: {image: r.test/b}, c: {image: s.test/c}}");
    user.file(
        "docker-credential-test",
"""
#!/bin/sh
case $(cat) in
  https://index.docker.io/v1/) echo '{"Username":"me","Secret":"hub"}' ;;
  r.test) echo '{"Username":"<token>","Secret":"refresh"}' ;;
  s.test) echo credentials not found in native keychain; exit 1 ;;
  *) echo hush; exit 1 ;;
esac
""");
    assertThat(user.project.resolve("docker-credential-test").toFile().setExecutable(true))
        .isTrue();
    user.environment.putAll(
        Map.of("DOCKER_CONFIG", user.project.toString(), "PATH", user.project + ":/usr/bin:/bin"));
  }

  private void config(String json) throws IOException {
    user.file("config.json", json.replace('\'', '"'));
  }

  private Map<String, String> sent() {
    assertThat(user.type(DEPLOY)).as(() -> user.err).isZero();
    Map<String, String> logins =
        new TreeMap<>(user.deploys().getFirst().registryAuth().orElseThrow());
    logins.replaceAll((_, login) ->
        new String(RegistryAuth.decode(login), StandardCharsets.UTF_8).replace("\"", ""));
    return logins;
  }

  @Test
  void only_the_logins_of_the_stacks_registries_are_sent_and_only_on_request() throws IOException {
    config(
        "{'auths':{'https://index.docker.io/v1/':{'auth':'bWU6YTpi'},'https://r.test/v2/':{'identitytoken':'t'},'s.test':{},'s.test:5000':{'auth':'bWU6YTpi'}}}");
    assertThat(sent())
        .isEqualTo(
            Map.of(
                "docker.io",
                "{password:a:b,serveraddress:https://index.docker.io/v1/,username:me}",
                "r.test",
                "{identitytoken:t,serveraddress:r.test,username:}"));
    assertThat(user.type("deploy")).isZero();
    assertThat(user.sent("deploy").getFirst()).doesNotContain("RegistryAuth");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'credsStore':'test'}",
        "{'credsStore':'absent','credHelpers':{'docker.io':'test','r.test':'test','s.test':''}}"
      })
  void helpers_give_passwords_and_identity_tokens(String json) throws IOException {
    config(json);
    assertThat(sent())
        .containsOnlyKeys("docker.io", "r.test")
        .asString()
        .contains("password:hub", "identitytoken:refresh");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'credsStore':'test'}",
        "{'credsStore':'absent'}",
        "{'auths':hush",
        "{'auths':{'t.test':{'auth':'hush!'}}}"
      })
  void a_fault_stops_the_deploy_and_quotes_nothing(String json) throws IOException {
    config(json);
    user.file("compose.yaml", "services: {a: {image: t.test/a}}");
    assertThat(user.type(DEPLOY)).isOne();
    assertThat(user.err).containsPattern("credential helper|config.json").doesNotContain("hush");
  }

  @Test
  void a_rollback_sends_the_logins_that_its_plan_names() throws IOException {
    config("{'credsStore':'test'}");
    user.answer(
        "rollback/plan",
        Session.json(200, "{'Stack':{'Dialect':'compose','Registries':['r.test']}}"));
    user.answer("rollback", Session.stored(2));
    assertThat(user.type("rollback -d --with-registry-auth shop")).isZero();
    assertThat(user.sent("rollback").getFirst()).contains("r.test").doesNotContain("docker.io");
  }
}
