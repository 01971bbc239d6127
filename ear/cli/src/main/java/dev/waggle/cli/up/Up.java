package dev.waggle.cli.up;

import dev.waggle.cli.command.Connection;
import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Terminal;
import dev.waggle.cli.console.ConsoleCommand;
import dev.waggle.model.api.LinkGrant;
import dev.waggle.model.api.LinkRequest;
import dev.waggle.model.meta.ShellWord;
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
 * {@code waggle up}: runs a swarm of several managers on this machine, in the foreground. It starts
 * and joins the nodes, runs a demo service, prints next steps, and stops the nodes on exit. A later
 * run resumes the same swarm, and leaves running nodes alone.
 */
final class Up {
  private static final int DEFAULT_NODES = 3;
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration POLL = Duration.ofMillis(200);

  private final Path script;
  private final Terminal terminal;
  private final String program;
  private final Path home;
  private final String engine;
  private final Optional<Integer> requestedNodes;
  private final CountDownLatch stopping = new CountDownLatch(1);
  private volatile List<UpNode> nodes = List.of();

  Up(Invocation call, Optional<Integer> requestedNodes) {
    Map<String, String> settings = call.settings();
    this.script = call.requireServer();
    this.terminal = call.terminal();
    this.program = settings.getOrDefault("typed", "waggle");
    this.home = Path.of(settings.getOrDefault("home", "."));
    this.engine = call.caller().setting("WAGGLE_ENGINE").orElse("unix:///var/run/docker.sock");
    this.requestedNodes = requestedNodes;
  }

  void runUntilStopped() throws InterruptedException {
    Runtime.getRuntime().addShutdownHook(new Thread(this::stop, "stop"));
    try {
      run();
    } catch (Failure e) {
      requireNotStopping();
      throw e;
    }
  }

  private void run() throws InterruptedException {
    UpPlan plan = plan();
    List<UpNode> planned =
        IntStream.rangeClosed(1, plan.ports().size())
            .mapToObj(i -> new UpNode(i, home, plan.ports().get(i - 1)))
            .toList();
    nodes = planned;
    SwarmSetup setup = new SwarmSetup(planned, terminal::printErr);
    start(plan, setup);
    setup.formSwarm();
    setup.runService();
    printNextSteps(planned.getFirst().api(), plan.runtime().equals("docker"));
    awaitExits();
  }

  private UpPlan plan() {
    Path file = home.resolve("plan.json");
    Optional<UpPlan> saved = UpPlan.read(file);
    int savedNodes = saved.map(plan -> plan.ports().size()).orElse(0);
    int wanted = requestedNodes.orElse(savedNodes > 0 ? savedNodes : DEFAULT_NODES);
    if (wanted < savedNodes) {
      throw new Failure(
          "a swarm of %s nodes exists in %s: start it with --nodes %1$s, or remove the directory to start over"
              .formatted(savedNodes, home));
    }
    UpPlan plan = saved.orElseGet(this::firstPlan).grownTo(wanted, Up::isFree);
    plan.write(file);
    return plan;
  }

  private UpPlan firstPlan() {
    boolean docker = engineApi().answersPing();
    terminal.printErr(
        docker
            ? "tasks run as containers on the Docker Engine at " + engine
            : "no Docker Engine answers at " + engine + ": tasks run as plain processes");
    return new UpPlan(docker ? "docker" : "process", List.of());
  }

  private Connection.Local engineApi() {
    return new Connection.Local(
        Path.of(engine.substring("unix://".length())), Duration.ofSeconds(10));
  }

