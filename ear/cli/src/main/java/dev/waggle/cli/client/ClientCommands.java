package dev.waggle.cli.client;

import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Matches;
import dev.waggle.cli.command.SwarmCommand;
import dev.waggle.model.api.ClientSummary;
import dev.waggle.protocol.Paths;
import java.io.PrintStream;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The commands for existing client certificates. */
public final class ClientCommands {
  static final String NAME = "[a-zA-Z0-9][a-zA-Z0-9._-]{0,62}";

  private ClientCommands() {}

  @Command(name = "client ls")
  public static final class Ls extends SwarmCommand {
    @Override
    public int run(Invocation call) {
      List<ClientSummary> all = target.local(call).list(Paths.CLIENTS, ClientSummary.class);
      PrintStream out = call.terminal().out();
      int width = all.stream().mapToInt(client -> client.name().length()).reduce(4, Math::max);
      String row = "%-" + width + "s   %-10s   %-20s   %s";
      out.println(row.formatted("NAME", "STATE", "EXPIRES", "HOSTS"));
      for (ClientSummary client : all) {
        String state = client.state().apiName();
        out.println(
            row.formatted(
                    client.name(), state, client.expiresAt(), String.join(",", client.hosts()))
                .strip());
      }
      return 0;
    }
  }

  @Command(name = "client revoke")
  public static final class Revoke extends SwarmCommand {
    @Parameters(index = "0", paramLabel = "NAME")
    @Matches(regex = ClientCommands.NAME, expected = "a name, like anna or ci-1")
    String name = "";

    @Override
    public int run(Invocation call) {
      target.local(call).delete(Paths.CLIENTS + "/" + name);
      call.terminal().print(name);
      return 0;
    }
  }
}
