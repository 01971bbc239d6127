package dev.waggle.cli;

import dev.waggle.model.api.LinkGrant;
import dev.waggle.model.api.LinkRequest;
import dev.waggle.up.Arguments;
import dev.waggle.up.CannotStart;
import dev.waggle.up.Console;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * A swarm of several managers on this machine, in the foreground: starts the nodes, makes them one
 * swarm, runs a first service, says how to go on, and stops them all when it is stopped. Run again
 * it goes on with the same swarm; a node that still runs is left as it is.
 *
 * <p>Arguments: {@code script=PATH} of {@code bin/waggle}, {@code typed=COMMAND}, how its user
 * calls it, {@code home=DIR} for the nodes' directories, {@code engine=unix:///PATH}, and {@code
 * nodes=N} if asked for.
 */
public final class Up {
  private static final int DEFAULT_NODES = 3;
  private static final Duration STOP = Duration.ofSeconds(30);
  private static final Duration STEP = Duration.ofMillis(200);

  private final Path script;
  private final String typed;
  private final Path home;
  private final String engine;
  private final Optional<Integer> asked;
  private final CountDownLatch stopping = new CountDownLatch(1);
  private volatile List<UpNode> nodes = List.of();

  private Up(Map<String, String> settings) {
    this.script = Path.of(settings.getOrDefault("script", "bin/waggle"));
    this.typed = settings.getOrDefault("typed", "waggle");
    this.home = Path.of(settings.getOrDefault("home", "."));
    this.engine = settings.getOrDefault("engine", "unix:///var/run/docker.sock");
    this.asked = Optional.ofNullable(settings.get("nodes")).map(Integer::parseInt);
  }

  public static void main(String[] arguments) {
    Up up = new Up(Arguments.settings(arguments));
    Runtime.getRuntime().addShutdownHook(new Thread(up::stop, "stop"));
    try {
      up.runOrTell();
    } catch (InterruptedException e) {
      // The hook is at work, and the JVM ends with it.
    }
  }

  private void runOrTell() throws InterruptedException {
    try {
      run();
    } catch (CannotStart e) {
      requireNotStopping();
      Console.say(e.line());
      System.exit(1);
    }
  }

  private void run() throws InterruptedException {
    UpPlan plan = plan();
    List<UpNode> planned =
        IntStream.rangeClosed(1, plan.ports().size())
            .mapToObj(i -> new UpNode(i, home, plan.ports().get(i - 1)))
            .toList();
    nodes = planned;
    SwarmSetup setup = new SwarmSetup(planned, Console::say);
    start(plan, setup);
    setup.gather();
    setup.runService();
    sayHowToGoOn(planned.get(0).api(), plan.runtime().equals("docker"));
    attend();
  }

  private UpPlan plan() {
    Path file = home.resolve("plan.json");
    Optional<UpPlan> kept = UpPlan.read(file);
    int known = kept.map(plan -> plan.ports().size()).orElse(0);
    int wanted = asked.orElse(known > 0 ? known : DEFAULT_NODES);
    if (wanted < known) {
      throw new CannotStart(
          "a swarm of "
              + known
              + " nodes exists in "
              + home
              + ": start it with --nodes "
              + known
              + ", or remove the directory to start over");
    }
    UpPlan plan = kept.orElseGet(this::firstPlan).grownTo(wanted, Up::isFree);
    plan.write(file);
    return plan;
  }

  private UpPlan firstPlan() {
    boolean docker = engineApi().answers();
    Console.say(
        docker
            ? "tasks run as containers on the Docker Engine at " + engine
            : "no Docker Engine answers at " + engine + ": tasks run as plain processes");
    return new UpPlan(docker ? "docker" : "process", List.of());
  }

  private LocalEngine engineApi() {
    return new LocalEngine(Path.of(engine.substring("unix://".length())));
  }

  private void start(UpPlan plan, SwarmSetup setup) throws InterruptedException {
    List<String> options = new ArrayList<>(List.of("--runtime", plan.runtime()));
    boolean docker = plan.runtime().equals("docker");
    if (docker) {
      options.addAll(List.of("--engine", engine, "--networks", "local"));
    }
    LocalEngine.Capacity whole =
        docker ? engineApi().capacity().orElseGet(Share::ofThisMachine) : Share.ofThisMachine();
    options.addAll(Share.options(whole, nodes.size()));
    for (UpNode node : nodes) {
      if (node.api().answers()) {
        Console.say(node.name() + " is already running");
      } else {
        node.start(script, options, Map.of());
      }
    }
    for (UpNode node : nodes) {
      setup.awaitAnswer(node);
      Console.say(node.name() + " answers on unix://" + node.api().socket());
    }
  }

