package dev.waggle.cli.stack;

import dev.waggle.cli.command.Matches;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options of the commands that start a rollout. */
public final class RolloutOptions {
  @Option(names = "--check", paramLabel = "CHECK")
  Optional<String> check = Optional.empty();

  @Option(
      names = {"-m", "--message"},
      paramLabel = "TEXT")
  @Matches(regex = "(?s).*", expected = "a value")
  public Optional<String> message = Optional.empty();

  @Option(names = {"-y", "--yes"})
  boolean yes;

  @Option(names = "--use-data", paramLabel = "NAMES")
  List<String> useData = new ArrayList<>();

  @Option(names = {"-q", "--quiet"})
  boolean quiet;

  @Option(names = {"-d", "--detach"})
  boolean detach;
}
