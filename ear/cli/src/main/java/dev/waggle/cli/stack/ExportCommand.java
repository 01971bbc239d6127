package dev.waggle.cli.stack;

import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Matches;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(name = "stack export")
public final class ExportCommand extends StackCommand {

  @Parameters(index = "0", paramLabel = "NAME")
  @Matches(regex = NAME, expected = "a name from \"docker stack ls\"")
  String stack = "";

  @Override
  int run(Invocation call, StackApi api) {
    call.terminal().printDocument(api.get(stack, "export"));
    return Exit.DONE;
  }
}
