package dev.waggle.cli.stack;

import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Matches;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(name = "stack rollback")
public final class RollbackCommand extends StackCommand.WithTimeout {
  @Mixin final RolloutOptions rollout = new RolloutOptions();

  @Parameters(index = "0", paramLabel = "NAME")
  @Matches(regex = NAME, expected = "a name from \"docker stack ls\"")
  String stack = "";

  @Parameters(index = "1", arity = "0..1", paramLabel = "REVISION")
  @Matches(regex = "[1-9]\\d{0,17}", expected = "a revision from \"waggle stack history\"")
  Optional<String> revision = Optional.empty();

  @Override
  int run(Invocation call, StackApi api) {
    return new Deployment(stack, rollout, api, call.terminal(), logins(call))
        .rollBack(revision.map(Long::valueOf));
  }
}
