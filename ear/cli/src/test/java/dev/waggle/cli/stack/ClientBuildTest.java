package dev.waggle.cli.stack;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.meta.Sha256;
import dev.waggle.protocol.Paths;
import dev.waggle.testing.FakeNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Builds on a scripted engine of the client, with a script in place of docker. */
class ClientBuildTest {
  private static final String STORED = "waggle.invalid/shop_web:" + "a".repeat(32);
  private static final String VERSION = "{'Platform':{'Name':'%s'},'Os':'linux','Arch':'amd64'}";
  private static final String OPERATOR = "{'Platform':'linux/arm64'}";
  private static final String KEY = "{'Platform':'linux/arm64','Stack':'shop'}";
  private static final String ADDED =
      Session.json(200, "{'aux':{'Name':'" + STORED + "','Size':1}}\n");

  @TempDir Path home;
  private Session user;
  private FakeNode engine;

  @BeforeEach
  void project() throws IOException {
    user = new Session(home);
    user.file("compose.yaml", "services: {web: {build: .}}");
    user.file("Dockerfile", "FROM scratch");
    docker("");
    user.answer("/services", Session.json(200, "[]"));
    engine = new FakeNode(home.resolve("engine.sock"), ClientBuildTest::serve);
    user.environment.put("WAGGLE_BUILD_HOST", "unix://" + engine.socket());
    user.environment.put("TMPDIR", Files.createDirectory(home.resolve("tmp")).toString());
    user.environment.put("DOCKER_CERT_PATH", "/swarm");
    manager(OPERATOR, ADDED);
  }

  @AfterEach
  void close() {
    engine.close();
  }

  private void docker(String dialStdio) throws IOException {
    Path docker =
        Files.writeString(
            home.resolve("docker"),
            """
            #!/bin/sh
            [ $1 = system ] && { %s
              exit; }
            echo "$* @$DOCKER_HOST$DOCKER_CONTEXT$DOCKER_CERT_PATH@" >$HOME/call; exit ${FAIL:-0}
            """
                .formatted(dialStdio));
    assertThat(docker.toFile().setExecutable(true)).isTrue();
  }

  private static String serve(String request) {
    String manifest = "[{\"Config\":\"blobs/sha256/" + Sha256.hex("{}".getBytes(UTF_8)) + "\"}]";
    String header = "%-124s%011o\0%20s0".formatted("manifest.json\0", manifest.length(), "");
    return request.contains("/get ")
        ? FakeNode.json(200, "%-512s%-512s%s".formatted(header, manifest, "\0".repeat(1024)))
        : Session.json(200, request.contains("/version") ? VERSION.formatted("") : "[]");
  }

  private void manager(String terms, String upload) {
    user.answer(Paths.IMAGE_UPLOAD, Session.json(200, terms), Session.json(200, terms), upload);
  }

  private void assertRefused(String line, String... causes) {
    assertThat(user.type(line)).isEqualTo(1);
    assertThat(user.err).contains(causes);
    assertThat(user.sent("plan")).isEmpty();
    assertThat(home.resolve("tmp")).isEmptyDirectory();
  }

  @Test
  void it_builds_for_the_swarms_platform_and_leaves_the_managers_engine_alone() {
    assertThat(user.type("deploy --build-on client")).as(user.err).isZero();
    assertThat(home.resolve("call"))
        .content()
        .contains("--platform=linux/arm64", "@unix://" + engine.socket() + "@");
    assertThat(user.deploys().getFirst().images()).contains(Map.of("shop_web", STORED));
    assertThat(user.targets)
        .noneMatch(target -> target.startsWith("/images"))
        .anyMatch(target -> target.contains("repository=shop_web&config=sha256:44136fa355b3"));
  }

  @Test
  void the_files_platform_comes_first() throws IOException {
    user.file("compose.yaml", "services: {web: {build: ., platform: linux/riscv64}}");
    user.type("plan --build-on client");
    assertThat(home.resolve("call")).content().contains("riscv64").doesNotContain("arm64");
  }

  @Test
  void a_key_needs_no_option() {
    manager(KEY, ADDED);
    assertThat(user.type("deploy")).as(user.err).isZero();
    assertThat(user.err).containsSubsequence("Reading ", "Uploading");
    assertRefused("deploy --build-on manager", "leave out --build-on");
  }

  @Test
  void a_context_that_is_a_swarm_is_not_the_clients_engine() throws IOException {
    user.environment.remove("WAGGLE_BUILD_HOST");
    user.environment.put("FAIL", "1");
    Files.writeString(home.resolve("as"), Session.json(200, VERSION.formatted("Waggle")));
    Files.writeString(home.resolve("asdefault"), Session.json(200, VERSION.formatted("")));
    docker("read line; cat $HOME/as$DOCKER_CONTEXT");
    user.type("plan --build-on client");
    assertThat(home.resolve("call")).content().contains("@default@");

    Files.writeString(home.resolve("as"), Session.json(200, VERSION.formatted("Desktop")));
    user.type("plan --build-on client");
    assertThat(home.resolve("call")).content().contains("@@");
  }

  @Test
  void each_failure_says_what_to_do() {
    String deploy = "deploy --build-on client";
    manager(OPERATOR, Session.json(200, "{'error':'the disk is full'}\n"));
    assertRefused(deploy, "the disk is full");
    manager(OPERATOR, Session.LOST);
    assertRefused(deploy, "broke off", "try again");
    user.environment.put("FAIL", "1");
    assertRefused(deploy, "for linux/arm64, and the engine is linux/amd64", "QEMU");
    user.environment.put("WAGGLE_BUILD_HOST", "unix://" + home.resolve("none"));
    assertRefused(deploy, "start Docker, or set WAGGLE_BUILD_HOST");
  }
}
