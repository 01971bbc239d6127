package dev.waggle.it.chaos;

import static dev.waggle.it.chaos.StackUser.soon;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.compat.Swarms;
import dev.waggle.it.compat.WaggleBuild;
import dev.waggle.it.data.Terminal;
import java.util.List;

/** A stack of {@code resources/data/logs.yaml}, and its user at one manager. */
record LoggingShop(FaultSwarm swarm, int manager, String name) {
  LoggingShop at(int other) {
    return new LoggingShop(swarm, other, name);
  }

  /** Runs a line of shell in the project's directory. Returns stdout and stderr. */
  String run(int exit, String line) {
    Terminal terminal = new Terminal(swarm.hosts(), manager, swarm.nodes().socket(manager));
    return terminal.run(
        exit,
        "install -D src/test/resources/data/logs.yaml /srv/%s/compose.yaml; cd /srv/%1$s; %s"
            .formatted(name, line));
  }

  String run(String line) {
    return run(0, line);
  }

  void deploy(String variables) {
    deploy(Swarms.present(), variables);
  }

  /** A stack keeps its variables, so this names the defaults, as a job that may go back to them. */
  void deploy(WaggleBuild command, String variables) {
    run(
        "WAGGLE_HOME=%s CI=1 REPLICAS=3 COMPOSE_PROFILES=none %s %s stack deploy --resolve-image never"
            .formatted(command.node(), variables, command.script()));
  }

  /** The lines that {@code stack logs} prints to stdout, without the padding of their names. */
  List<String> logs(String options) {
    return run(logsCommand(options) + " 2>/dev/null")
        .lines()
        .map(line -> line.replaceFirst(" +\\|", " |"))
        .toList();
  }

  String warnings(String options) {
    return run(logsCommand(options) + " 2>&1 >/dev/null");
  }

  private String logsCommand(String options) {
    return "waggle stack logs --stack %s %s".formatted(name, options);
  }

  /** Waits until each replica has printed its first line of that release. */
  void awaitServing(int release, int replicas) {
    soon(() ->
        assertThat(logs("web"))
            .filteredOn(line -> line.matches(".*release " + release + " of .* serves"))
            .hasSize(replicas));
  }

  /** Removes the containers that have ended, on all machines. */
  void prune() {
    for (int host : swarm.machines()) {
      Terminal.ofEngine(swarm.hosts(), host).run("docker container prune -f");
    }
  }

  /** The paths of a machine's files of this stack. */
  String filesOn(int host) {
    return withFiles(host, "-print");
  }

  /** The lines in those files. */
  String keptOn(int host) {
    return withFiles(host, "-exec zcat {} +");
  }

  private String withFiles(int host, String action) {
    return Terminal.ofEngine(swarm.hosts(), host)
        .run(
            "cd %s; find agent -ignore_readdir_race -path 'agent/logs/*/%s/*.gz' %s"
                .formatted(swarm.nodes().dataDirectory(host), name, action));
  }
}
