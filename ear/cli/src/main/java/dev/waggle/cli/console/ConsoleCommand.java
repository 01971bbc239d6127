package dev.waggle.cli.console;

import dev.waggle.cli.command.Connection;
import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Lifetime;
import dev.waggle.cli.command.Matches;
import dev.waggle.cli.command.SwarmCommand;
import dev.waggle.model.api.LinkGrant;
import dev.waggle.model.api.LinkRequest;
import dev.waggle.model.object.ConsoleRole;
import dev.waggle.model.object.ConsoleSession;
import dev.waggle.protocol.Paths;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "console")
public final class ConsoleCommand extends SwarmCommand {
  @Option(names = "--as", paramLabel = "NAME")
  @Matches(regex = ConsoleSession.NAME, expected = "a name, like anna or ci-1")
  Optional<String> name = Optional.empty();

  @Option(names = "--role", paramLabel = "viewer|operator|administrator")
  Optional<String> role = Optional.empty();

  @Option(names = "--for", paramLabel = "DURATION")
  @Matches(regex = Lifetime.FORM, expected = "a duration, like 12h or 90d")
  Optional<String> lifetime = Optional.empty();

  @Override
  public int run(Invocation call) throws InterruptedException {
    LinkRequest request =
        new LinkRequest(name.or(ConsoleCommand::user), role, lifetime.map(Lifetime::parse));
    // A manager uses its own node, whatever DOCKER_HOST says, so a script there never waits.
    try (Connection node = target.localFirst(call)) {
      String host = node instanceof Connection.Local ? "" : RemoteConsole.dockerHost(call, node);
      if (host.startsWith("tcp:")) {
        throw new Failure(
            "a client certificate cannot create console links: set DOCKER_HOST=ssh://USER@MANAGER, or run this on a manager");
      }
      LinkGrant grant = node.post(Paths.CONSOLE_LINKS, request, LinkGrant.class, "try again");
      if (host.startsWith("ssh:") && grant.fingerprint().isEmpty()) {
        return new RemoteConsole(node, grant, call.terminal()).serve(host);
      }
      // Only the link is on standard output, so that a script can take it.
      call.terminal().print(grant.link());
      notes(grant).forEach(call.terminal()::printProgress);
      return 0;
    }
  }

  /** The login name of the user, if it is valid for a session. */
  public static Optional<String> user() {
    return Stream.of(System.getenv("SUDO_USER"), System.getProperty("user.name"))
        .filter(name -> name != null && name.matches(ConsoleSession.NAME))
        .findFirst();
  }

  /** Returns whether the file descriptor leads to a file or to the journal's socket. */
  public static boolean isLog(Path descriptor) {
    try {
      return Files.isRegularFile(descriptor)
          || Files.readSymbolicLink(descriptor).toString().startsWith("socket:");
    } catch (IOException _) {
      return false;
    }
  }

  /** Returns the notes to print with a link: expiry, role and how to connect. */
  static List<String> notes(LinkGrant grant) {
    List<String> lines = terms(grant);
    int port = URI.create(grant.link()).getPort();
    lines.add(
        grant
            .fingerprint()
            .map(print -> "The certificate's SHA-256 fingerprint: " + print)
            .orElse(
                "From another machine, first run: ssh -N -L %1$s:127.0.0.1:%1$s %2$s"
                    .formatted(port, grant.hostname())));
    return lines;
  }

  static List<String> terms(LinkGrant grant) {
    List<String> lines = new ArrayList<>();
    lines.add(validityText(grant));
    grant.warning().ifPresent(warning -> lines.add(warning + "."));
    lines.add(
        grant.role() == ConsoleRole.ADMINISTRATOR
            ? "An administrator can become root on every node."
            : "This role reads all logs, and so whatever the services print.");
    return lines;
  }

  static String validityText(LinkGrant grant) {
    return "%s is %s until %s. The link opens once, until %s."
        .formatted(
            grant.name(),
            grant.role().apiName(),
            grant.expiresAt().truncatedTo(ChronoUnit.SECONDS),
            grant.openBy().truncatedTo(ChronoUnit.SECONDS));
  }
}
