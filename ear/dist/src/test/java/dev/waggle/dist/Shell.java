package dev.waggle.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A terminal in which a test types what the documentation says.
 *
 * @param enter what takes bash to another user or machine
 */
record Shell(List<String> enter) {
  static final Shell HERE = new Shell(List.of());
  static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
  private static final Duration LIMIT = Duration.ofMinutes(20);

  /** Of the package. One for any architecture has no Java. */
  static final String ARCH = System.getProperty("waggle.dist.arch", "all");

  static final boolean OWN_JAVA = !ARCH.equals("all");

  record Ended(int status, String output) {}

  /** A file of {@code target/dist}; {@code %s} is the version. */
  static Path built(String name) {
    return ROOT.resolve("target/dist").resolve(name.formatted(version()));
  }

  static String version() {
    return System.getProperty("waggle.dist.version");
  }

  Shell then(String... more) {
    return new Shell(Stream.concat(enter.stream(), Stream.of(more)).toList());
  }

  Process start(Path output, String script) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(then("bash", "-ec", script).enter());
    builder.environment().keySet().removeIf(name -> name.matches("WAGGLE_.*|DOCKER_.*|XDG_.*"));
    return builder
        .directory(new File("/"))
        .redirectInput(new File("/dev/null"))
        .redirectErrorStream(true)
        .redirectOutput(output.toFile())
        .start();
  }

  Ended attempt(String script, Object... values) {
    try {
      Path output = Files.createTempFile("waggle-typed", null);
      Process process = start(output, values.length == 0 ? script : script.formatted(values));
      boolean ended = process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS);
      process.destroyForcibly();
      String text = Files.readString(output).strip();
      Files.delete(output);
      assertThat(ended).as("the end of %s:%n%s", script, text).isTrue();
      return new Ended(process.exitValue(), text);
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(script, e);
    }
  }

  /** The output of a script that must succeed. */
  String run(String script, Object... values) {
    Ended ended = attempt(script, values);
    assertThat(ended.status()).as("%s:%n%s", script, ended.output()).isZero();
    return ended.output();
  }

  /** The one line of a start that must be refused. */
  String refusal(String script, Object... values) {
    Ended ended = attempt(script, values);
    assertThat(ended.output()).hasLineCount(1);
    assertThat(ended.status()).as(ended.output()).isEqualTo(1);
    return ended.output();
  }

  void until(String script, String part) {
    await(script)
        .atMost(Duration.ofMinutes(5))
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(() -> assertThat(attempt(script).output()).contains(part));
  }
}
