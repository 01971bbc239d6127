package dev.waggle.cli.top;

import dev.waggle.cli.command.Connection;
import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Matches;
import dev.waggle.cli.command.SwarmCommand;
import dev.waggle.cli.command.Terminal;
import dev.waggle.cli.stack.StackChoice;
import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.model.usage.UsageAnswer;
import dev.waggle.model.usage.UsageReport;
import dev.waggle.model.values.Environments;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(name = "top")
public final class TopCommand extends SwarmCommand {
  @Mixin final TopQuery query = new TopQuery();

  @Option(names = "--env", paramLabel = "NAME", descriptionKey = "environment")
  @Matches(regex = Environments.NAME, expected = Environments.EXPECTED)
  Optional<String> environment = Optional.empty();

  @Option(names = "--json")
  boolean json;

  @Option(names = "--watch")
  boolean watch;

  /** Waits, and says whether {@code --watch} goes on. Tests replace it. */
  BooleanSupplier awaitRefresh = TopCommand::pause;

  private static boolean pause() {
    LockSupport.parkNanos(UsageReport.PERIOD.dividedBy(2).toNanos());
    return true;
  }

  @Override
  public Map<String, String> alternatives() {
    return Map.of("--format", "use --json");
  }

  @Override
  public int run(Invocation call) {
    Terminal terminal = call.terminal();
    Optional<Screen> screen =
        !json && call.caller().hasAnsiTerminal()
            ? Screen.of(call.settings().getOrDefault("stdout", ""))
            : Optional.empty();
    try (Connection connection = target.dockerTarget(call.caller())) {
      query.service =
          query.service.map(name -> StackChoice.fullName(call, connection, name, environment));
      if (query.service.isEmpty()) {
        environment.ifPresent(name -> query.stacks.add(StackChoice.ofEnvironment(call, name)));
      }
      show(connection.get(query.path()), terminal, screen);
      // Java ignores SIGPIPE, so only checkError() ends a watch whose pipe was closed.
      while (watch && !terminal.out().checkError() && awaitRefresh.getAsBoolean()) {
        try {
          show(connection.get(query.path()), terminal, screen);
        } catch (Failure | MalformedJsonException e) {
          // A watch outlasts an election or a restart, and shows no old figures meanwhile.
          screen.ifPresent(_ -> terminal.out().print(Screen.CLEAR));
          terminal.printErr("trying again: " + e.getMessage());
        }
      }
    }
    return 0;
  }

  private void show(String answer, Terminal terminal, Optional<Screen> screen) {
    UsageAnswer usage = EngineJson.api().fromJson(answer, UsageAnswer.class);
    if (json) {
      terminal.printDocument(answer);
      return;
    }
    List<String> lines = new ArrayList<>(TopText.of(usage, query));
    if (watch) {
      lines.add(0, "Usage at " + usage.at().truncatedTo(ChronoUnit.SECONDS));
      if (screen.isPresent()) {
        terminal.out().print(Screen.CLEAR);
        lines = screen.get().fit(lines);
      } else {
        lines.add("");
      }
    }
    lines.forEach(terminal::print);
  }
}
