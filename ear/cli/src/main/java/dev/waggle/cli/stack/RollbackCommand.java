package dev.waggle.cli.stack;

import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Matches;
import dev.waggle.cli.stack.api.StackApi;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(name = "stack rollback")
public final class RollbackCommand extends StackCommand.WithLogins {
  private static final String NUMBER = "[1-9]\\d{0,17}";

  @Mixin final RolloutOptions rollout = new RolloutOptions();

  @Mixin final StackChoice choice = new StackChoice();

  @Parameters(index = "0", arity = "0..1", paramLabel = "NAME")
  @Matches(regex = StackApi.NAME, expected = "a name from \"waggle stack ls\"")
  Optional<String> name = Optional.empty();

  @Parameters(index = "1", arity = "0..1", paramLabel = "REVISION")
  @Matches(regex = NUMBER, expected = "a revision from \"waggle stack history\"")
  Optional<String> revision = Optional.empty();

  @Override
  protected int run(Invocation call, StackApi api) {
    // In "rollback 3" the number is a revision, unless a stack has that name.
    boolean isRevision =
        revision.isEmpty()
            && name.filter(word -> word.matches(NUMBER) && api.status(word).isEmpty()).isPresent();
    String stack = choice.name(call, api, isRevision ? Optional.empty() : name);
    return new Deployment(stack, rollout, api, call.terminal(), registryAuth.logins(call))
        .rollBack((isRevision ? name : revision).map(Long::valueOf));
  }
}
