package dev.waggle.cli.up;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.cli.command.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A node of {@code up}: its directory, and its process if this run started it. */
final class UpNode {
  private final int number;
  private final Path directory;
  private final String address;
  private final SwarmApi api;
  private volatile @Nullable Process process;

  UpNode(int number, Path parent, long port) {
    this.number = number;
    this.directory = parent.resolve(Integer.toString(number));
    this.address = "127.0.0.1:" + port;
    this.api = new SwarmApi(directory.resolve("waggle.sock"));
  }

  String name() {
    return "waggle-" + number;
  }

  String address() {
    return address;
  }

  SwarmApi api() {
    return api;
  }

  Path logFile() {
    return directory.resolveSibling(number + ".log");
  }

  /** Runs {@code waggle node} with these further options and variables. */
  void start(Path script, List<String> options, Map<String, String> environment) {
    List<String> command = new ArrayList<>(List.of(script.toString(), "node"));
    command.addAll(List.of("--data-dir", directory.toString(), "--listen", address));
    command.addAll(List.of("--advertise", "127.0.0.1", "--hostname", name()));
    command.addAll(options);
    try {
      Files.createDirectories(directory.getParent());
      ProcessBuilder builder =
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(logFile().toFile())
              .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()));
      builder.environment().putAll(environment);
      process = builder.start();
    } catch (IOException e) {
      throw Failure.of("cannot run " + script, e);
    }
  }

  boolean isChildProcess() {
    return process != null;
  }

  /** The exit status, once the process that this {@code up} started has ended. */
  Optional<Integer> exitStatus() {
    Process started = process;
    return started == null || started.isAlive()
        ? Optional.empty()
        : Optional.of(started.exitValue());
  }

  /** Returns the last line of the node's output, which explains an exit. */
  String lastLine() {
    try {
      List<String> lines = Files.readAllLines(logFile(), UTF_8);
      return lines.isEmpty() ? "it printed nothing" : lines.getLast();
    } catch (IOException e) {
      return "cannot read its log: " + e.getMessage();
    }
  }

  /** A {@link NodeWait.Check} for the node's first answer. Fails if the node has exited. */
  String missingAnswer() {
    if (api.answersPing()) {
      return "";
    }
    if (exitStatus().isPresent()) {
      String why = lastLine().replaceFirst("^waggle: ", "");
      throw new Failure(name() + " did not start: " + why + " (log: " + logFile() + ")");
    }
    return name() + " to answer (log: " + logFile() + ")";
  }

  /** Zero for a node that this run did not start. */
  Duration processorTime() {
    Process started = process;
    return started == null
        ? Duration.ZERO
        : started.info().totalCpuDuration().orElse(Duration.ZERO);
  }

  /** Stops the nodes that this process started, and kills those that exceed the limit. */
  static void stop(List<UpNode> nodes, Duration limit) {
    nodes.forEach(UpNode::stop);
    try {
      for (UpNode node : nodes) {
        node.awaitStop(limit);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void stop() {
    Process started = process;
    if (started != null) {
      started.destroy();
    }
  }

  private void awaitStop(Duration limit) throws InterruptedException {
    Process started = process;
    if (started != null && !started.waitFor(limit)) {
      started.destroyForcibly().waitFor();
    }
  }
}
