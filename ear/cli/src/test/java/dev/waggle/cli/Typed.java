package dev.waggle.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.cli.command.Caller;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Subcommand;
import dev.waggle.cli.command.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** The result of a command line that ran in this JVM. */
public record Typed(int status, String out, String err) {
  /** Its only node is the one in {@code home}. */
  public static Typed run(Path home, String line) {
    return run(
        home, Map.of("DOCKER_HOST", "unix://" + home + "/waggle.sock"), line, command -> command);
  }

  /** Spaces separate the words, and {@code ''} is an empty one. */
  public static Typed run(
      Path home, Map<String, String> environment, String line, UnaryOperator<Subcommand> adapt) {
    return run(caller(home, home, environment), line, adapt);
  }

  /** On a machine without a data directory. */
  public static Typed onLaptop(Path home, Map<String, String> environment, String line) {
    Path none = home.resolve("none");
    Caller caller =
        new Caller(home.toString(), environment, none.toString(), none, home + "/docker");
    return run(caller, line, command -> command);
  }

  private static Typed run(Caller caller, String line, UnaryOperator<Subcommand> adapt) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Terminal terminal =
        new Terminal(
            InputStream.nullInputStream(),
            new PrintStream(out, true, UTF_8),
            new PrintStream(err, true, UTF_8),
            false,
            false);
    List<String> words = List.of(line.replace("''", "").split(" ", -1));
    int status = Waggle.run(new Invocation(Map.of(), words, caller, terminal), adapt);
    return new Typed(status, out.toString(UTF_8), err.toString(UTF_8));
  }

  /** The user's data directory is {@code home}, and the system's is below it. */
  public static Caller caller(Path directory, Path home, Map<String, String> environment) {
    return new Caller(
        directory.toString(),
        environment,
        home.toString(),
        home.resolve("system"),
        home + "/docker");
  }

  public void failed(int expected, String... parts) {
    assertThat(err.lines()).singleElement().asString().contains(parts);
    assertThat(out).isEmpty();
    assertThat(status).isEqualTo(expected);
  }
}
