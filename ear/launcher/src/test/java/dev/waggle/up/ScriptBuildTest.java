package dev.waggle.up;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When {@code bin/waggle} builds: in a project whose build only notes that it ran. */
class ScriptBuildTest {
  private static final String BUILD =
      """
      echo "$*" >>builds
      mkdir -p ear/target/node/server ear/target/node/lib
      cd ear/target/node
      touch server/domain.ready manager.war agent.war lib/up.jar lib/cli.jar lib/http.jar logging.properties
      """;

  @TempDir Path project;

  @BeforeEach
  void project() throws IOException {
    Files.createDirectories(project.resolve("bin"));
    Files.copy(Path.of("../../bin/waggle"), script(), StandardCopyOption.COPY_ATTRIBUTES);
    Files.createDirectories(project.resolve("ear/src"));
    Files.createDirectories(project.resolve("module/src/main"));
    Files.createFile(project.resolve("pom.xml"));
    Files.createFile(project.resolve("module/pom.xml"));
    Files.createDirectories(project.resolve("ear/launcher/src/main"));
    Files.createFile(project.resolve("ear/launcher/pom.xml"));
    Files.createDirectories(project.resolve("shared-model/model/src/main"));
    Files.createFile(project.resolve("shared-model/model/pom.xml"));
    for (String recipe : List.of("address", "backup", "postgres")) {
      Files.createDirectories(project.resolve("examples/" + recipe));
    }
    executable("mvnw", BUILD);
    executable("jdk/bin/java", "");
    executable("jdk/bin/javac", "");
    Files.writeString(project.resolve("jdk/release"), "JAVA_VERSION=\"25.0.1\"\n");
  }

  @Test
  void what_was_fetched_or_edited_right_before_is_built_once() throws Exception {
    node();
    node();
    assertThat(builds()).isEqualTo(1);

    Files.writeString(project.resolve("module/src/main/Edited.java"), "");
    node();
    node();
    assertThat(builds()).isEqualTo(2);
  }

  @Test
  void an_edit_of_the_launcher_is_built() throws Exception {
    node();
    Files.writeString(project.resolve("ear/launcher/src/main/Edited.java"), "");
    node();
    Files.writeString(project.resolve("ear/launcher/pom.xml"), "edited");
    node();
    assertThat(builds()).isEqualTo(3);
  }

  @Test
  void an_edit_of_a_recipe_is_built() throws Exception {
    node();
    Files.writeString(project.resolve("examples/postgres/member.sh"), "");
    node();
    assertThat(builds()).isEqualTo(2);
  }

  @Test
  void an_edit_of_a_shared_module_is_built() throws Exception {
    node();
    Files.writeString(project.resolve("shared-model/model/src/main/Edited.java"), "");
    node();
    Files.writeString(project.resolve("shared-model/model/pom.xml"), "edited");
    node();
    assertThat(builds()).isEqualTo(3);
  }

  @Test
  void what_is_edited_during_a_build_is_built_next_time() throws Exception {
    executable(
        "mvnw",
        BUILD + "sleep 0.1; [ $(wc -l <../../../builds) != 1 ] || touch ../../../pom.xml\n");
    node();
    node();
    node();
    assertThat(builds()).isEqualTo(2);
  }

  @Test
  void a_source_dated_in_the_future_is_built_once_and_again_when_it_is_edited() throws Exception {
    Path source = Files.writeString(project.resolve("module/src/main/Tomorrow.java"), "");
    Files.setLastModifiedTime(source, FileTime.from(Instant.now().plus(Duration.ofDays(1))));
    node();
    node();
    assertThat(builds()).isEqualTo(1);

    Files.writeString(source, "edited");
    node();
    node();
    assertThat(builds()).isEqualTo(2);
  }

  @Test
  void a_build_compiles_no_tests_and_creates_no_class_archive() throws Exception {
    executable("jdk/bin/java", "echo \"$*\" >>'" + project.resolve("started") + "'");
    assertThat(waggle("up", Map.of())).isZero();
    assertThat(project.resolve("builds")).content().contains("-Dmaven.test.skip");
    assertThat(project.resolve("started")).content().hasLineCount(1).contains("-- up");
  }

