package dev.waggle.cli.backup;

import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Matches;
import dev.waggle.cli.command.SwarmCommand;
import dev.waggle.model.api.RejoinRequest;
import dev.waggle.protocol.Paths;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "rejoin")
public final class RejoinCommand extends SwarmCommand {
  @Parameters(index = "0", paramLabel = "ADDR:PORT")
  @Matches(regex = ".+:.+", expected = "the restored manager's ADDR:PORT")
  String address = "";

  @Option(names = "--back")
  boolean toOriginalSwarm;

  @Override
  public int run(Invocation call) {
    Backups.connect(target.localSocket(call))
        .post(Paths.REJOIN, new RejoinRequest(address, toOriginalSwarm));
    String result =
        toOriginalSwarm
            ? "This node goes back to the swarm at "
                + address
                + ", and keeps the containers that this swarm still wants."
            : "This node rejoins the swarm at " + address + " in a minute or more.";
    call.terminal().print(result);
    return 0;
  }
}
