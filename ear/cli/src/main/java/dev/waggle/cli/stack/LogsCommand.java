package dev.waggle.cli.stack;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Matches;
import dev.waggle.cli.command.Terminal;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.GoDuration;
import dev.waggle.node.Threads;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "stack logs")
public final class LogsCommand extends StackCommand {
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

  @Option(names = "--since", paramLabel = "TIME")
  String since = "0";

  @Option(names = {"-t", "--timestamps"})
  boolean timestamps;

  @Option(names = "--index", paramLabel = "N")
  @Matches(regex = "[1-9]\\d{0,8}", expected = "a replica's number, from 1")
  Optional<String> index = Optional.empty();

  @Option(names = "--no-log-prefix")
  boolean noPrefix;

  @Option(names = "--no-color")
  boolean noColour;

  @Override
  int run(Invocation call, StackApi api) {
    String query = "follow=%s&tail=%s&since=%s".formatted(follow, tail, sinceSeconds());
    List<Service> services = stack.services(call, api, names);
    int width = services.stream().mapToInt(ServiceLog::taskWidth).max().orElse(0);
    Predicate<ServiceLog.Line> print = line -> print(line, width, call.terminal());
    List<ServiceLog> logs = new ArrayList<>();
    try {
      // One at a time: over ssh each is a login.
      services.forEach(service -> logs.add(new ServiceLog(api, service, query)));
      if (follow) {
        follow(logs, print);
      } else {
        merge(logs, print);
      }
      return call.terminal().out().checkError() ? Exit.REFUSED : Exit.DONE;
    } finally {
      logs.forEach(ServiceLog::close);
    }
  }

  /** Prints lines in the order of time. Returns false as soon as {@code print} does. */
  private static boolean merge(List<ServiceLog> logs, Predicate<ServiceLog.Line> print) {
    PriorityQueue<ServiceLog.Line> next =
        new PriorityQueue<>(Comparator.comparing(ServiceLog.Line::time));
    logs.forEach(log -> log.next().ifPresent(next::add));
    while (!next.isEmpty() && print.test(next.element())) {
      next.remove().log().next().ifPresent(next::add);
    }
    return next.isEmpty();
  }

  /** Prints lines as they come, until all logs have ended or one fails. */
  private static void follow(List<ServiceLog> logs, Predicate<ServiceLog.Line> print) {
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

  private boolean print(ServiceLog.Line line, int width, Terminal terminal) {
    if (index.isEmpty() || line.task().endsWith("." + index.get())) {
      String task = line.task() + (line.hasEnded() ? " (ended)" : "");
      String prefix = noPrefix ? "" : task + " ".repeat(Math.max(0, width - task.length())) + " | ";
      if (terminal.coloured() && !noColour) {
        prefix =
            "\033[" + (32 + Math.floorMod(line.task().hashCode(), 5)) + "m" + prefix + "\033[0m";
      }
      terminal
          .out()
          .writeBytes(
              (prefix + (timestamps ? line.time() + " " : "") + line.text() + "\n")
                  .getBytes(ISO_8859_1));
    }
    return !terminal.out().checkError();
  }

  private String sinceSeconds() {
    if (since.matches("\\d+(\\.\\d+)?")) {
      return since;
    }
    try {
      DateTimeFormatter format = DateTimeFormatter.ISO_DATE_TIME.withZone(ZoneId.systemDefault());
      Instant time =
          GoDuration.parse(since)
              .map(Instant.now()::minus)
              .orElseGet(
                  () ->
                      format.parse(since.contains("T") ? since : since + "T00:00", Instant::from));
      return String.format(Locale.ROOT, "%d.%09d", time.getEpochSecond(), time.getNano());
    } catch (DateTimeException e) {
      throw Failure.usage("--since needs a duration or a time, like 10m or 2026-01-02T13:23:37Z");
    }
  }
}
