package dev.waggle.cli;

import dev.waggle.model.api.ClientGrant;
import dev.waggle.model.api.ClientRequest;
import dev.waggle.model.api.ClientSummary;
import dev.waggle.up.Arguments;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** {@code waggle client}: adds, lists and revokes clients, through a manager's local socket. */
public final class ClientCommand {
  /** A host with a port, or an IPv6 address in brackets with or without one. */
  private static final Pattern WITH_PORT = Pattern.compile("(?:\\[(.+)]|([^:]+))(:\\d{1,5})?");

  private final SwarmApi api;
  private final PrintStream out;

  ClientCommand(SwarmApi api, PrintStream out) {
    this.api = api;
    this.out = out;
  }

  /** Ends with status 1 and one line if it fails. */
  public static void main(String[] arguments) {
    Map<String, String> given = Arguments.settings(arguments);
    ClientCommand command =
        new ClientCommand(new SwarmApi(Path.of(given.getOrDefault("socket", ""))), System.out);
    String name = given.getOrDefault("name", "");
    try {
      switch (given.getOrDefault("verb", "")) {
        case "add" ->
            command.add(
                name,
                Path.of(given.getOrDefault("out", name)),
                Optional.ofNullable(given.get("seconds"))
                    .map(Long::valueOf)
                    .map(Duration::ofSeconds),
                Stream.of(given.getOrDefault("hosts", "").split(" "))
                    .filter(host -> !host.isEmpty())
                    .toList());
        case "revoke" -> command.revoke(name);
        default -> command.list();
      }
    } catch (SwarmApi.Refused e) {
      System.err.println("waggle: " + e.getMessage());
      System.exit(1);
    }
  }

  /**
   * Makes a key, has it certified, and writes the three files that Docker's clients look for.
   *
   * @param hosts each with or without a port; the first is the one that the client is to dial
   */
  void add(String name, Path directory, Optional<Duration> lifetime, List<String> hosts)
      throws SwarmApi.Refused {
    String self = api.membership().nodeID();
    String ifAdded =
        "; if \"waggle client ls\" shows " + name + " as valid, revoke it and add it again";
    // The key is on the disk first: a directory that cannot be written costs no certificate.
    try (ClientFiles files = ClientFiles.create(directory)) {
      KeyPair key = files.newKey();
      ClientGrant grant =
          api.addClient(
              new ClientRequest(
                  name,
                  Base64.getEncoder().encodeToString(key.getPublic().getEncoded()),
                  lifetime,
                  hosts.stream().map(ClientCommand::host).toList(),
                  Optional.of(CertificateRequest.of(key))));
      files.complete(grant);
      String own = grant.managers().getOrDefault(self, "MANAGER:2377");
      tell(name, directory, grant, hosts.isEmpty() ? own : address(hosts.get(0), own));
    } catch (SwarmApi.Silent e) {
      throw new SwarmApi.Refused(e.getMessage() + ifAdded);
    } catch (IOException e) {
      throw new SwarmApi.Refused("cannot write to " + directory + ": " + e.getMessage() + ifAdded);
    }
  }

  private static String host(String given) {
    Matcher parts = WITH_PORT.matcher(given);
    return parts.matches() ? Objects.requireNonNullElse(parts.group(1), parts.group(2)) : given;
  }

  /** What was given, with the port of this manager if it names none. */
  static String address(String given, String own) {
    String port = own.substring(own.lastIndexOf(':'));
    Matcher parts = WITH_PORT.matcher(given);
    if (!parts.matches()) {
      return "[" + given + "]" + port;
    }
    return parts.group(3) == null ? given + port : given;
  }

  private void tell(String name, Path directory, ClientGrant grant, String address) {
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

  private void revoke(String name) throws SwarmApi.Refused {
    api.revokeClient(name);
    out.println(name);
  }

  private void list() throws SwarmApi.Refused {
    List<ClientSummary> all = api.clients();
    int width = all.stream().mapToInt(client -> client.name().length()).reduce(4, Math::max);
    String row = "%-" + width + "s   %-10s   %-20s   %s";
    out.println(row.formatted("NAME", "STATE", "EXPIRES", "HOSTS"));
    for (ClientSummary client : all) {
      String state = client.state().apiName();
      out.println(
          row.formatted(client.name(), state, client.expiresAt(), String.join(",", client.hosts()))
              .strip());
    }
  }
}
