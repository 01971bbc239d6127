package dev.waggle.cli.policy;

import dev.waggle.cli.command.Connection;
import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Matches;
import dev.waggle.cli.command.SwarmCommand;
import dev.waggle.cli.stack.StackChoice;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.values.Environments;
import dev.waggle.protocol.Paths;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "explain")
public final class ExplainCommand extends SwarmCommand {
  @Parameters(arity = "0..1", paramLabel = "SERVICE")
  @Matches(regex = "\\w[\\w.-]*", expected = "a name or ID from \"docker service ls\"")
  String service = "";

  @Option(names = "--env", paramLabel = "NAME", descriptionKey = "environment")
  @Matches(regex = Environments.NAME, expected = Environments.EXPECTED)
  Optional<String> environment = Optional.empty();

  @Option(names = "--rebalance")
  boolean rebalance;

  @Option(names = "--nodes")
  boolean nodes;

  @Override
  public int run(Invocation call) {
    Failure.require(
        nodes ? !rebalance : rebalance == service.isEmpty(),
        "explain needs either one service, --nodes or --rebalance");
    try (Connection leader = target.localFirst(call)) {
      for (String line : lines(call, leader)) { // a server's terminal may show only ASCII
        call.terminal().print(line.replace("→", "->").replace(Printable.ELLIPSIS, "..."));
      }
      return 0;
    }
  }

  private List<String> lines(Invocation call, Connection leader) {
    if (nodes) {
      return leader.get(Paths.OUTAGES + "?node=" + service, OutagesAnswer.class).lines();
    }
    if (rebalance) {
      return leader.get(Paths.REBALANCE, RebalanceAnswer.class).lines();
    }
    String name = StackChoice.fullName(call, leader, service, environment);
    return leader.get(Paths.EXPLAIN_SERVICE.replace("{id}", name), ServiceAnswer.class).lines();
  }
}
