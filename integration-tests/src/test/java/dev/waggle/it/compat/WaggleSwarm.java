package dev.waggle.it.compat;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/**
 * Runs a Waggle node on each machine in the foreground, as a systemd unit would. On machines
 * without an engine the node uses the process runtime.
 */
public final class WaggleSwarm implements Swarm {
  /** A generous timeout that only turns a hang into a failure. */
  private static final Duration START = Duration.ofMinutes(5);

  private final Hosts hosts;
  private final WaggleBuild first;
  private final Map<Integer, WaggleBuild> replaced = new TreeMap<>();
  private final Map<Integer, Process> processes = new TreeMap<>();
  private IntFunction<Map<String, String>> preparation = _ -> Map.of();

  /** Creates a swarm whose machines all start with the build {@code first}. */
  public WaggleSwarm(Hosts hosts, WaggleBuild first) {
    this.hosts = hosts;
    this.first = first;
  }

  /** Sets the build that the machine's node uses from its next start. */
  public void install(int host, WaggleBuild build) {
    replaced.put(host, build);
  }

  /** Sets a hook that runs before each node start and returns extra environment variables. */
  public void beforeLaunch(IntFunction<Map<String, String>> preparation) {
    this.preparation = preparation;
  }

  @Override
  public Hosts hosts() {
    return hosts;
  }

  @Override
  public Path socket(int host) {
    return dataDirectory(host).resolve("waggle.sock");
  }

  public Path dataDirectory(int host) {
    return hosts.directory(host).resolve("w");
  }

  /** Returns the file with the node's output of all its runs. */
  public Path log(int host) {
    return hosts.directory(host).resolve("node.log");
  }

  @Override
  public void start(int machines) {
    hosts.up(machines);
    for (int host = 1; host <= machines; host++) {
      launch(host);
    }
    for (int host = 1; host <= machines; host++) {
      awaitAnswer(host);
    }
  }

  @Override
  public void powerOn(int host) {
    hosts.powerOn(host);
    launch(host);
    awaitAnswer(host);
  }

  /** Starts the node of a machine and does not wait for anything. */
  public void launch(int host) {
    WaggleBuild build = replaced.getOrDefault(host, first);
    // A session of its own: its id is the process group, which stop() ends as a whole.
    List<String> line = new ArrayList<>(List.of("setsid"));
    line.addAll(
        hosts.on(
            host,
            List.of(
                build.script().toString(),
                "node",
                "--data-dir",
                dataDirectory(host).toString(),
                hosts.haveEngines() ? "--engine" : "--runtime",
                hosts.haveEngines() ? "unix://" + hosts.engineSocket(host) : "process",
                "--listen",
                "0.0.0.0:2377",
                "--advertise",
                hosts.address(host),
                "--hostname",
                hosts.name(host))));
    ProcessBuilder builder =
        new ProcessBuilder(line)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log(host).toFile()));
    builder.environment().putAll(hosts.environment());
    builder.environment().putAll(preparation.apply(host));
    builder.environment().put("WAGGLE_HOME", build.node().toString());
    try {
      processes.put(host, builder.start());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns once the node of that machine answers; fails if it ends before that. */
  public void awaitAnswer(int host) {
    Process process = processes.get(host);
    await("an answer of " + hosts.name(host))
        .atMost(START)
        .until(() -> !process.isAlive() || answers(host));
    if (!process.isAlive()) {
      throw new AssertionError(hosts.name(host) + " ended: exit " + process.exitValue());
    }
  }

  /** Checks for the socket first: the docker CLI takes CPU time from the starting node. */
  private boolean answers(int host) {
    return Files.exists(socket(host)) && new Client(socket(host)).docker("version").ok();
  }

  /** The process id of the JVM of a node that runs. */
  public long jvm(int host) {
    return processes
        .get(host)
        .descendants()
        .filter(process -> process.info().command().orElse("").endsWith("/java"))
        .findFirst()
        .orElseThrow(() -> new AssertionError(hosts.name(host) + " has no JVM"))
        .pid();
  }

  /** Sends a signal to a machine's node, but not to its tasks. */
  public void signal(int host, String name) {
    signal(name, processes.get(host));
  }

  /** Stops the node of a machine by that signal and returns once it has ended. */
  public void end(int host, String signal) {
    // The node is a child of tools/hosts, which may exit before the node does.
    List<ProcessHandle> node = processes.get(host).children().toList();
    signal(host, signal);
    awaitEnd(processes.get(host));
    await("the end of " + hosts.name(host))
        .atMost(START)
        .until(() -> node.stream().noneMatch(ProcessHandle::isAlive));
  }

  @Override
  public void keepLogs(int machines, Path to) throws IOException {
    Swarm.super.keepLogs(machines, to);
    for (int host = 1; host <= machines; host++) {
      hosts.keepLogs(host, "w/log", to);
    }
  }

  @Override
  public void stop() {
    processes.values().forEach(process -> signal("TERM", process));
    processes.values().forEach(WaggleSwarm::awaitEnd);
    hosts.down();
  }

  private static void signal(String name, Process process) {
    if (process.isAlive()) {
      Command.of("kill", "-" + name, "--", "-" + process.pid()).run();
    }
  }

  private static void awaitEnd(Process process) {
    try {
      if (!process.waitFor(30, TimeUnit.SECONDS)) {
        signal("KILL", process);
      }
    } catch (InterruptedException _) {
      signal("KILL", process);
      Thread.currentThread().interrupt();
    }
  }
}
