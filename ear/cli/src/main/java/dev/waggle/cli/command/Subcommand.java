package dev.waggle.cli.command;

import dev.waggle.node.backup.BadBackup;
import java.util.Map;

/** A command. Its help and its examples are in {@code help.properties}. */
public interface Subcommand {
  /** Returns the exit status, or throws a {@link Failure}. */
  int run(Invocation call) throws InterruptedException, BadBackup;

  /** Prints last words, however the command has ended. */
  default void finish(Terminal terminal) {}

  /** Returns advice for unsupported options, keyed by a regular expression for their names. */
  default Map<String, String> alternatives() {
    return Map.of();
  }
}
