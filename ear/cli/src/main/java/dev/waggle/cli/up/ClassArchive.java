package dev.waggle.cli.up;

import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Invocation;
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
 * Creates the class archive (class data sharing) for one JDK and one build. It runs a service on a
 * temporary swarm of two nodes, and the first node's JVM writes its classes when it exits.
 *
 * <p>Settings: {@code script=PATH} of {@code bin/waggle}, the new {@code archive=FILE}, and a short
 * {@code home=DIR} for the nodes' sockets. The commands' archive is left there as {@code
 * commands.jsa}.
 */
public final class ClassArchive {
  private static final int FIRST_PORT = 20_000;
  private static final int LAST_PORT = 30_000;

  /** The stop timeout. Writing the archive takes ten seconds on a slow machine. */
  private static final Duration STOP_TIMEOUT = Duration.ofMinutes(5);

  private static final String OPTIONS = "WAGGLE_JAVA_OPTS";

  /** A stack with common Compose keys. It has no replicas, so no task can be left behind. */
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
  private final List<UpNode> nodes;

  private ClassArchive(Map<String, String> settings) {
    this.script = Path.of(settings.getOrDefault("script", "bin/waggle"));
    this.archive = Path.of(settings.getOrDefault("archive", "classes.jsa"));
    this.home = Path.of(settings.getOrDefault("home", "."));
    PrimitiveIterator.OfInt ports = freePorts();
    this.nodes = List.of(new UpNode(1, home, ports.next()), new UpNode(2, home, ports.next()));
  }

  public static void main(String[] arguments) throws IOException, InterruptedException {
    try {
      ClassArchive archive = new ClassArchive(Invocation.of(arguments).settings());
      Runtime.getRuntime().addShutdownHook(new Thread(archive::stop, "stop"));
      archive.create();
    } catch (Failure e) {
      System.err.println("waggle: " + e.line());
      System.exit(1);
    }
  }

  private void create() throws IOException, InterruptedException {
    List<String> options = List.of("--runtime", "process");
    // The variable is split at spaces, and the path may have one. A node runs in its directory.
    String quoted = archive.toString().replace("\\", "\\\\").replace("\"", "\\\"");
    Files.writeString(home.resolve("dump.options"), "-XX:ArchiveClassesAtExit=\"" + quoted + "\"");
    nodes.get(0).start(script, options, Map.of(OPTIONS, "@../dump.options"));
    nodes.get(1).start(script, options, Map.of());
    SwarmSetup setup = new SwarmSetup(nodes, _ -> {});
    for (UpNode node : nodes) {
      setup.awaitAnswer(node);
    }
    setup.formSwarm();
    setup.runServiceWhileExists(home);
    setup.removeService();
    deployStack();
    stop();
    if (!Files.exists(archive)) {
      throw new Failure("the node did not write " + archive + "; see " + nodes.get(0).logFile());
    }
  }

  /** Creates the command line's own class archive. A failure is not fatal. */
  private void deployStack() throws InterruptedException {
    String words = "stack deploy --data-dir 1 --yes --resolve-image never -c compose.yaml shop";
    ProcessBuilder command = new ProcessBuilder(script.toAbsolutePath().toString());
    command.command().addAll(List.of(words.split(" ")));
    command.environment().put("JAVA_TOOL_OPTIONS", "-XX:ArchiveClassesAtExit=commands.new");
    try {
      Files.writeString(home.resolve("compose.yaml"), STACK);
      Process process = command.directory(home.toFile()).inheritIO().start();
      if (process.waitFor(2, TimeUnit.MINUTES) && process.exitValue() == 0) {
        Files.move(home.resolve("commands.new"), home.resolve("commands.jsa"));
      }
      process.destroyForcibly();
    } catch (IOException e) {
      System.err.println("waggle: no class archive for the commands: " + e);
    }
  }

  private void stop() {
    UpNode.stop(nodes, STOP_TIMEOUT);
  }

  /** Pairs of free ports, outside the range that real nodes usually get. */
  private static PrimitiveIterator.OfInt freePorts() {
    return ThreadLocalRandom.current()
        .ints(FIRST_PORT / 2, LAST_PORT / 2)
        .map(half -> half * 2)
        .distinct()
        .filter(port -> Up.isFree(port) && Up.isFree(port + 1))
        .iterator();
  }
}
