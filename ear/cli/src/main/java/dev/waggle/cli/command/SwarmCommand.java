package dev.waggle.cli.command;

import dev.waggle.model.meta.Printable;
import picocli.CommandLine.Mixin;

/** A command that uses a node. */
public abstract class SwarmCommand implements Subcommand {
  @Mixin protected final Target target = new Target();

  @Override
  public void finish(Terminal terminal) {
    target.warnings.forEach(text -> terminal.printErr("warning: " + Printable.line(text)));
  }
}
