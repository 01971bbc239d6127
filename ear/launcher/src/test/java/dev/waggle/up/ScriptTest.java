package dev.waggle.up;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code bin/waggle} up to the point where it would start a server. */
class ScriptTest {
  @TempDir Path directory;

  private record Ended(int status, List<String> lines) {}

  @ParameterizedTest
  @CsvSource({
    "--listen 127.0.0.1, is not ADDR:PORT",
    "--listen 127.0.0.1:70000, is not a port",
    "--listen 127.0.0.1:65535, no port is left",
    "--raft-port 0, is not a port",
    "--metrics 9377, is not ADDR:PORT",
    "--engine tcp://127.0.0.1:2375, is not unix:///PATH",
    "--runtime podman, is neither docker nor process",
    "--join SWMTKN-1-a-b, not TOKEN@ADDR:PORT",
    "--hostname -x, is not a valid name",
    "--cpus 0, is not a number above 0",
    "--memory 1x, is not a size",
    "--heap 1m, needs at least 64m",
    "--frobnicate 1, unknown option: --frobnicate",
    "--lisen 1, Did you mean --listen?",
    "--moved=yes, --moved takes no value",
    "--accept-cut=yes, is not the name of a damaged entry",
    "--listen, needs a value",
    "--console 2382, is not ADDR:PORT",
    "--console-cert /no/such/file, is not a readable file",
    "--console 127.0.0.1:2382 --console-key /proc/version, --console-cert is missing",
  })
  void a_bad_option_is_one_line_and_status_2(String option, String line) throws Exception {
    Ended ended = waggle(List.of(("node " + option).split(" ")));

    assertThat(ended.lines()).singleElement().asString().contains(line, "waggle help");
    assertThat(ended.status()).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource({
    "--engine tcp://a:1, is not unix:///PATH",
    "--data-dir, needs a value",
    "all, unknown option"
  })
  void a_bad_request_to_clean_is_one_line_and_status_2(String option, String line)
      throws Exception {
    Ended ended = waggle(List.of(("clean " + option).split(" ")));

    assertThat(ended.lines()).singleElement().asString().contains(line);
    assertThat(ended.status()).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource({"--peer a --listen 1, is not ADDR:PORT", "all, unknown option"})
  void a_bad_request_to_the_doctor_is_one_line_and_status_2(String option, String line)
      throws Exception {
    Ended ended = waggle(List.of(("doctor " + option).split(" ")));

    assertThat(ended.lines()).singleElement().asString().contains(line);
    assertThat(ended.status()).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource({
    "help, COMMAND",
    "backup a --help, backup",
    "help stack rollback, stack rollback",
    "-h top, top",
    "client add anna -h, client add",
    "node --help, node",
    "prepare --help, prepare"
  })
  void help_is_about_one_command_and_needs_neither_java_nor_a_build(String typed, String command)
      throws Exception {
    Ended ended = waggle(List.of(typed.split(" ")), "JAVA_HOME=/nowhere");
    assertThat(ended.lines())
        .filteredOn(line -> line.startsWith("Usage: "))
        .singleElement()
        .asString()
        .startsWith("Usage: waggle " + command);
    assertThat(ended.status()).isZero();
  }

  @Test
  void a_build_of_an_older_version_is_not_replaced_under_its_node() throws Exception {
    built("up.jar");
    Ended ended = waggle(List.of("top"));
    assertThat(ended.lines()).singleElement().asString().contains("older than this script");
    assertThat(ended.status()).isOne();
  }

  @Test
  void the_doctor_gets_the_managers_address_without_the_join_token() throws Exception {
    built("up.jar", "cli.jar");
    waggle(
        List.of("doctor", "--join", "SWMTKN-1-a-b@m:1", "--peer", "p"),
        "JAVA_HOME=" + recordingJava());
    assertThat(directory.resolve("seen"))
        .content()
        .contains(" join=m:1 ", "-- doctor --peer=p")
        .doesNotContain("SWMTKN");
  }

  private void built(String... jars) throws IOException {
    for (String jar : jars) {
      Files.createFile(Files.createDirectories(directory.resolve("home/lib")).resolve(jar));
    }
  }

  @Test
  void an_unknown_command_is_one_line_and_status_2() throws Exception {
    Ended ended = waggle(List.of("frobnicate", "SWMTKN-1-hush"));
    assertThat(ended.lines())
        .singleElement()
        .asString()
        .contains("unknown command: frobnicate")
        .doesNotContain("hush");
    assertThat(ended.status()).isEqualTo(2);
  }

  @Test
  void a_bad_value_in_the_environment_is_found_as_well() throws Exception {
    Ended ended = waggle(List.of("node"), "WAGGLE_RUNTIME=podman");
    assertThat(ended.lines()).singleElement().asString().contains("--runtime: podman");
    assertThat(ended.status()).isEqualTo(2);
  }

  @Test
  void a_data_directory_that_is_a_file_is_refused() throws Exception {
    Path file = Files.createFile(directory.resolve("file"));
    assertRefused(file, "is not a directory");
    assertRefused(file.resolve("below"), "cannot create --data-dir " + file.resolve("below"));
  }

  @Test
  void a_data_directory_whose_socket_could_not_be_bound_is_refused() throws Exception {
    assertRefused(directory.resolve("x".repeat(100)), "bytes long, and the limit is 100");
  }

  @Test
  void the_join_token_is_in_no_command_line() throws Exception {
    Path java = recordingJava();
    String token = "SWMTKN-1-abc-def@10.0.0.1:2377";

    Ended ended =
        waggle(
            List.of("node", "--join", token, "--data-dir", directory.resolve("d").toString()),
            "JAVA_HOME=" + java);

    assertThat(ended.status()).isZero();
    String server = Files.readAllLines(directory.resolve("seen")).getFirst();
    assertThat(server).endsWith(" join=" + token).contains("--enable-native-access=ALL-UNNAMED");
    assertThat(server.replace(" join=" + token, "")).doesNotContain("SWMTKN");
  }

  @ParameterizedTest
  @CsvSource({
    "--memory 400m, 201326592",
    "--memory 700m, 268435456",
    "--memory 1200m, 314572800",
    "--memory 100m --heap 300m, 314572800",
  })
  void the_heap_is_a_quarter_of_what_the_node_may_use(String options, String bytes)
      throws Exception {
    List<String> command = new ArrayList<>(List.of("node", "--data-dir", directory + "/d"));
    command.addAll(List.of(options.split(" ")));

    assertThat(waggle(command, "JAVA_HOME=" + recordingJava()).status()).isZero();

    assertThat(Files.readAllLines(directory.resolve("seen")).getFirst())
        .contains(" -Xmx" + bytes + " ");
  }

  @ParameterizedTest
  @CsvSource({
    "2g, '', InitialHeapSize, 100663296",
    "2g, '', NewSize, 25165824",
    "1536m, '', MaxNewSize, 268435456",
    "96m, '', NewSize, 16777216",
    "2g, '', MarkSweepDeadRatio, 0",
    "2g, -Xms512m, InitialHeapSize, 536870912",
    "2g, -Xms512m -Xmn256m, NewSize, 268435456",
    "2g, -XX:MarkSweepDeadRatio=7, MarkSweepDeadRatio, 7",
  })
  void the_heap_starts_small_and_may_grow_unless_the_user_says_otherwise(
      String heap, String options, String flag, String value) throws Exception {
    Path data = directory.resolve("d");

    Ended ended =
        waggle(
            List.of("node", "--data-dir", data.toString(), "--heap", heap),
            "JAVA_HOME=" + System.getProperty("java.home"),
            "WAGGLE_JAVA_OPTS=" + options + " -XX:+PrintFlagsFinal -version");

    assertThat(ended.status()).as("%s", ended.lines()).isZero();
    assertThat(Files.readAllLines(data.resolve("log/server.out")))
        .filteredOn(line -> line.contains(" " + flag + " "))
        .singleElement()
        .asString()
        .contains("= " + value + " ");
  }

  @ParameterizedTest
  @CsvSource({"'', 2", "16, 16"})
  void malloc_has_two_arenas_unless_the_user_says_otherwise(String set, String seen)
      throws Exception {
    Ended ended =
        waggle(
            List.of("node", "--data-dir", directory + "/d"),
            "JAVA_HOME=" + jdk("25.0.1", "echo \"arenas $MALLOC_ARENA_MAX\" >&2"),
            "MALLOC_ARENA_MAX=" + set);

    assertThat(ended.lines()).last().isEqualTo("arenas " + seen);
  }

  @Test
  void only_a_prepared_archive_gets_a_fixed_address_and_the_user_has_the_last_word()
      throws Exception {
    String java =
        "JAVA_HOME="
            + jdk(
                "25.0.1",
                """
                echo "$@" >&2
                case $* in *ClassArchive*) for a; do case $a in archive=*) : >"${a#*=}" ;; esac; done ;; esac
                """);
    List<String> node = List.of("node", "--data-dir", directory + "/d");

    assertThat(waggle(node, java).lines()).last().asString().doesNotContain("Relocation");
    waggle(List.of("prepare"), java);
    assertThat(waggle(node, java, "WAGGLE_JAVA_OPTS=-XX:ArchiveRelocationMode=1").lines())
        .last()
        .asString()
        .containsSubsequence("-XX:ArchiveRelocationMode=0", "-XX:ArchiveRelocationMode=1", " -cp ");
  }

  @Test
  void the_class_archive_of_this_java_is_used_once_it_is_there() throws Exception {
    Path java = recordingJava();
    List<String> node = List.of("node", "--data-dir", directory.resolve("d").toString());
    String home = "JAVA_HOME=" + java;

    waggle(node, home);
    String without = Files.readAllLines(directory.resolve("seen")).getFirst();
    assertThat(without).doesNotContain("SharedArchiveFile").contains(" archive=");
    Path archive = Path.of(without.replaceFirst(".* archive=(\\S+) .*", "$1"));
    Files.createFile(archive);
    waggle(node, home);
    Path build = archive.resolveSibling("manager.war");
    Files.setLastModifiedTime(build, FileTime.from(Instant.now().plusSeconds(9)));
    waggle(node, home);
    Files.setLastModifiedTime(build, FileTime.from(Instant.EPOCH));
    Files.writeString(java.resolve("release"), "JAVA_VERSION=\"25.0.2\"\n");
    waggle(node, home);

    List<String> seen = Files.readAllLines(directory.resolve("seen"));
    assertThat(seen.get(1))
        .contains("-XX:SharedArchiveFile=" + archive + " ")
        .doesNotContain(" archive=");
    assertThat(seen.get(2))
        .as("of a build before")
        .contains(" archive=" + archive + " ")
        .doesNotContain("SharedArchiveFile");
    assertThat(seen.get(3)).as("of another Java").doesNotContain("SharedArchiveFile");
  }

  @Test
  void stack_uses_an_archive_of_its_own_once_it_is_prepared() throws Exception {
    String java =
        "JAVA_HOME="
            + jdk(
                "25.0.1",
                """
                echo "$@" >&2
                for a; do case $a in archive=*) : >"${a#*=}" ;; home=*) : >"${a#*=}/commands.jsa" ;; esac; done
                """);
    built("up.jar", "cli.jar");
    List<String> stack = List.of("stack", "config");

    assertThat(waggle(stack, java).lines()).singleElement().asString().doesNotContain(".jsa");
    waggle(List.of("prepare"), java);
    assertThat(waggle(stack, java).lines())
        .singleElement()
        .asString()
        .containsPattern("SharedArchiveFile=\\S+/commands-\\d+.jsa -Xlog:disable");
  }

  @Test
  void the_archive_of_one_other_java_is_kept_beside_a_new_one() throws Exception {
    Path java = jdk("25.0.1", "for a; do case $a in archive=*) : >\"${a#*=}\" ;; esac; done");
    List<Path> archives = new ArrayList<>();

    for (int update = 1; update <= 3; update++) {
      Files.writeString(java.resolve("release"), "JAVA_VERSION=\"25.0." + update + "\"\n");
      assertThat(waggle(List.of("prepare"), "JAVA_HOME=" + java).status()).isZero();
      try (Stream<Path> files = Files.list(directory.resolve("home"))) {
        files
            .filter(file -> file.toString().endsWith(".jsa") && !archives.contains(file))
            .forEach(archives::add);
      }
    }

    assertThat(archives).hasSize(3);
    assertThat(archives.getFirst()).doesNotExist();
    assertThat(archives.subList(1, 3)).allSatisfy(archive -> assertThat(archive).exists());
  }

  @Test
  void a_class_archive_that_cannot_be_made_is_one_line_and_leaves_nothing() throws Exception {
    Path java = recordingJava();

    Ended ended = waggle(List.of("prepare"), "JAVA_HOME=" + java, "TMPDIR=" + directory);

    assertThat(ended.status()).isNotZero();
    assertThat(ended.lines()).hasSize(2);
    assertThat(ended.lines().get(1)).startsWith("waggle: cannot create the class archive");
    try (Stream<Path> left = Files.walk(directory)) {
      assertThat(left.map(file -> file.getFileName().toString()))
          .noneMatch(name -> name.startsWith("waggle-") || name.startsWith("classes-"));
    }
  }

  @Test
  void each_run_has_a_directory_of_its_own_though_process_ids_repeat() throws Exception {
    Path data = directory.resolve("d");
    String[] environment = {"JAVA_HOME=" + recordingJava()};
    List<String> node = List.of("node", "--data-dir", data.toString());

    waggle(node, environment);
    waggle(node, environment);

    List<String> directories =
        Files.readString(directory.resolve("seen"))
            .lines()
            .flatMap(line -> Stream.of(line.split(" ")))
            .filter(word -> word.startsWith("-Djava.io.tmpdir="))
            .map(word -> word.substring("-Djava.io.tmpdir=".length()))
            .toList();
    assertThat(directories).hasSize(2).doesNotHaveDuplicates();
    assertThat(directories).allSatisfy(run -> assertThat(Path.of(run)).isEmptyDirectory());
  }

  /** A JDK whose {@code java} writes its command line into {@code seen} and ends. */
  private Path recordingJava() throws IOException {
    return jdk("25.0.1", "echo \"$* join=$WAGGLE_JOIN\" >>" + directory.resolve("seen"));
  }

  /** A JDK that says it is of this version, and whose {@code java} is this line of shell. */
  private Path jdk(String version, String line) throws IOException {
    Path home = directory.resolve("jdk");
    Path java = Files.createDirectories(home.resolve("bin")).resolve("java");
    Files.writeString(java, "#!/bin/sh\n" + line + "\n");
    assertThat(java.toFile().setExecutable(true)).isTrue();
    Files.writeString(home.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
    return home;
  }

  private void assertRefused(Path data, String line) throws Exception {
    Ended ended = waggle(List.of("node", "--data-dir", data.toString()));
    assertThat(ended.lines()).singleElement().asString().contains(line);
    assertThat(ended.status()).isEqualTo(1);
  }

  private Ended waggle(List<String> arguments, String... environment) throws Exception {
    List<String> command = new ArrayList<>(List.of("../../bin/waggle"));
    command.addAll(arguments);
    Path home = Files.createDirectories(directory.resolve("home"));
    Path build = home.resolve("manager.war");
    if (Files.notExists(build)) {
      Files.createFile(build);
    }
    Path out = directory.resolve("out");
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().keySet().removeIf(name -> name.startsWith("WAGGLE_"));
    builder.environment().put("WAGGLE_HOME", home.toString());
    for (String variable : environment) {
      builder.environment().put(variable.split("=", 2)[0], variable.split("=", 2)[1]);
    }
    Process process = builder.redirectErrorStream(true).redirectOutput(out.toFile()).start();
    if (!process.waitFor(60, TimeUnit.SECONDS)) {
      process.destroyForcibly();
      throw new AssertionError("bin/waggle does not end: " + arguments);
    }
    return new Ended(process.exitValue(), Files.readAllLines(out, UTF_8));
  }
}
