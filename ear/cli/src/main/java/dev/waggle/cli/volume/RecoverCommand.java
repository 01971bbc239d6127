package dev.waggle.cli.volume;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Terminal;
import dev.waggle.cli.stack.StackCommand;
import dev.waggle.cli.stack.api.Exit;
import dev.waggle.cli.stack.api.StackApi;
import dev.waggle.cli.stack.run.BackupRuns;
import dev.waggle.json.EngineJson;
import dev.waggle.model.api.Recovery;
import dev.waggle.model.api.Recovery.Restore;
import dev.waggle.model.api.Recovery.Snapshot;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.protocol.Paths;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Proves that the backups of a lost node can be read, asks, and lets the leader restore them. */
@Command(name = "volume recover")
public final class RecoverCommand extends StackCommand.WithTimeout {
  @Option(names = "--node", paramLabel = "NODE")
  String node = "";

  @Option(names = {"-y", "--yes"})
  boolean yes;

  @Option(names = "--use-data", paramLabel = "NAMES")
  List<String> useData = new ArrayList<>();

  @Override
  protected int run(Invocation call, StackApi api) {
    Terminal terminal = call.terminal();
    if (node.isEmpty()) {
      throw Failure.usage("volume recover needs --node NODE. " + lostNodes(api));
    }
    Recovery found = RecoveryWatch.read(api, node);
    List<String> consents = useData.stream().flatMap(list -> Stream.of(list.split(","))).toList();
    RecoveryText text = new RecoveryText(ZonedDateTime.now(ZoneId.systemDefault()));
    boolean isNew = found.begun().isEmpty();
    terminal.print(text.heading(found));
    Map<String, Snapshot> snapshots = new TreeMap<>();
    if (isNew) {
      BackupRuns runs = new BackupRuns(api, terminal, polling);
      unchanged(() -> choose(runs, found, snapshots));
      Recovery plan = found.choosing(snapshots);
      text.plan(plan).forEach(terminal::print);
      plan.refusal(consents)
          .ifPresent(why -> {
            throw new Failure(why);
          });
      snapshots.forEach((job, snapshot) -> {
        terminal.printProgress("Reading the snapshot %.8s of %s...".formatted(snapshot.id(), job));
        unchanged(() -> runs.requireReadable(job, snapshot.id()));
      });
    }
    if (!yes) {
      terminal.requireConsent(
          (isNew
                  ? "Give up the copies on %s, restore, and remove that node?"
                  : "Go on, and remove %s if it is still Down?")
              .formatted(found.node()));
    }
    String id = found.nodeId().value();
    Recovery.Request request = new Recovery.Request(id, found.check(), snapshots, consents);
    StackApi writer = api.renewed();
    try {
      writer.write(Paths.RECOVERY, request);
      return new RecoveryWatch(api, terminal, polling).follow(id);
    } catch (Failure e) {
      throw e.status == Exit.REFUSED && writer.mayHaveWritten()
          ? new Failure(Exit.UNKNOWN, e.line() + ". Run this command again to go on")
          : e;
    }
  }

  private static void choose(BackupRuns runs, Recovery plan, Map<String, Snapshot> snapshots) {
    for (Restore restore : plan.restores()) {
      String job = restore.job().service();
      runs.newest(job, restore.hosts())
          .ifPresent(found -> snapshots.put(job, new Snapshot(found.id(), found.takenAt())));
    }
  }

  private static void unchanged(Runnable check) {
    try {
      check.run();
    } catch (Failure e) {
      throw new Failure("nothing was changed: " + e.line());
    }
  }

  private static String lostNodes(StackApi api) {
    List<String> names =
        EngineJson.api()
            .listFromJson(api.call("GET", "/nodes", "").getBytes(UTF_8), Node.class)
            .stream()
            .filter(one -> one.status().state() == NodeState.DOWN)
            .map(Node::displayName)
            .sorted()
            .toList();
    return names.isEmpty()
        ? "No node is Down"
        : Words.names(names) + Words.form(names.size(), " is Down", " are Down");
  }
}
