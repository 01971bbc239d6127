package dev.waggle.it.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.it.compat.Command;
import dev.waggle.it.container.Trees;
import dev.waggle.it.container.UnixHttp;
import dev.waggle.manager.core.state.decision.LeaderErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Three managers of {@code bin/waggle up}, whose tasks are plain processes. */
final class UpSwarm implements AutoCloseable {
  static final List<Integer> NODES = List.of(1, 2, 3);

  /** A generous timeout that only turns a hang into a failure. */
  private static final Duration TIMEOUT = Duration.ofMinutes(8);

  private static final Path SCRIPT = Path.of(System.getProperty("waggle.root"), "bin/waggle");
  private static final Pattern LINK = Pattern.compile("https?://\\S+/ui/#\\S+");

  private final Path dir;
  private final List<Process> ups = new ArrayList<>();

  UpSwarm() throws IOException {
    dir = Files.createTempDirectory("wgc");
  }

  /** Starts the nodes that do not run, and returns the printed sign-in link. */
  String up() throws IOException {
    ProcessBuilder builder = new ProcessBuilder(SCRIPT.toString(), "up").redirectErrorStream(true);
    builder.environment().keySet().removeIf(name -> name.startsWith("WAGGLE_"));
    builder.environment().putAll(environment());
    Process up = builder.start();
    ups.add(up);
    // Through a pipe: the command writes no link into a file.
    List<String> lines = new CopyOnWriteArrayList<>();
    Thread reader = new Thread(() -> up.inputReader().lines().forEach(lines::add));
    reader.setDaemon(true);
    reader.start();
    await("the link of bin/waggle up")
        .atMost(TIMEOUT)
        .until(() -> !reader.isAlive() || lines.stream().anyMatch(LINK.asPredicate()));
    return linkIn(String.join("\n", lines));
  }

  private Map<String, String> environment() {
    return Map.of(
        "XDG_STATE_HOME", dir.toString(),
        "WAGGLE_ENGINE", "unix://" + dir.resolve("no-engine.sock"),
        "WAGGLE_HOME", System.getProperty("waggle.node.dir"));
  }

  private static String linkIn(String output) {
    Matcher link = LINK.matcher(output);
    assertThat(link.find()).as("a link in: %s", output).isTrue();
    return link.group();
  }

  /** A link from {@code bin/waggle console} on that node. */
  String link(int node, String name, String role) {
    return linkIn(console(node, "--as", name, "--role", role));
  }

  /** What {@code bin/waggle console} prints on that node. */
  String console(int node, String... arguments) {
    List<String> words = new ArrayList<>(List.of(SCRIPT.toString(), "console"));
    words.addAll(List.of(arguments));
    words.addAll(List.of("--data-dir", data(node).toString()));
    return new Command(words, environment()).run().required();
  }

  private Path data(int node) {
    return dir.resolve("waggle/up/" + node);
  }

  /** What all nodes have logged. */
  String logs() throws IOException {
    StringBuilder all = new StringBuilder();
    for (int node : NODES) {
      all.append(Files.readString(data(node).resolve("log/server.0.log")));
      all.append(Files.readString(data(node).resolveSibling(node + ".log")));
    }
    return all.toString();
  }

  static String name(int node) {
    return "waggle-" + node;
  }

  UnixHttp api(int node) {
    return new UnixHttp(data(node).resolve("waggle.sock"));
  }

  JsonNode get(String path) {
    return send("GET", path, "");
  }

  /**
   * Sends a request to the first node and asserts success. Retries if it is refused during an
   * election, which a busy machine can cause by pausing the leader.
   */
  JsonNode send(String method, String path, String json) {
    UnixHttp.Answer answer =
        await("a leader")
            .pollDelay(Duration.ZERO)
            .pollInSameThread()
            .until(() -> api(1).send(method, path, json), given -> !metElection(given));
    assertThat(answer.status()).as("%s %s: %s", method, path, answer.body()).isLessThan(300);
    return answer.json();
  }

  private static boolean metElection(UnixHttp.Answer answer) {
    return answer.status() >= 500
        && Stream.of(LeaderErrors.NO_LEADER, LeaderErrors.LOST_LEADERSHIP)
            .anyMatch(refusal -> answer.body().contains(refusal.message()));
  }

  int leader() {
    return NODES.stream()
        .filter(node -> get("/nodes/" + name(node)).at("/ManagerStatus/Leader").asBoolean())
        .findFirst()
        .orElseThrow();
  }

  ProcessHandle process(int node) {
    String mark = "-Dwaggle.data.dir=" + data(node);
    return ups.stream()
        .flatMap(Process::children)
        .filter(child -> commandLine(child).contains(mark))
        .findFirst()
        .orElseThrow(() -> new AssertionError(name(node) + " does not run"));
  }

  private static List<String> commandLine(ProcessHandle process) {
    try {
      return List.of(Files.readString(Path.of("/proc/" + process.pid() + "/cmdline")).split("\0"));
    } catch (IOException _) {
      return List.of();
    }
  }

  void kill(int node) {
    ProcessHandle process = process(node);
    process.destroyForcibly();
    await().until(() -> !process.isAlive());
  }

  void whileFrozen(int node, Runnable action) {
    long pid = process(node).pid();
    new Command(List.of("sh", "-c", "kill -STOP " + pid), Map.of()).run().required();
    try {
      action.run();
    } finally {
      new Command(List.of("sh", "-c", "kill -CONT " + pid), Map.of()).run().required();
    }
  }

  void stop(int node) {
    ProcessHandle process = process(node);
    process.destroy();
    await().atMost(TIMEOUT).until(() -> !process.isAlive());
  }

  /** Finds the task processes that outlive their nodes, by this directory in their arguments. */
  private List<ProcessHandle> remaining() {
    return ProcessHandle.allProcesses()
        .filter(process -> commandLine(process).stream().anyMatch(word -> word.contains(dir + "/")))
        .flatMap(process -> Stream.concat(Stream.of(process), process.descendants()))
        .toList();
  }

  @Override
  public void close() {

    try {
      ups.forEach(up -> up.toHandle().destroy());
      for (Process up : ups) {
        if (!up.waitFor(1, TimeUnit.MINUTES)) {
          up.destroyForcibly();
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      remaining().forEach(ProcessHandle::destroyForcibly);
      Trees.delete(dir);
    }
  }
}
