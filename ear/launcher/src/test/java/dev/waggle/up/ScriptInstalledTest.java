package dev.waggle.up;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code bin/waggle} in an installation, whose Java only notes how it was started. */
class ScriptInstalledTest {
  private static final String NODE = "waggle/bin/waggle node --data-dir data";
  private static final String SUM = "(cd waggle/lib; cksum *.war server/.env >checksums)";

  @TempDir Path directory;

  @BeforeEach
  void install() throws Exception {
    Files.createDirectories(directory.resolve("waggle/bin"));
    Files.copy(Path.of("../../bin/waggle"), directory.resolve("waggle/bin/waggle"));
    typed(
        """
        mkdir -p waggle/lib/server jdk/bin; touch waggle/lib/server/.env
        echo 1 >waggle/lib/manager.war; echo 1 >waggle/lib/agent.war
        echo 'JAVA_VERSION="25"' >jdk/release
        printf '#!/bin/sh\\necho "$@" >&2\\n' >jdk/bin/java; chmod +x jdk/bin/java waggle/bin/waggle
        """
            + SUM);
  }

  @ParameterizedTest
  @CsvSource({
    "echo 2 >waggle/lib/agent.war, agent.war",
    "rm waggle/lib/manager.war, manager.war",
    "rm waggle/lib/checksums, checksums"
  })
  void a_half_finished_upgrade_is_one_line_and_touches_no_data(String cut, String file)
      throws Exception {
    assertThat(typed(cut + "; " + NODE + " || echo status $?").lines())
        .satisfiesExactly(
            line -> assertThat(line).contains("is incomplete", "lib/" + file + " is missing or"),
            line -> assertThat(line).isEqualTo("status 1"));
    assertThat(directory.resolve("data")).doesNotExist();
  }

  @Test
  void each_version_has_its_own_class_archive_outside_the_installation() throws Exception {
    String first = archiveOf(typed(NODE));
    String again = archiveOf(typed(NODE));
    String upgraded = archiveOf(typed("echo 2 >waggle/lib/agent.war; " + SUM + "; " + NODE));

    assertThat(first).contains("cache/waggle/classes-").isEqualTo(again).isNotEqualTo(upgraded);
  }

  @Test
  void its_own_java_comes_before_java_home() throws Exception {
    typed("cp -r jdk waggle/lib/runtime; echo 'echo its own >&2' >>waggle/lib/runtime/bin/java");

    assertThat(typed(NODE)).endsWith("its own\n");
    assertThat(typed("JAVA_HOME=/nowhere " + NODE)).endsWith("its own\n");
  }

  @Test
  void a_node_starts_programs_without_the_helper_that_an_upgrade_of_java_replaces()
      throws Exception {
    assertThat(typed(NODE)).contains("-Djdk.lang.Process.launchMechanism=FORK");
  }

  @Test
  void a_slow_start_under_systemd_reports_no_broken_pipe() throws Exception {
    // systemd ignores SIGPIPE. cat waits for writers that outlive the script.
    String said =
        typed(
            """
            echo 'MICRO_OPENS="--add-opens=a --add-opens=b"' >waggle/lib/server/.env; %s
            sed() { command sed "$@"; sleep 0.2; }; export -f sed
            trap '' PIPE; %s 2>&1 | cat
            """
                .formatted(SUM, NODE));

    assertThat(said).contains(" --add-opens=a --add-opens=b ").doesNotContain("Broken pipe");
  }

  @Test
  void stack_gets_the_callers_variables_and_a_locale_for_accents() throws Exception {
    String said =
        typed(
            """
            mkdir waggle/lib/lib; touch waggle/lib/lib/{up,cli}.jar
            echo 'echo "$root $data $java $settings $LC_ALL"' >>jdk/bin/java
            LC_ALL=C root=r data=d java=j settings=s waggle/bin/waggle stack config -c -
            """);

    assertThat(said)
        .endsWith(" LC_ALL=C -- stack config -c -\nr d j s C.UTF-8\n")
        .doesNotContain("stdin=", "stdout=");
  }

  @Test
  void client_gets_a_locale_for_accents() throws Exception {
    String said =
        typed(
            """
            mkdir waggle/lib/lib; touch waggle/lib/lib/{up,cli}.jar
            echo 'echo "$LC_ALL"' >>jdk/bin/java
            LC_ALL=C waggle/bin/waggle client add anna
            """);

    assertThat(said).endsWith("\nC.UTF-8\n");
  }

  private static String archiveOf(String start) {
    return start.strip().replaceFirst(".* archive=(\\S+) .*", "$1");
  }

  private String typed(String script) throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder("bash", "-ec", script);
    builder.environment().keySet().removeIf(name -> name.startsWith("WAGGLE_"));
    builder.environment().put("JAVA_HOME", directory.resolve("jdk").toString());
    builder.environment().put("XDG_CACHE_HOME", directory.resolve("cache").toString());
    Process process = builder.directory(directory.toFile()).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }
}
