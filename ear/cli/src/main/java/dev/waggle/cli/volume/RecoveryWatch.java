package dev.waggle.cli.volume;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Terminal;
import dev.waggle.cli.stack.Switches;
import dev.waggle.cli.stack.api.Exit;
import dev.waggle.cli.stack.api.Polling;
import dev.waggle.cli.stack.api.StackApi;
import dev.waggle.cli.stack.rollout.SiteFollower;
import dev.waggle.json.EngineJson;
import dev.waggle.model.api.Recovery;
import dev.waggle.model.api.Recovery.Restore;
import dev.waggle.model.api.Recovery.Step;
import dev.waggle.model.api.VolumeReset.Affected;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.Role;
import dev.waggle.model.stack.StackName;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.Paths;
import java.net.URLEncoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntSupplier;

/** Follows a recovery until its services run. Then it removes the node, and asks the sites. */
record RecoveryWatch(StackApi api, Terminal terminal, Polling polling) {

  static Recovery read(StackApi api, String node) {
    String json = api.call("GET", Paths.RECOVERY + "?node=" + URLEncoder.encode(node, UTF_8), "");
    return EngineJson.api().fromJson(json, Recovery.class);
  }

  int follow(String node) {
    Recovery end = awaitRestores(node);
    List<Restore> open =
        end.restores().stream().filter(one -> one.step() != Step.RESTORED).toList();
    List<String> whole =
        end.stacks().stream()
            .filter(stack ->
                open.stream().noneMatch(one -> one.job().stack().equals(Optional.of(stack))))
            .toList();
    int exit = open.isEmpty() ? Exit.DONE : Exit.FAILED;
    for (String stack : whole) {
      List<String> names = awaited(end, Optional.of(stack));
      exit =
          Math.max(exit, attempt(() -> Switches.awaitStart(stack, api.renewed(), terminal, names)));
    }
    if (exit == Exit.DONE) {
      StartWatch.await(
          api.connection(),
          awaited(end, Optional.empty()),
          api.timeout().toSeconds() + "s",
          terminal);
      exit = attempt(() -> remove(end));
    }
    end.data().stream()
        .filter(Recovery.Data::ofMember)
        .forEach(data ->
            terminal.print(
                data.name()
                    + " is copied as soon as a node is free for it. If none is, add a machine."));
    for (String stack : whole) {
      SiteFollower sites = new SiteFollower(api.renewed(), terminal, terminal::print);
      exit =
          Math.max(exit, attempt(() -> sites.requireUp(stack, awaited(end, Optional.of(stack)))));
    }
    open.forEach(this::advise);
    return exit;
  }

  /** Trouble in one stack must not hide the others. */
  private int attempt(IntSupplier step) {
    try {
      return step.getAsInt();
    } catch (Failure e) {
      terminal.printErr(e.line());
      return Exit.UNKNOWN;
    }
  }

  private static List<String> awaited(Recovery recovery, Optional<String> stack) {
    return recovery.awaited().stream()
        .filter(one -> one.stack().equals(stack))
        .map(Affected::service)
        .toList();
  }

  /** A restore takes as long as it takes, so the timeout counts only while none runs. */
  private Recovery awaitRestores(String node) {
    Map<String, String> said = new HashMap<>();
    Polling.Deadline deadline = polling.start(api.timeout());
    while (true) {
      Recovery now = read(api, node);
      if (now.begun().isEmpty()) {
        throw new Failure(now.node() + " has more data that is pinned");
      }
      List<Restore> active = now.restores().stream().filter(one -> one.step().isActive()).toList();
      for (Restore restore : now.restores()) {
        List<Task> tasks =
            restore.step() == Step.RUNNING ? api.tasksOf(restore.run().orElseThrow()) : List.of();
        String line = line(restore, tasks);
        if (!line.equals(said.put(restore.job().service(), line))) {
          terminal.print("  " + String.join(", ", restore.data()) + " " + line);
          if (!restore.step().isActive()) {
            restore.run().ifPresent(this::printLog);
          }
        }
        if (tasks.stream().anyMatch(task -> task.state() == TaskState.RUNNING)) {
          deadline = polling.start(api.timeout());
        }
      }
      if (active.isEmpty()) {
        return now;
      }
      api.sayStillWaiting(active.stream().map(one -> "the restore by " + one.job().service()));
      if (!deadline.awaitNextPoll()) {
        Restore first = active.getFirst();
        throw new Failure(
            Exit.UNKNOWN,
            "timed out, but the swarm goes on: see \"waggle explain %s\", and run this command again"
                .formatted(first.run().or(first::server).orElse(first.job().service())));
      }
    }
  }

  private static String line(Restore restore, List<Task> tasks) {
    return switch (restore.step()) {
      case QUEUED -> "waits for its turn";
      case STARTING -> "waits for " + restore.server().orElse("its services to stop");
      case RUNNING ->
          tasks.stream()
              .filter(task -> task.state() == TaskState.PENDING)
              .flatMap(task -> task.status().err().stream())
              .map(why -> "waits: " + why)
              .findFirst()
              .orElse("is being restored by " + restore.run().orElseThrow());
      case RESTORED -> "is restored";
      case FAILED, MANUAL -> "is not restored: " + restore.problem().orElse("");
    };
  }

  /** It has the job's warnings, and says where the former data is. */
  private void printLog(String run) {
    api.tryLog("/services/" + run + "/logs?stdout=1&stderr=1&tail=10")
        .forEach(line -> terminal.print("    " + line));
  }

  private void advise(Restore restore) {
    String data = String.join(",", restore.data());
    String job = restore.job().service();
    terminal.printErr(
        restore.step() == Step.FAILED
            ? "the services of %s stay stopped. Mend the cause above, and run this command again"
                .formatted(data)
            : "%s may be in use, so it is left as it is. To restore it all the same, stop its services, and run \"waggle stack run --rm --stack %s %s %s\". When the data is right, run this command again with --use-data %s"
                .formatted(
                    data,
                    restore.job().stack().orElse("STACK"),
                    restore.job().stack().map(stack -> StackName.shortName(stack, job)).orElse(job),
                    String.join(" ", restore.command()),
                    data));
  }

  private int remove(Recovery recovery) {
    String path = "/nodes/" + recovery.nodeId().value();
    for (Node node : api.list("/nodes", "id", recovery.nodeId().value(), Node.class)) {
      if (node.status().state() != NodeState.DOWN) {
        terminal.print(
            "%s is back, and stays in the swarm. Its old copies may have what the snapshots lack: see \"waggle volume ls\"."
                .formatted(recovery.node()));
        return Exit.DONE;
      }
      if (node.spec().wantedRole() == Role.MANAGER) {
        api.call(
            "POST",
            path + "/update?version=" + node.version().index(),
            EngineJson.api().toJson(node.spec().withRole(Role.WORKER)));
      }
      api.delete(path)
          .ifPresent(why -> {
            throw new Failure(why);
          });
    }
    terminal.print(recovery.node() + " is removed from the swarm.");
    return Exit.DONE;
  }
}
