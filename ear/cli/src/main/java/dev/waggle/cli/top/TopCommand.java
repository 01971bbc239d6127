package dev.waggle.cli.top;

import dev.waggle.cli.command.Connection;
import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Terminal;
import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.model.usage.UsageAnswer;
import dev.waggle.model.usage.UsageReport;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Runs {@code waggle top}. */
public final class TopCommand {
  private final TopLine line;
  private final Connection connection;
  private final Terminal terminal;
  private final Optional<Screen> screen;

  private TopCommand(TopLine line, Connection connection, Invocation typed) {
    this.line = line;
    this.connection = connection;
    this.terminal = typed.terminal();
    this.screen = Screen.of(typed.settings().getOrDefault("screen", "")).filter(any -> !line.json);
  }

  public static void main(String[] arguments) {
    System.exit(run(Invocation.of(arguments), TopCommand::pause));
  }

  private static boolean pause() {
    LockSupport.parkNanos(UsageReport.PERIOD.dividedBy(2).toNanos());
    return true;
  }

  /**
   * @param again waits, and says whether {@code --watch} goes on
   */
  static int run(Invocation typed, BooleanSupplier again) {
    try {
      TopLine line = new TopLine(typed.words());
      try (Connection connection = Connection.of(typed.caller(), line.dataDirectory)) {
        TopCommand top = new TopCommand(line, connection, typed);
        top.show();
        // Java ignores SIGPIPE, so only this ends a watch whose reader is gone.
        while (line.watch && !typed.terminal().out().checkError() && again.getAsBoolean()) {
          top.refresh();
        }
      }
      return 0;
    } catch (Failure e) {
      typed.terminal().say(String.valueOf(e.getMessage()));
      return e.status;
    }
  }

  /** A watch outlasts an election or a restart, and shows no old figures meanwhile. */
  private void refresh() {
    try {
      show();
    } catch (Failure e) {
      clear();
      terminal.say("trying again: " + e.getMessage());
    }
  }

  private void show() throws Failure {
    try {
      String json = connection.fromLeader(line.path());
      UsageAnswer usage = EngineJson.api().fromJson(json, UsageAnswer.class);
      if (line.json) {
        terminal.printDocument(json);
      } else if (line.watch) {
        draw(usage);
      } else {
        TopText.of(usage, line).forEach(terminal::print);
      }
    } catch (MalformedJsonException e) {
      throw Failure.of(e);
    }
  }

  private void draw(UsageAnswer usage) {
    List<String> lines = new ArrayList<>(TopText.of(usage, line));
    lines.add(0, "Usage at " + usage.at().truncatedTo(ChronoUnit.SECONDS));
    clear();
    if (screen.isPresent()) {
      screen.get().fit(lines).forEach(terminal::print);
    } else {
      lines.forEach(terminal::print);
      terminal.print("");
    }
  }

  private void clear() {
    screen.ifPresent(any -> terminal.out().print(Screen.CLEAR));
  }
}