  /** Whether nobody listens on this port of 127.0.0.1. */
  static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.bind(new InetSocketAddress("127.0.0.1", port));
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private void sayHowToGoOn(SwarmApi api, boolean containers) throws InterruptedException {
    Path socket = api.socket();
    String host = "unix://" + socket;
    if (!containers) {
      Console.say(
          "tasks are plain processes: a service runs its command, not its image. For containers,"
              + " start a Docker Engine that you may use, remove the services, stop the nodes and"
              + " delete "
              + home);
    }
    List<String> lines = new ArrayList<>(NextSteps.basics(socket));
    NextSteps.example(typed, script, Path.of("").toAbsolutePath()).ifPresent(lines::add);
    if (lacksOwnService(api)) {
      lines.addAll(NextSteps.ownService(containers, Up::isFree));
    }
    System.out.println();
    lines.forEach(line -> System.out.println("  " + line));
    System.out.println();
    try {
      Process docker =
          new ProcessBuilder("docker", "--host", host, "service", "ls").inheritIO().start();
      if (!docker.waitFor(15, TimeUnit.SECONDS)) {
        docker.destroyForcibly();
      }
    } catch (IOException e) {
      Console.say(
          "docker is not on the PATH; try: curl --unix-socket " + socket + " http://x/services");
    }
    Console.say(
        "Ctrl-C stops the nodes"
            + (containers ? " and their published ports" : "")
            + ", not the tasks; the next "
            + typed
            + " up resumes this swarm");
    sayLink(api);
  }

  /** The link makes its reader root, so it stays out of a log file and the journal. */
  private void sayLink(SwarmApi api) {
    String command =
        typed + " console --data-dir " + NextSteps.quoted(String.valueOf(api.socket().getParent()));
    if (ConsoleCommand.isLog(Path.of("/proc/self/fd/1"))) {
      Console.say("this output goes to a log, so it has no link to the console; run: " + command);
      return;
    }
    try {
      LinkGrant grant =
          api.consoleLink(
              new LinkRequest(ConsoleCommand.user(), Optional.empty(), Optional.empty()));
      grant.warning().ifPresent(Console::say);
      Console.say(
          "open the console with this link, once, within 10 minutes; for another one run: "
              + command);
      System.out.println();
      System.out.println("  " + grant.link());
      System.out.println();
    } catch (SwarmApi.Refused e) {
      Console.say("no link to the console: " + e.getMessage() + "; try again with: " + command);
    }
  }

  private static boolean lacksOwnService(SwarmApi api) {
    try {
      return !api.hasService(NextSteps.SERVICE);
    } catch (SwarmApi.Refused e) {
      return false;
    }
  }

  /** Stays until every node that was started here has ended, and tells of each that ends. */
  private void attend() throws InterruptedException {
    List<UpNode> living = new ArrayList<>(nodes.stream().filter(UpNode::isOurs).toList());
    while (!living.isEmpty()) {
      Thread.sleep(STEP.toMillis());
      for (UpNode node : List.copyOf(living)) {
        Optional<Integer> status = node.ended();
        if (status.isPresent()) {
          living.remove(node);
          tellEnd(node, status.get());
        }
      }
    }
  }

  private void tellEnd(UpNode node, int status) throws InterruptedException {
    requireNotStopping();
    Console.say(
        node.name()
            + " exited with status "
            + status
            + " (log: "
            + node.console()
            + "); run "
            + typed
            + " up in another terminal to restart it");
  }

  /**
   * Ctrl-C reaches the nodes as well, and perhaps before it reaches us: they end for no reason to
   * tell.
   */
  private void requireNotStopping() throws InterruptedException {
    if (stopping.await(1, TimeUnit.SECONDS)) {
      throw new InterruptedException("stopping");
    }
  }

  private void stop() {
    stopping.countDown();
    UpNode.stop(nodes, STOP);
  }
}
