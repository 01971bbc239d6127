package dev.waggle.cli.console;

import dev.waggle.cli.command.Connection;
import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Matches;
import dev.waggle.cli.command.SwarmCommand;
import dev.waggle.model.id.ConsoleSessionId;
import dev.waggle.model.object.ConsoleRole;
import dev.waggle.protocol.Paths;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code waggle console ls} and {@code end}, through a manager's API socket. */
public final class SessionCommands {
  /**
   * A login link or a session, as the manager lists it.
   *
   * @param made the sessions that this one invited, which end with it
   */
  record Session(
      ConsoleSessionId id,
      String name,
      ConsoleRole role,
      String createdBy,
      Instant expiresAt,
      boolean opened,
      List<ConsoleSessionId> made) {}

  private SessionCommands() {}

  @Command(name = "console ls")
  public static final class Ls extends SwarmCommand {
    @Override
    public int run(Invocation call) {
      table(sessions(target.localFirst(call))).forEach(call.terminal()::print);
      return 0;
    }
  }

  @Command(name = "console end")
  public static final class End extends SwarmCommand {
    @Parameters(index = "0", paramLabel = "ID|all")
    @Matches(regex = "[0-9a-z]{25}|all", expected = "an ID from \"waggle console ls\", or all")
    String id = "";

    @Option(names = "--keep-made")
    boolean keepMade;

    @Override
    public int run(Invocation call) {
      boolean all = id.equals("all");
      Failure.require(!(all && keepMade), "--keep-made needs an ID: all keeps nothing");
      Connection node = target.localFirst(call);
      List<Session> before = sessions(node);
      node.delete(Paths.CONSOLE_SESSIONS + (all ? "" : "/" + id + "?keep-made=" + keepMade));
      List<ConsoleSessionId> remaining = sessions(node).stream().map(Session::id).toList();
      before.stream()
          .filter(one -> !remaining.contains(one.id()))
          .forEach(one -> call.terminal().print("Ended " + one.name() + ", " + role(one) + "."));
      return 0;
    }
  }

  static List<Session> sessions(Connection node) {
    return node.list(Paths.CONSOLE_SESSIONS, Session.class);
  }

  private static List<String> table(List<Session> all) {
    int name = all.stream().mapToInt(one -> one.name().length()).reduce(4, Math::max);
    int inviterWidth = all.stream().mapToInt(one -> one.createdBy().length()).reduce(10, Math::max);
    String row = "%-25s   %-" + name + "s   %-20s   %-20s   %-" + inviterWidth + "s   %s";
    List<String> lines = new ArrayList<>();
    lines.add(row.formatted("ID", "NAME", "ROLE", "EXPIRES", "INVITED BY", "ENDS WITH IT"));
    for (Session one : all) {
      String made =
          all.stream()
              .filter(other -> one.made().contains(other.id()))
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
