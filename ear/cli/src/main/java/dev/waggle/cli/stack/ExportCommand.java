package dev.waggle.cli.stack;

import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Matches;
import dev.waggle.cli.stack.api.Exit;
import dev.waggle.cli.stack.api.StackApi;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "stack export")
public final class ExportCommand extends StackCommand {

  @Mixin final StackChoice choice = new StackChoice();

  @Parameters(index = "0", arity = "0..1", paramLabel = "NAME")
  @Matches(regex = StackApi.NAME, expected = "a name from \"waggle stack ls\"")
  Optional<String> name = Optional.empty();

  @Option(names = "--values")
  boolean values;

  @Override
  protected int run(Invocation call, StackApi api) {
    call.terminal()
        .printDocument(
            api.get(choice.name(call, api, name), values ? "export?values=true" : "export"));
    return Exit.DONE;
  }
}
