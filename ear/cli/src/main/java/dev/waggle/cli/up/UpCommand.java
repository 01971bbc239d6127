package dev.waggle.cli.up;

import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Matches;
import dev.waggle.cli.command.Subcommand;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "up")
public final class UpCommand implements Subcommand {

  @Option(names = "--nodes", paramLabel = "N")
  @Matches(regex = "[1-9]?", expected = "a number from 1 to 9")
  Optional<String> nodes = Optional.empty();

  @Override
  public int run(Invocation call) throws InterruptedException {
    new Up(call, nodes.filter(text -> !text.isEmpty()).map(Integer::valueOf)).runUntilStopped();
    return 0;
  }
}
