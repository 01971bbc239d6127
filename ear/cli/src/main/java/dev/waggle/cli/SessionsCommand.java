package dev.waggle.cli;

import dev.waggle.model.id.ConsoleSessionId;
import dev.waggle.model.object.ConsoleRole;
import dev.waggle.up.Arguments;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** {@code waggle console ls} and {@code end}, through a manager's API socket. */
public final class SessionsCommand {
  /**
   * A link or a session, as the manager lists it.
   *
   * @param made those that end with it; an older manager does not say
   */
  record Session(
      ConsoleSessionId id,
      String name,
      ConsoleRole role,
      String createdBy,
      Instant expiresAt,
      boolean opened,
      Optional<List<ConsoleSessionId>> made) {}

  private SessionsCommand() {}

  /** Exits with status 1 and one line if it fails. */
  public static void main(String[] arguments) {
    Map<String, String> given = Arguments.settings(arguments);
    SwarmApi api = new SwarmApi(Path.of(given.getOrDefault("socket", "")));
    String id = given.getOrDefault("id", "");
    try {
      List<Session> before = api.sessions();
      if (id.isEmpty()) {
        table(before).forEach(System.out::println);
        return;
      }
      api.endSessions(id.equals("all") ? "" : "/" + id + "?keep-made=" + given.containsKey("keep"));
      List<ConsoleSessionId> left = api.sessions().stream().map(Session::id).toList();
      before.stream()
          .filter(one -> !left.contains(one.id()))
          .forEach(one -> System.out.println("Ended " + one.name() + ", " + role(one) + "."));
    } catch (SwarmApi.Refused e) {
      System.err.println("waggle: " + e.getMessage());
      System.exit(1);
    }
  }

  private static List<String> table(List<Session> all) {
    int name = all.stream().mapToInt(one -> one.name().length()).reduce(4, Math::max);
    int by = all.stream().mapToInt(one -> one.createdBy().length()).reduce(10, Math::max);
    String row = "%-25s   %-" + name + "s   %-20s   %-20s   %-" + by + "s   %s";
    List<String> lines = new ArrayList<>();
    lines.add(row.formatted("ID", "NAME", "ROLE", "EXPIRES", "INVITED BY", "ENDS WITH IT"));
    for (Session one : all) {
      String made =
          all.stream()
              .filter(other -> one.made().orElse(List.of()).contains(other.id()))
              .map(Session::name)
              .collect(Collectors.joining(", "));
      Instant expires = one.expiresAt().truncatedTo(ChronoUnit.SECONDS);
      lines.add(
          row.formatted(one.id().value(), one.name(), role(one), expires, one.createdBy(), made)
              .strip());
    }
    return lines;
  }

  private static String role(Session session) {
    return session.role().apiName() + (session.opened() ? "" : " (link)");
  }
}
