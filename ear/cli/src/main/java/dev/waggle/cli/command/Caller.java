package dev.waggle.cli.command;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Where the command was typed.
 *
 * @param nodeDirectory the user's default data directory
 * @param docker the program of that name
 */
public record Caller(
    Path directory, Map<String, String> environment, Path nodeDirectory, String docker) {
  /** As for {@code docker}, an empty variable is not set. */
  public Optional<String> setting(String name) {
    return Optional.ofNullable(environment.get(name)).filter(value -> !value.isEmpty());
  }

  public boolean hasAnsiTerminal() {
    return !setting("TERM").orElse("dumb").equals("dumb");
  }

  @Override
  public String toString() {
    return "Caller in " + directory;
  }
}
