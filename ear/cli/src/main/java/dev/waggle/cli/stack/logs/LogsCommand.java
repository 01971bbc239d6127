package dev.waggle.cli.stack.logs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Matches;
import dev.waggle.cli.command.Terminal;
import dev.waggle.cli.stack.StackChoice;
import dev.waggle.cli.stack.StackCommand;
import dev.waggle.cli.stack.api.Exit;
import dev.waggle.cli.stack.api.StackApi;
import dev.waggle.json.EngineJson;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.node.Threads;
import dev.waggle.protocol.logs.LogSearch;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "stack logs")
public final class LogsCommand extends StackCommand {
  /** How many lines of each task both a search and the logs that follow it may have. */
  private static final int OVERLAP_LINES = 100;

  @Mixin final StackChoice stack = new StackChoice();

  @Parameters(paramLabel = "SERVICE")
  List<String> names = new ArrayList<>();

  @Option(names = {"-f", "--follow"})
  boolean follow;

  @Option(
      names = {"-n", "--tail"},
      paramLabel = "LINES")
  @Matches(regex = "all|\\d{1,9}", expected = "a number, or all")
  String tail = "all";

  @Mixin final SearchOptions search = new SearchOptions();

  @Option(names = {"-t", "--timestamps"})
  boolean timestamps;

  @Option(names = "--index", paramLabel = "N")
  @Matches(regex = "[1-9]\\d{0,8}", expected = "a replica's number, from 1")
  Optional<String> index = Optional.empty();

  @Option(names = "--no-log-prefix")
  boolean noPrefix;

  @Option(names = "--no-color")
  boolean noColour;

  @Option(names = "--show-node")
  boolean showNode;

  private final Map<String, String> nodeNames = new ConcurrentHashMap<>();

  private record Next(ServiceLog log, LogLine line) {}

  @Override
  protected int run(Invocation call, StackApi api) {
    LogSearch.Lines wanted = search.lines(Instant.now());
    if (follow && search.until.isPresent()) {
      throw Failure.usage("--follow has no end: leave out it or --until");
    }
    if (search.isSearch()) {
      search(call, api, wanted);
    } else {
      List<Service> services = stack.services(call, api, names);
      Predicate<LogLine> print = printer(services, call.terminal());
      withLogs(
          api,
          services,
          tail,
          wanted,
          logs -> {
            if (follow) {
              follow(logs, print);
            } else {
              merge(logs, print);
            }
          });
    }
    return call.terminal().out().checkError() ? Exit.REFUSED : Exit.DONE;
  }

  private void search(Invocation call, StackApi api, LogSearch.Lines wanted) {
    String name = stack.name(call, api);
    FoundLines found = new FoundLines(api, name, names);
    String query = SearchOptions.query(wanted) + "&tail=" + tail;
    Consumer<String> warn = call.terminal()::printWarning;
    if (follow) {
      List<Service> services = stack.services(call, api, names);
      Predicate<LogLine> print = printer(services, call.terminal());
      FollowedLines later = new FollowedLines(wanted);
      withLogs(
          api,
          services,
          Integer.toString(tail.matches("0+") ? 0 : OVERLAP_LINES),
          wanted,
          logs -> {
            found.read(query, print.and(later::onFound), warn);
            if (!call.terminal().out().checkError()) {
              follow(logs, line -> later.select(line).stream().allMatch(print));
            }
          });
      return;
    }
    // Only a try, because a search needs no leader.
    Optional<List<Service>> deployed = api.tryServicesOf(name);
    Predicate<LogLine> print = printer(deployed.orElse(List.of()), call.terminal());
    found.read(query, print, warn);
    if (!call.terminal().out().checkError()) {
      deployed.ifPresent(found::requireKnownNames);
    }
  }

  private void withLogs(
      StackApi api,
      List<Service> services,
      String lines,
      LogSearch.Lines wanted,
      Consumer<List<ServiceLog>> read) {
    String query =
        "follow=%s&tail=%s&since=%s"
            .formatted(follow, lines, SearchOptions.seconds(wanted.sinceNanos()));
    List<ServiceLog> logs = new ArrayList<>();
    try {
      // One at a time: over ssh each is a login.
      services.forEach(
          service -> logs.add(new ServiceLog(api, service, query, id -> nodeName(api, id))));
      read.accept(logs);
    } finally {
      logs.forEach(ServiceLog::close);
    }
  }

  /** A stack's key may not read nodes, and sees their ids. */
  private String nodeName(StackApi api, String id) {
    return showNode
        ? nodeNames.computeIfAbsent(
            id,
            _ ->
                api.tryGet("/nodes/" + id)
                    .map(json ->
                        Printable.line(EngineJson.api().fromJson(json, Node.class).hostname()))
                    .orElse(id))
        : id;
  }

  /** Prints lines in the order of time. Returns false as soon as {@code print} does. */
  private static boolean merge(List<ServiceLog> logs, Predicate<LogLine> print) {
    PriorityQueue<Next> next = new PriorityQueue<>(Comparator.comparing(it -> it.line().time()));
    Consumer<ServiceLog> read = log -> log.next().ifPresent(line -> next.add(new Next(log, line)));
    logs.forEach(read);
    while (!next.isEmpty() && print.test(next.element().line())) {
      read.accept(next.remove().log());
    }
    return next.isEmpty();
  }

  /** Prints lines as they come, until all logs have ended or one fails. */
  private static void follow(List<ServiceLog> logs, Predicate<LogLine> print) {
    CompletableFuture<Optional<RuntimeException>> end = new CompletableFuture<>();
    AtomicInteger open = new AtomicInteger(logs.size());
    for (ServiceLog log : logs) {
      Runnable copy =
          () -> {
            try {
              if (!merge(List.of(log), print) || open.decrementAndGet() == 0) {
                end.complete(Optional.empty());
              }
            } catch (RuntimeException e) {
              end.complete(Optional.of(e));
            }
          };
      Threads.daemon("waggle-logs", copy).start();
    }
    if (!logs.isEmpty() && end.join().isPresent()) {
      throw end.join().get();
    }
  }

  private Predicate<LogLine> printer(List<Service> services, Terminal terminal) {
    int width = services.stream().mapToInt(ServiceLog::taskWidth).max().orElse(0);
    return line -> print(line, width, terminal);
  }

  private boolean print(LogLine line, int width, Terminal terminal) {
    if (index.isEmpty() || line.replica().endsWith("." + index.get())) {
      String node = showNode && !line.node().isEmpty() ? "@" + line.node() : "";
      String task = line.replica() + node + (line.hasEnded() ? " (ended)" : "");
      String prefix =
          noPrefix
              ? ""
              : task + " ".repeat(Math.max(0, width + node.length() - task.length())) + " | ";
      if (terminal.coloured() && !noColour) {
        prefix =
            "\033[" + (32 + Math.floorMod(line.replica().hashCode(), 5)) + "m" + prefix + "\033[0m";
      }
      terminal
          .out()
          .writeBytes(
              (prefix + (timestamps ? line.time() + " " : "") + line.text() + "\n")
                  .getBytes(ISO_8859_1));
    }
    return !terminal.out().checkError();
  }
}
