package dev.waggle.cli;

import dev.waggle.up.Arguments;
import dev.waggle.up.CannotStart;
import dev.waggle.up.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.PrimitiveIterator;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Makes the class archive from which the nodes of this machine start: a swarm of two nodes, away
 * from every other, is started, runs a service of plain processes and is stopped; when the first
 * one ends, its JVM writes down the classes as it has them in memory (class data sharing). They
 * hold for one JDK and for the files of this build; a JVM takes no class from it that has changed.
 *
 * <p>Arguments: {@code script=PATH} of {@code bin/waggle}, {@code archive=FILE} that is not there
 * yet, {@code dump=OPTION} by which the JVM writes it, {@code home=DIR} for the nodes, with a short
 * path, since sockets are in it. The archive of {@code waggle stack} is left there as {@code
 * commands.jsa}. Exit status 1 and one line on standard error if it could not be made.
 */
public final class ClassArchive {
  private static final int FIRST_PORT = 20_000;
  private static final int LAST_PORT = 30_000;

  /** Writing it takes ten seconds of a slow machine. */
  private static final Duration STOP = Duration.ofMinutes(5);

  private static final String OPTIONS = "WAGGLE_JAVA_OPTS";

  /** Common keys, and no task that could be left behind. */
  private static final String STACK =
      """
      services:
        web:
          image: alpine:${WAGGLE_TAG:-latest}
          command: sleep 1
          environment: {NAME: web}
          network_mode: host
          volumes: ["data:/data"]
          healthcheck: {test: "true", interval: 30s}
          deploy:
            replicas: 0
            labels: [team=shop]
            placement: {constraints: [node.role==worker]}
            resources: {limits: {cpus: "0.5", memory: 64M}}
      volumes: {data: {}}
      """;

  private final Path script;
  private final Path home;
  private final Path archive;
  private final String dump;
  private final List<UpNode> nodes;

  private ClassArchive(Map<String, String> settings) {
    this.script = Path.of(settings.getOrDefault("script", "bin/waggle"));
    this.archive = Path.of(settings.getOrDefault("archive", "classes.jsa"));
    this.dump = settings.getOrDefault("dump", "-XX:ArchiveClassesAtExit");
    this.home = Path.of(settings.getOrDefault("home", "."));
    PrimitiveIterator.OfInt ports = freePorts();
    this.nodes = List.of(new UpNode(1, home, ports.next()), new UpNode(2, home, ports.next()));
  }

  public static void main(String[] arguments) throws InterruptedException {
    try {
      ClassArchive archive = new ClassArchive(Arguments.settings(arguments));
      Runtime.getRuntime().addShutdownHook(new Thread(archive::stop, "stop"));
      archive.make();
    } catch (CannotStart e) {
      Console.say(e.line());
      System.exit(1);
    }
  }

  private void make() throws InterruptedException {
    List<String> options = List.of("--runtime", "process");
    nodes.get(0).start(script, options, Map.of(OPTIONS, dump + "=" + archive));
    nodes.get(1).start(script, options, Map.of());
    SwarmSetup setup = new SwarmSetup(nodes, line -> {});
    for (UpNode node : nodes) {
      setup.awaitAnswer(node);
    }
    setup.gather();
    setup.runService();
    setup.removeService();
    deployStack();
    stop();
    if (!Files.exists(archive)) {
      throw new CannotStart(
          "the node did not write " + archive + "; see " + nodes.get(0).console());
    }
  }

  /** A failure costs only the command's archive. */
  private void deployStack() throws InterruptedException {
    ProcessBuilder command = new ProcessBuilder(script.toAbsolutePath().toString());
    command
        .command()
        .addAll(
            List.of(
                "stack deploy --data-dir 1 --yes --resolve-image never -c compose.yaml shop"
                    .split(" ")));
    command.environment().put("JAVA_TOOL_OPTIONS", "-XX:ArchiveClassesAtExit=commands.new");
    try {
      Files.writeString(home.resolve("compose.yaml"), STACK);
      Process process = command.directory(home.toFile()).inheritIO().start();
      if (process.waitFor(2, TimeUnit.MINUTES) && process.exitValue() == 0) {
        Files.move(home.resolve("commands.new"), home.resolve("commands.jsa"));
      }
      process.destroyForcibly();
    } catch (IOException e) {
      Console.say("no class archive for waggle stack: " + e);
    }
  }

  private void stop() {
    UpNode.stop(nodes, STOP);
  }

  /**
   * Away from those that nodes of this machine are likely to be told; the next one is free, too.
   */
  private static PrimitiveIterator.OfInt freePorts() {
    return ThreadLocalRandom.current()
        .ints(FIRST_PORT / 2, LAST_PORT / 2)
        .map(half -> half * 2)
        .distinct()
        .filter(port -> Up.isFree(port) && Up.isFree(port + 1))
        .iterator();
  }
}
