package dev.waggle.it.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.compat.Client;
import dev.waggle.it.compat.Command;
import dev.waggle.it.compat.Swarms;
import dev.waggle.it.compat.WaggleBuild;
import java.nio.file.Path;

/** Runs {@code waggle stack} in {@code resources/stacks}, at the manager of one machine. */
record StackCommand(FaultSwarm swarm, int host, WaggleBuild build) {
  static final Path FILES = Path.of("src/test/resources/stacks").toAbsolutePath();

  StackCommand(FaultSwarm swarm, int host) {
    this(swarm, host, Swarms.present());
  }

  /** Runs the command, asserts its exit code and returns stdout and stderr. */
  String run(int exit, String variables, String words) {
    Command.Answer answer = client().shell(line(variables, words));
    String said = answer.output() + answer.errors();
    assertThat(answer.exitCode()).as("%s:%n%s", words, said).isEqualTo(exit);
    return said;
  }

  /** Starts the command. The output begins with its pid and ends with {@code exit CODE}. */
  Background start(String variables, String words) {
    return new Background(
        swarm.hosts(),
        host,
        "(%s) & echo $!; wait $!; echo exit $?".formatted(line(variables, words)));
  }

  private String line(String variables, String words) {
    return "cd %s && exec env DOCKER_HOST=unix://%s WAGGLE_HOME=%s %s %s stack %s"
        .formatted(FILES, client().socket(), build.node(), variables, build.script(), words);
  }

  /** The output of a line of shell in the only task of {@code s_app}. */
  String inApp(String line) {
    String task = "s_app.1.$(docker service ps -q --no-trunc -f desired-state=running s_app)";
    return client().docker("exec %s sh -c '%s'".formatted(task, line)).required().strip();
  }

  Client client() {
    return new Client(swarm.nodes().socket(host));
  }
}
