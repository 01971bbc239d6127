package dev.waggle.cli.client;

import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Lifetime;
import dev.waggle.cli.command.Matches;
import dev.waggle.cli.command.SwarmCommand;
import dev.waggle.model.api.ClientRenewal;
import dev.waggle.model.api.ClientSummary;
import dev.waggle.protocol.Paths;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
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
      // Scripts may count the columns, so this one is there only when it is needed.
      int stacks =
          all.stream().flatMap(it -> it.stack().stream()).mapToInt(String::length).max().orElse(0);
      String stack = stacks == 0 ? "%4$.0s" : "%4$-" + Math.max(stacks, "(root)".length()) + "s   ";
      String row = "%-" + width + "s   %-10s   %-20s   " + stack + "%5$s";
      out.println(row.formatted("NAME", "STATE", "EXPIRES", "STACK", "HOSTS"));
      for (ClientSummary client : all) {
        out.println(
            row.formatted(
                    client.name(),
                    client.state().apiName(),
                    client.expiresAt(),
                    client.stack().orElse("(root)"),
                    String.join(",", client.hosts()))
                .strip());
      }
      return 0;
    }
  }

  @Command(name = "client renew")
  public static final class Renew extends SwarmCommand {
    @Parameters(index = "0", paramLabel = "NAME")
    @Matches(regex = ClientCommands.NAME, expected = "a name, like anna or ci-1")
    String name = "";

    @Option(names = "--for", paramLabel = "DURATION")
    @Matches(regex = Lifetime.FORM, expected = "a duration, like 12h or 90d")
    Optional<String> lifetime = Optional.empty();

    @Override
    public int run(Invocation call) {
      ClientRenewal request = new ClientRenewal(lifetime.map(Lifetime::parse));
      ClientSummary client =
          target
              .local(call)
              .post(
                  Paths.CLIENTS + "/" + name + "/renew", request, ClientSummary.class, "try again");
      call.terminal()
          .print(
              "Client %s is valid until %s. Its files stay as they are."
                  .formatted(name, client.expiresAt()));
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
