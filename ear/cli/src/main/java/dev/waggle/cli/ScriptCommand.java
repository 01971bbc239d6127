package dev.waggle.cli;

import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Subcommand;
import dev.waggle.cli.command.Target;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/** Commands that {@code bin/waggle} runs without Java, declared here for help and completion. */
abstract class ScriptCommand implements Subcommand {
  private static final String NODE_OPTIONS =
      """
      data-dir=DIR socket-group=NAME listen=ADDR:PORT raft-port=PORT advertise=ADDR
      engine=unix:///PATH runtime=docker|process networks=mesh|local join=TOKEN@ADDR:PORT
      hostname=NAME cpus=N memory=SIZE moved accept-cut=NAME console=ADDR:PORT console-cert=FILE
      console-key=FILE metrics=ADDR:PORT usage=on|off heap=SIZE\
      """;

  static void addNodeOptions(CommandSpec model) {
    for (String row : NODE_OPTIONS.split("\\s", -1)) {
      String[] term = row.split("=", 2);
      OptionSpec.Builder option = OptionSpec.builder("--" + term[0]);
      if (term.length == 2) {
        option.type(String.class).paramLabel(term[1]);
      }
      if (model.findOption(term[0]) == null) {
        model.addOption(option.build());
      }
    }
  }

  @Override
  public int run(Invocation call) {
    call.requireServer();
    throw new IllegalStateException("bin/waggle runs this command itself");
  }

  @Command(name = "node")
  static final class Node extends ScriptCommand {}

  @Command(name = "prepare")
  static final class Prepare extends ScriptCommand {}

  @Command(name = "clean")
  static final class Clean extends ScriptCommand {
    @Mixin final Target target = new Target();

    @Option(names = "--engine", paramLabel = "unix:///PATH")
    String engine = "";

    @Option(names = "--force")
    boolean force;
  }

  @Command(name = "version")
  static final class Version extends ScriptCommand {}
}
