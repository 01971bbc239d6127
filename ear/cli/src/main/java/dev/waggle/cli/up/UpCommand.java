package dev.waggle.cli.up;

import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Matches;
import dev.waggle.cli.command.Subcommand;
import dev.waggle.model.stack.StackSource;
import java.io.File;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "up")
public final class UpCommand implements Subcommand {
  public static final String MEANING =
      "\"waggle up\" starts a swarm on this machine, to try Waggle";

  @Option(names = "--nodes", paramLabel = "N")
  @Matches(regex = "[1-9]?", expected = "a number from 1 to 9")
  Optional<String> nodes = Optional.empty();

  @Override
  public int run(Invocation call) throws InterruptedException {
    if (StackSource.DEFAULT_FILES.stream()
        .anyMatch(name -> new File(call.caller().workingDirectory(), name).exists())) {
      call.terminal().printErr(MEANING + ". To run this project, use \"waggle stack deploy\"");
    }
    new Up(call, nodes.filter(text -> !text.isEmpty()).map(Integer::valueOf)).runUntilStopped();
    return 0;
  }
}
