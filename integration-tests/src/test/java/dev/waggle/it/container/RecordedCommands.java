package dev.waggle.it.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.waggle.it.compat.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/** Replays shell commands. Each line starts with the exit code that the previous release gave. */
final class RecordedCommands {
  private static final Path RECORDINGS = Path.of("src/test/resources/released/7423cb7");

  private RecordedCommands() {}

  /**
   * @param dir the working directory, and the only place where a node or engine is looked for
   * @param host turns a line into the command that runs it
   */
  static Stream<DynamicTest> replay(String file, Path dir, Function<List<String>, Command> host)
      throws IOException {
    return Files.readAllLines(RECORDINGS.resolve(file)).stream()
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .map(line -> line.split(" ", 2))
        .map(row ->
            dynamicTest(
                row[1],
                () -> {
                  Command.Answer answer = host.apply(inShell(dir, row[1])).run();
                  assertThat(answer.exitCode())
                      .as("%s%n%s%s", row[1], answer.output(), answer.errors())
                      .isEqualTo(Integer.parseInt(row[0]));
                }));
  }

  private static List<String> inShell(Path dir, String line) {
    return List.of(
        "env",
        "-i",
        "PATH=" + NodeProcess.SCRIPT.getParent() + ":" + System.getenv("PATH"),
        "JAVA_HOME=" + System.getProperty("java.home"),
        "HOME=" + dir,
        "WAGGLE_HOME=" + MicroNode.NODE_DIR,
        "WAGGLE_DATA_DIR=" + dir.resolve("data"),
        "WAGGLE_ENGINE=unix://" + dir.resolve("no-engine.sock"),
        "DOCKER_HOST=unix://" + dir.resolve("data/waggle.sock"),
        "bash",
        "-c",
        "cd || exit; " + line);
  }
}
