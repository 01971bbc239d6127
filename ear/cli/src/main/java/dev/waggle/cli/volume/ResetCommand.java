package dev.waggle.cli.volume;

import dev.waggle.cli.command.Connection;
import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Matches;
import dev.waggle.cli.command.Terminal;
import dev.waggle.json.EngineJson;
import dev.waggle.model.api.NodeReset;
import dev.waggle.model.api.VolumeReset;
import dev.waggle.model.api.VolumeReset.Affected;
import dev.waggle.model.policy.DataCommands;
import dev.waggle.model.stack.StackName;
import dev.waggle.protocol.Paths;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "volume reset")
public final class ResetCommand extends DataCommand {
  @Parameters(index = "0", arity = "0..1", paramLabel = "NAME", descriptionKey = "data")
  @Matches(regex = NAME, expected = NAME_RULE)
  String name = "";

  @Option(names = {"-y", "--yes"})
  boolean yes;

  @Option(names = "--node", paramLabel = "NODE")
  String node = "";

  @Override
  public int run(Invocation call) {
    Failure.require(
        name.isEmpty() != node.isEmpty(),
        "volume reset needs either " + NAME_RULE + ", or --node NODE");
    return super.run(call);
  }

  @Override
  void run(Terminal terminal, Connection connection) {
    NodeReset plan = request(connection, "GET", node, "");
    describe(terminal, plan.data());
    if (!yes) {
      terminal.requireConsent("Give the data up?");
    }
    List<VolumeReset> done =
        request(connection, "POST", plan.data().getFirst().nodeId(), plan.pins()).data();
    if (!stopped(done).equals(stopped(plan.data()))) {
      list(terminal, "The services have changed meanwhile. Stopped: ", stopped(done));
    }
    done.forEach(one -> terminal.print(one.name() + " is reset."));
    nextSteps(done).forEach(terminal::print);
    for (VolumeReset one : done) {
      for (String other : one.oldCopies()) {
        terminal.print(
            other
                + " has an old copy, which may be the last one: keep it until the restore has succeeded. The data cannot start beside it. If no other node suits, save its files, and delete it:");
        terminal.print("  " + DataCommands.remove(one.name(), other));
      }
    }
  }

  private NodeReset request(Connection connection, String method, String holder, String pins) {
    if (node.isEmpty()) {
      byte[] one = send(connection, method, path(Paths.VOLUME_RESET, name, holder));
      return new NodeReset("", List.of(EngineJson.api().fromJson(one, VolumeReset.class)));
    }
    String query = "?node=" + URLEncoder.encode(holder, StandardCharsets.UTF_8) + "&pins=" + pins;
    return EngineJson.api()
        .fromJson(send(connection, method, Paths.NODE_RESET + query), NodeReset.class);
  }

  private static void describe(Terminal terminal, List<VolumeReset> plan) {
    terminal.print(
        "Give up %s on %s, which is %s. %s empty, unless \"waggle volume ls\" lists another that is not old."
            .formatted(
                names(plan),
                plan.getFirst().node(),
                plan.getFirst().nodeIsDown() ? "Down" : "still up",
                plan.size() == 1
                    ? "That copy is not used again. It starts"
                    : "Those copies are not used again. Each starts"));
    list(terminal, "Stopped first, so that they do not meet the empty data: ", stopped(plan));
    list(terminal, "Starts on the empty data, for the restore: ", servers(plan));
    if (lacksMembers(plan)) {
      terminal.print(
          "More members of its cluster are away. Each has newer data than a backup: if one can return, start it first.");
    }
  }

  private static String names(List<VolumeReset> resets) {
    return resets.stream().map(VolumeReset::name).collect(Collectors.joining(", "));
  }

  private static List<Affected> all(
      List<VolumeReset> resets, Function<VolumeReset, List<Affected>> part) {
    return resets.stream().flatMap(one -> part.apply(one).stream()).distinct().toList();
  }

  private static List<Affected> stopped(List<VolumeReset> resets) {
    return all(resets, VolumeReset::stopped);
  }

  /** A server of some data is stopped all the same if it would meet other data empty. */
  private static List<Affected> servers(List<VolumeReset> resets) {
    List<Affected> servers = new ArrayList<>(all(resets, VolumeReset::servers));
    servers.removeAll(stopped(resets));
    return servers;
  }

  private static boolean lacksMembers(List<VolumeReset> resets) {
    return resets.stream().anyMatch(one -> one.ofMember() && affectsServices(one));
  }

  private static boolean affectsServices(VolumeReset reset) {
    return !reset.stopped().isEmpty() || !reset.servers().isEmpty();
  }

  private static void list(Terminal terminal, String heading, List<Affected> services) {
    if (!services.isEmpty()) {
      terminal.print(
          heading + String.join(", ", services.stream().map(Affected::service).toList()));
    }
  }

  private static List<String> nextSteps(List<VolumeReset> done) {
    List<String> lines = new ArrayList<>();
    List<Affected> stopped = stopped(done);
    List<Affected> jobs = all(done, VolumeReset::jobs);
    if (done.stream().noneMatch(ResetCommand::affectsServices)) {
      // A restore would put a backup in the place of a cluster's newer rows.
      lines.add(
          "No service was stopped. A member of a cluster copies its data from the others, and needs no restore. Restore any other data before you use it.");
      return lines;
    }
    List<VolumeReset> refilled =
        done.stream().filter(one -> one.ofMember() && !affectsServices(one)).toList();
    if (!refilled.isEmpty()) {
      lines.add(
          "Restore no backup for "
              + names(refilled)
              + ": a member of a cluster copies its data from the others.");
    }
    lines.addAll(startsForRestore(done));
    List<VolumeReset> unsaved =
        done.stream().filter(one -> one.jobs().isEmpty() && !refilled.contains(one)).toList();
    if (!unsaved.isEmpty()) {
      lines.add(
          "No backup job saves " + names(unsaved) + ". If you have another backup, restore that.");
    }
    if (!jobs.isEmpty()) {
      lines.add(
          lacksMembers(done)
              ? "Restore only if all members are lost, and each is reset:"
              : refilled.isEmpty() && unsaved.isEmpty()
                  ? "Restore it now:"
                  : "Restore the other data now:");
    }
    for (Affected job : jobs) {
      job.stack()
          .ifPresent(stack ->
              lines.add(
                  "  waggle stack run --rm --stack %s %s restore"
                      .formatted(stack, StackName.shortName(stack, job.service()))));
    }
    if (!stopped.isEmpty()) {
      lines.add("Then start the stopped services again:");
      stopped.stream().map(one -> startCommand(one, stopped)).distinct().forEach(lines::add);
    }
    return lines;
  }

  private static List<String> startsForRestore(List<VolumeReset> done) {
    return all(done, VolumeReset::stoppedServers).stream()
        .map(one ->
            "%1$s is stopped, too: it has a published port, a shared network or depends_on. If the restore goes through it, keep its other clients away, and start only it:\n  docker service scale %1$s=1"
                .formatted(one.service()))
        .flatMap(String::lines)
        .toList();
  }

  /** No deploy: it would also release whatever files the present directory has. */
  private static String startCommand(Affected service, List<Affected> all) {
    if (service.stack().isEmpty()) {
      return "  docker service rollback " + service.service();
    }
    String stack = service.stack().get();
    return all.stream()
        .filter(one -> one.stack().equals(service.stack()))
        .map(one -> StackName.shortName(stack, one.service()))
        .collect(Collectors.joining(" ", "  waggle stack start --stack " + stack + " ", ""));
  }
}
