package dev.waggle.cli.stack.logs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.waggle.cli.command.Duplex;
import dev.waggle.cli.command.Failure;
import dev.waggle.cli.stack.StackChoice;
import dev.waggle.cli.stack.api.StackApi;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The log stream of one service, line by line. */
final class ServiceLog {
  private static final Pattern LINE =
      Pattern.compile("(\\S+) \\S*?(?<=[ ,])com\\.docker\\.swarm\\.task\\.id=(\\w+)\\S* ");
  private static final Pattern NODE =
      Pattern.compile("(?<=[ ,])com\\.docker\\.swarm\\.node\\.id=(\\w+)");

  private final StackApi api;
  private final Service service;
  private final UnaryOperator<String> nodeNames;
  private final Duplex connection;
  private final DataInputStream stream;
  private final Map<String, Replica> replicas = new HashMap<>();

  private record Replica(String slot, boolean hasEnded) {}

  /**
   * @param nodeNames maps a node's id to what the lines show of it
   */
  ServiceLog(StackApi api, Service service, String query, UnaryOperator<String> nodeNames) {
    this.nodeNames = nodeNames;
    this.api = api;
    this.service = service;
    try {
      connection = api.connection().open();
      stream =
          connection.request(
              "GET",
              "/services/"
                  + service.id()
                  + "/logs?stdout=1&stderr=1&timestamps=1&details=1&"
                  + query);
    } catch (IOException e) {
      throw api.connection().unreachable(e);
    }
  }

  Optional<LogLine> next() {
    try {
      boolean tty = service.spec().taskTemplateOrEmpty().containerOrEmpty().tty().orElse(false);
      return (tty
              ? plainLine()
              : Duplex.frame(stream).map(frame -> new String(frame.bytes(), ISO_8859_1)))
          .map(this::parse);
    } catch (IOException _) {
      throw new Failure("lost the connection to " + api.swarm() + ": go on with --since");
    }
  }

  private Optional<String> plainLine() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = stream.read(); next >= 0; next = next == '\n' ? -1 : stream.read()) {
      line.append((char) next);
    }
    return Optional.of(line.toString()).filter(text -> !text.isEmpty());
  }

  private LogLine parse(String raw) {
    String text = raw.endsWith("\n") ? raw.substring(0, raw.length() - 1) : raw;
    String name = StackChoice.shortName(service);
    Matcher head = LINE.matcher(text);
    if (!head.lookingAt()) {
      return new LogLine("", "", name, "", false, text);
    }
    Replica replica = replica(head.group(2));
    Matcher node = NODE.matcher(head.group());
    return new LogLine(
        head.group(1),
        head.group(2),
        name + "." + replica.slot(),
        node.find() ? nodeNames.apply(node.group(1)) : "",
        replica.hasEnded(),
        text.substring(head.end()));
  }

  static int taskWidth(Service service) {
    String slot = service.spec().isReplicated() ? "." + service.spec().replicas() : ".abcd";
    return (StackChoice.shortName(service) + slot).length();
  }

  /** Says whether the task had ended when its first line came. */
  private Replica replica(String id) {
    if (!replicas.containsKey(id) && !service.spec().isJob()) {
      for (Task task : api.tasksOf(service.id().value())) {
        String slot = service.spec().isReplicated() ? Long.toString(task.slot()) : cut(task.key());
        replicas.put(task.key(), new Replica(slot, task.state().isTerminal()));
      }
    }
    return replicas.computeIfAbsent(id, unknown -> new Replica(cut(unknown), false));
  }

  private static String cut(String id) {
    return "%.4s".formatted(id);
  }

  void close() {
    try {
      connection.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
