package dev.waggle.cli;

import dev.waggle.model.api.LinkGrant;
import dev.waggle.model.api.LinkRequest;
import dev.waggle.model.object.ConsoleRole;
import dev.waggle.model.object.ConsoleSession;
import dev.waggle.up.Arguments;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** {@code waggle console}: prints a link to the console, through a manager's API socket. */
public final class ConsoleCommand {
  private ConsoleCommand() {}

  /** Exits with status 1 and one line if it fails. */
  public static void main(String[] arguments) {
    Map<String, String> given = Arguments.settings(arguments);
    LinkRequest request =
        new LinkRequest(
            Optional.ofNullable(given.get("name")).or(ConsoleCommand::user),
            Optional.ofNullable(given.get("role")),
            Optional.ofNullable(given.get("seconds")).map(Long::valueOf).map(Duration::ofSeconds));
    try {
      LinkGrant grant =
          new SwarmApi(Path.of(given.getOrDefault("socket", ""))).consoleLink(request);
      // Only the link is on standard output, so that a script can take it.
      System.out.println(grant.link());
      notes(grant).forEach(System.err::println);
    } catch (SwarmApi.Refused e) {
      System.err.println("waggle: " + e.getMessage());
      System.exit(1);
    }
  }

  /** The name of who runs this, if a session can have it. */
  static Optional<String> user() {
    return Stream.of(System.getenv("SUDO_USER"), System.getProperty("user.name"))
        .filter(name -> name != null && name.matches(ConsoleSession.NAME))
        .findFirst();
  }

  /** Whether what is written to the descriptor is kept: it is a file, or the journal's socket. */
  static boolean isLog(Path descriptor) {
    try {
      return Files.isRegularFile(descriptor)
          || Files.readSymbolicLink(descriptor).toString().startsWith("socket:");
    } catch (IOException e) {
      return false;
    }
  }

  /** What its reader must know about a link. */
  static List<String> notes(LinkGrant grant) {
    List<String> lines = new ArrayList<>();
    lines.add(terms(grant));
    grant.warning().ifPresent(warning -> lines.add(warning + "."));
    lines.add(
        grant.role() == ConsoleRole.ADMINISTRATOR
            ? "An administrator can become root on every node."
            : "This role reads all logs, and so whatever the services print.");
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

  static String terms(LinkGrant grant) {
    return "%s is %s until %s. The link opens once, until %s."
        .formatted(
            grant.name(),
            grant.role().apiName(),
            grant.expiresAt().truncatedTo(ChronoUnit.SECONDS),
            grant.openBy().truncatedTo(ChronoUnit.SECONDS));
  }
}
