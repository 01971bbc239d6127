package dev.waggle.cli.command;

import picocli.CommandLine.Mixin;

/** A command that uses a node. */
public abstract class SwarmCommand implements Subcommand {
  @Mixin protected final Target target = new Target();
}
