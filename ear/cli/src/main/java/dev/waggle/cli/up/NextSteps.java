package dev.waggle.cli.up;

import dev.waggle.model.meta.ShellWord;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The commands that {@code waggle up} suggests. Each works as printed on this swarm. */
final class NextSteps {

  static final String SERVICE = "web";

  private static final int FIRST_PORT = 8080;
  private static final int PORTS = 100;

  private NextSteps() {}

  static List<String> basics(Path socket) {
    String host = "unix://" + socket;
    return List.of(
        "export DOCKER_HOST=" + ShellWord.quoted(host),
        "docker node ls",
        "docker service ls",
        "docker service scale " + SwarmSetup.SERVICE + "=10",
        "docker service logs --tail 1 " + SwarmSetup.SERVICE);
  }

  /**
   * Returns the command that deploys the manual's example stack, if the manual is installed.
   *
   * @param script the path of {@code bin/waggle}
   * @param from the user's working directory
   */
  static Optional<String> example(String program, Path script, Path from) {
    return Stream.of("..", "../share/doc/waggle", "../../doc/waggle")
        .map(manual ->
            script.resolveSibling(manual).resolve("docs/example/compose.yaml").normalize())
        .filter(Files::isRegularFile)
        .findFirst()
        .map(file -> {
          boolean resolves = program.equals("waggle") || from.resolve(program).equals(script);
          Path shown = file.startsWith(from) ? from.relativize(file) : file;
          return (resolves ? program : ShellWord.quoted(script.toString()))
              + " stack deploy -c "
              + ShellWord.quoted(shown.toString());
        });
  }

  /** Commands that create the user's first service. A plain process needs a command. */
  static List<String> firstService(boolean containers, IntPredicate free) {
    String create = "docker service create --name " + SERVICE;
    if (!containers) {
      return List.of(create + " alpine sleep 3600");
    }
    List<String> lines = new ArrayList<>();
    IntStream.range(FIRST_PORT, FIRST_PORT + PORTS)
        .filter(free)
        .findFirst()
        .ifPresent(port -> {
          lines.add(create + " --publish " + port + ":80 nginx");
          lines.add("curl localhost:" + port);
        });
    return lines;
  }
}