  private void start(UpPlan plan, SwarmSetup setup) throws InterruptedException {
    List<String> options = new ArrayList<>(List.of("--runtime", plan.runtime()));
    boolean docker = plan.runtime().equals("docker");
    if (docker) {
      options.addAll(List.of("--engine", engine, "--networks", "local"));
    }
    Share.Capacity total = docker ? Share.of(engineApi()) : Share.ofThisMachine();
    options.addAll(Share.options(total, nodes.size()));
    for (UpNode node : nodes) {
      if (node.api().answersPing()) {
        terminal.printErr(node.name() + " is already running");
      } else {
        node.start(script, options, Map.of());
      }
    }
    for (UpNode node : nodes) {
      setup.awaitAnswer(node);
      terminal.printErr(node.name() + " answers on unix://" + node.api().socket());
    }
  }

  static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.bind(new InetSocketAddress("127.0.0.1", port));
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  private void printNextSteps(SwarmApi api, boolean containers) throws InterruptedException {
    Path socket = api.socket();
    String host = "unix://" + socket;
    if (!containers) {
      terminal.printErr(
          "tasks are plain processes: a service runs its command, not its image. For containers,"
              + " start a Docker Engine that you may use, remove the services, stop the nodes and"
              + " delete "
              + home);
    }
    List<String> lines = new ArrayList<>(NextSteps.basics(socket));
    NextSteps.example(program, script, Path.of("").toAbsolutePath()).ifPresent(lines::add);
    if (lacksOwnService(api)) {
      lines.addAll(NextSteps.firstService(containers, Up::isFree));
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
    } catch (IOException _) {
      terminal.printErr(
          "docker is not on the PATH; try: curl --unix-socket "
              + ShellWord.argument(socket)
              + " http://x/services");
    }
    terminal.printErr(
        "Ctrl-C stops the nodes%s, not the tasks; the next %s up resumes this swarm"
            .formatted(containers ? " and their published ports" : "", program));
    printLink(api);
  }

  /** Prints a console link, unless the output is logged: the link grants root access. */
  private void printLink(SwarmApi api) {
    String command =
        program
            + " console --data-dir "
            + ShellWord.quoted(String.valueOf(api.socket().getParent()));
    if (ConsoleCommand.isLog(Path.of("/proc/self/fd/1"))) {
      terminal.printErr(
          "this output goes to a log, so it has no link to the console; run: " + command);
      return;
    }
    try {
      LinkGrant grant =
          api.consoleLink(
              new LinkRequest(ConsoleCommand.user(), Optional.empty(), Optional.empty()));
      grant.warning().ifPresent(terminal::printErr);
      terminal.printErr(
          "open the console with this link, once, within 10 minutes; for another one run: "
              + command);
      System.out.println();
      System.out.println("  " + grant.link());
      System.out.println();
    } catch (Failure e) {
      terminal.printErr(
          "no link to the console: " + e.getMessage() + "; try again with: " + command);
    }
  }

  private static boolean lacksOwnService(SwarmApi api) {
    try {
      return !api.hasService(NextSteps.SERVICE);
    } catch (Failure _) {
      return false;
    }
  }

  /** Waits until all nodes that were started here have exited, and reports each exit. */
  private void awaitExits() throws InterruptedException {
    List<UpNode> running = new ArrayList<>(nodes.stream().filter(UpNode::isChildProcess).toList());
    while (!running.isEmpty()) {
      Thread.sleep(POLL);
      for (UpNode node : List.copyOf(running)) {
        Optional<Integer> status = node.exitStatus();
        if (status.isPresent()) {
          running.remove(node);
          reportExit(node, status.get());
        }
      }
    }
  }

  private void reportExit(UpNode node, int status) throws InterruptedException {
    requireNotStopping();
    terminal.printErr(
        "%s exited with status %s (log: %s); run %s up in another terminal to restart it"
            .formatted(node.name(), status, node.logFile(), program));
  }

  /** Ctrl-C may reach the nodes first. Their exit is then no failure to report. */
  private void requireNotStopping() throws InterruptedException {
    if (stopping.await(1, TimeUnit.SECONDS)) {
      throw new InterruptedException("stopping");
    }
  }

  private void stop() {
    stopping.countDown();
    UpNode.stop(nodes, STOP_TIMEOUT);
  }
}
