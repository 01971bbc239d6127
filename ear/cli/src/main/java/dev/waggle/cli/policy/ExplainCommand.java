package dev.waggle.cli.policy;

import dev.waggle.cli.command.Connection;
import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Matches;
import dev.waggle.cli.command.SwarmCommand;
import dev.waggle.cli.stack.StackChoice;
import dev.waggle.model.meta.Printable;
import dev.waggle.protocol.Paths;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "explain")
public final class ExplainCommand extends SwarmCommand {
  @Parameters(arity = "0..1", paramLabel = "SERVICE")
  @Matches(regex = "\\w[\\w.-]*", expected = "a name or ID from \"docker service ls\"")
  String service = "";

  @Option(names = "--rebalance")
  boolean rebalance;

  @Override
  public int run(Invocation call) {
    Failure.require(
        rebalance == service.isEmpty(), "explain needs either one service or --rebalance");
    try (Connection leader = target.localFirst(call)) {
      List<String> lines =
          rebalance
              ? leader.get(Paths.REBALANCE, RebalanceAnswer.class).lines()
              : leader
                  .get(
                      Paths.EXPLAIN_SERVICE.replace(
                          "{id}", StackChoice.fullName(call, leader, service)),
                      ServiceAnswer.class)
                  .lines();
      for (String line : lines) { // a server's terminal may show only ASCII
        call.terminal().print(line.replace("→", "->").replace(Printable.ELLIPSIS, "..."));
      }
      return 0;
    }
  }
}
