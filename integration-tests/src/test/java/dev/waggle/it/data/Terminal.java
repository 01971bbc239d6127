package dev.waggle.it.data;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.chaos.FaultSwarm;
import dev.waggle.it.compat.Command;
import dev.waggle.it.compat.Hosts;
import dev.waggle.it.compat.Swarms;
import dev.waggle.it.compat.WaggleBuild;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A shell on one machine, whose commands speak to one socket. */
public record Terminal(Hosts hosts, int host, Path socket) {
  /** A log of all commands and their output, as a user would see them. */
  static final Path TRANSCRIPT = Path.of("target", "data-transcript.txt");

  private static final Duration TIMEOUT = Duration.ofMinutes(6);

  public static Terminal ofEngine(Hosts hosts, int host) {
    return new Terminal(hosts, host, hosts.engineSocket(host));
  }

  public String run(String line) {
    return run(0, line);
  }

  /** Runs a shell command, asserts its exit code and returns its output. */
  public String run(int exit, String line) {
    WaggleBuild build = Swarms.present();
    String script =
        "export DOCKER_HOST=unix://%s WAGGLE_HOME=%s PATH=%s:$PATH; exec 2>&1; %s"
            .formatted(socket, build.node(), build.script().getParent(), line);
    Command.Answer answer =
        new Command(hosts.on(host, List.of("sh", "-ec", script)), hosts.environment()).run(TIMEOUT);
    String shown =
        "%s$ %s%n%s%s".formatted(hosts.name(host), line, answer.output(), answer.errors());
    try {
      Files.writeString(TRANSCRIPT, shown, CREATE, APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    assertThat(answer.exitCode()).as(shown).isEqualTo(exit);
    return answer.output().strip();
  }

  /** Repeats the command until it prints all of these. */
  public void await(String line, String... words) {
    FaultSwarm.eventually(line)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(2))
        .pollInSameThread()
        .untilAsserted(() -> assertThat(run(line)).contains(words));
  }

  /** Puts a file of {@code resources/data} into that directory, as its Compose file. */
  public void checkOut(String file, String directory) {
    run("install -D -m 644 src/test/resources/data/%s %s/compose.yaml".formatted(file, directory));
  }
}