  @Test
  void a_build_shows_its_progress_and_its_failure() throws Exception {
    executable(
        "mvnw",
        """
        echo '[INFO] Building manager-war 1.0          [7/12]'
        echo '[INFO] Building war: manager-war-1.0.war'
        echo '[INFO] Downloading from central: https://example.com/1/payara-micro-7.1.jar'
        echo '[ERROR] no space left'; exit 1
        """);
    assertThat(waggle("up", Map.of())).isOne();
    assertThat(Files.readAllLines(project.resolve("said")))
        .endsWith(
            "waggle:   7 of 12: manager-war",
            "waggle:   downloading payara-micro-7.1 (100 MB)",
            "waggle: the build failed: see " + project.toRealPath().resolve("target/build.log"));
    assertThat(project.resolve("target/build.log")).content().contains("no space left");
  }

  @ParameterizedTest
  @ValueSource(strings = {"up", "node", "prepare", "doctor", "clean"})
  void another_system_is_refused_before_a_build(String command) throws Exception {
    assertRefused(waggle(command, Map.of("OSTYPE", "darwin24")), command + " needs Linux");
  }

  @ParameterizedTest
  @ValueSource(strings = {"up", "node", "prepare", "doctor"})
  void an_old_java_is_refused_before_a_build(String command) throws Exception {
    Files.writeString(project.resolve("jdk/release"), "JAVA_VERSION=\"24.0.2\"\n");
    assertRefused(waggle(command, Map.of()), "is Java 24, but 25 or newer is needed: install");
  }

  @ParameterizedTest
  @ValueSource(strings = {"1.8.0_402-b06", "9.0.4+11", "17.0.15+6-Debian-1deb12u1", "24+36"})
  void the_maven_wrapper_refuses_an_old_java(String version) throws Exception {
    executable("jdk/bin/java", "echo 'openjdk full version \"" + version + "\"' >&2");
    ProcessBuilder mvnw = new ProcessBuilder("../../mvnw", "--version").redirectErrorStream(true);
    mvnw.environment().put("JAVA_HOME", project.resolve("jdk").toString());
    int status = mvnw.redirectOutput(project.resolve("said").toFile()).start().waitFor();
    assertRefused(status, "needs JDK 25 or newer");
  }

  @Test
  void a_jre_is_refused_before_a_build() throws Exception {
    Files.delete(project.resolve("jdk/bin/javac"));
    assertRefused(waggle("up", Map.of()), "the build needs a JDK");
  }

  @Test
  void a_path_with_a_colon_is_refused_before_a_build(@TempDir Path parent) throws Exception {
    Path original = project;
    project = Files.move(original, parent.resolve("a:b"));
    Files.createDirectory(original);
    assertRefused(waggle("up", Map.of()), "a path with a colon");
  }

  private void assertRefused(int status, String reason) {
    assertThat(project.resolve("said")).content().hasLineCount(1).contains(reason);
    assertThat(status).isOne();
    assertThat(project.resolve("builds")).doesNotExist();
  }

  /** With sudo, a build would leave root's files in the user's checkout. */
  @Test
  void a_command_for_a_running_node_builds_nothing() throws Exception {
    Files.copy(
        Path.of("../../docs/reference/commands.md"),
        Files.createDirectories(project.resolve("docs/reference")).resolve("commands.md"));
    assertThat(waggle("backup", Map.of())).isOne();
    assertThat(project.resolve("builds")).doesNotExist();
  }

  private Path script() {
    return project.resolve("bin/waggle");
  }

  private int builds() throws IOException {
    return Files.readAllLines(project.resolve("builds")).size();
  }

  private void executable(String name, String lines) throws IOException {
    Path file = project.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, "#!/bin/sh\n" + lines);
    assertThat(file.toFile().setExecutable(true)).isTrue();
  }

  /** A node whose Java ends at once. */
  private void node() throws Exception {
    assertThat(waggle("node", Map.of())).as(Files.readString(project.resolve("said"))).isZero();
  }

  private int waggle(String command, Map<String, String> environment) throws Exception {
    ProcessBuilder builder =
        new ProcessBuilder(
            script().toString(), command, "--data-dir", project.resolve("d").toString());
    builder.environment().keySet().removeIf(name -> name.startsWith("WAGGLE_"));
    builder.environment().put("JAVA_HOME", project.resolve("jdk").toString());
    builder.environment().putAll(environment);
    Path said = project.resolve("said");
    Process process = builder.redirectErrorStream(true).redirectOutput(said.toFile()).start();
    assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
    return process.exitValue();
  }
}
