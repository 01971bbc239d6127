package dev.waggle.cli.client;

import dev.waggle.cli.command.Connection;
import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Lifetime;
import dev.waggle.cli.command.Matches;
import dev.waggle.cli.command.SwarmCommand;
import dev.waggle.model.api.ClientGrant;
import dev.waggle.model.api.ClientRequest;
import dev.waggle.model.api.KeyGrant;
import dev.waggle.model.api.KeyRequest;
import dev.waggle.model.meta.Printable;
import dev.waggle.protocol.Paths;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.security.KeyPair;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "client add")
public final class ClientAddCommand extends SwarmCommand {

  /** A host with a port, or an IPv6 address in brackets with or without one. */
  private static final Pattern WITH_PORT = Pattern.compile("(?:\\[(.+)]|([^:]+))(:\\d{1,5})?");

  @Parameters(index = "0", paramLabel = "NAME")
  @Matches(regex = ClientCommands.NAME, expected = "a name, like anna or ci-1")
  String name = "";

  @Option(names = "--for", paramLabel = "DURATION")
  @Matches(regex = Lifetime.FORM, expected = "a duration, like 12h or 90d")
  Optional<String> lifetime = Optional.empty();

  @Option(names = "--host", paramLabel = "NAME[:PORT]")
  List<String> hostLists = new ArrayList<>();

  @Option(names = "--stack", paramLabel = "NAME")
  Optional<String> stack = Optional.empty();

  @Option(names = "--out", paramLabel = "DIR")
  Optional<String> output = Optional.empty();

  private record Info(Membership swarm) {}

  private record Membership(String nodeID) {}

  @Override
  public int run(Invocation call) {
    Connection node = target.local(call);
    Path directory = Path.of(output.orElse(name));
    List<String> hosts =
        Stream.of(String.join(" ", hostLists).split(" ")).filter(host -> !host.isEmpty()).toList();
    String self = node.get("/info", Info.class).swarm().nodeID();
    String advice =
        "if \"waggle client ls\" shows " + name + " as valid, revoke it and add it again";
    // Write the key first, so that no certificate is issued if the directory is not writable.
    try (ClientFiles files = ClientFiles.create(directory)) {
      KeyPair key = files.newKey();
      ClientRequest request =
          new ClientRequest(
              name,
              Base64.getEncoder().encodeToString(key.getPublic().getEncoded()),
              lifetime.map(Lifetime::parse),
              hosts.stream().map(ClientAddCommand::host).toList(),
              Optional.of(CertificateRequest.of(key)));
      Optional<KeyGrant> scoped =
          stack.map(own ->
              node.post(
                  Paths.CLIENTS + "/key", new KeyRequest(own, request), KeyGrant.class, advice));
      ClientGrant grant =
          scoped
              .map(KeyGrant::client)
              .orElseGet(() -> node.post(Paths.CLIENTS, request, ClientGrant.class, advice));
      files.complete(grant);
      String ownAddress = grant.managers().getOrDefault(self, "MANAGER:2377");
      String address = hosts.isEmpty() ? ownAddress : address(hosts.getFirst(), ownAddress);
      scoped.ifPresentOrElse(
          found -> printKey(call.terminal().out(), directory, found, address),
          () -> printSteps(call.terminal().out(), directory, grant, address));
      return 0;
    } catch (IOException e) {
      throw new Failure("cannot write to " + directory + ": " + e.getMessage() + "; " + advice);
    }
  }

  private static String host(String input) {
    Matcher parts = WITH_PORT.matcher(input);
    return parts.matches() ? Objects.requireNonNullElse(parts.group(1), parts.group(2)) : input;
  }

  /** Adds this manager's port to a host that has none. */
  static String address(String input, String ownAddress) {
    String port = ownAddress.substring(ownAddress.lastIndexOf(':'));
    Matcher parts = WITH_PORT.matcher(input);
    if (!parts.matches()) {
      return "[" + input + "]" + port;
    }
    return parts.group(3) == null ? input + port : input;
  }

  private void printKey(PrintStream out, Path directory, KeyGrant grant, String address) {
    out.printf(
        "Client %s is valid until %s. It may change what the stack %s runs, and nothing else.%n",
        name, grant.client().expiresAt(), stack.orElseThrow());
    out.println(
        "Its code has that stack's secrets and data"
            + (grant.reach().isEmpty() ? "." : ", and also reaches:"));
    grant.reach().forEach(line -> out.println("  " + Printable.line(line)));
    out.printf(
        """
        Give the three files in the directory %s to the job. With DIR for their place, it runs:

            export DOCKER_HOST="tcp://%s" DOCKER_TLS_VERIFY=1 DOCKER_CERT_PATH=DIR
            waggle stack deploy --keep %s
        """,
        directory, address, stack.orElseThrow());
  }

  private void printSteps(PrintStream out, Path directory, ClientGrant grant, String address) {
    out.printf(
        """
        Client %1$s is valid until %2$s. Anyone with its key has root access to all nodes.
        Move the directory %3$s to the client's machine, and run inside it:

            docker context create waggle-%1$s --docker "host=tcp://%4$s,ca=ca.pem,cert=cert.pem,key=key.pem"
            docker context use waggle-%1$s

        For docker-py, Ansible and Terraform:

            export DOCKER_HOST="tcp://%4$s" DOCKER_TLS_VERIFY=1 DOCKER_CERT_PATH="$PWD"

        Every manager accepts the certificate: %5$s
        """,
        name, grant.expiresAt(), directory, address, String.join(" ", grant.managers().values()));
  }
}
