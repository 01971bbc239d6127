package dev.waggle.cli.migrate;

import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.SwarmCommand;
import dev.waggle.cli.command.Target;
import dev.waggle.cli.migrate.Step.Action;
import dev.waggle.model.meta.Words;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "import")
public final class ImportCommand extends SwarmCommand {

  private static final String UNIX = "unix://";

  @Option(names = "--from", paramLabel = "FILE")
  String from = "";

  @Option(names = "--save", paramLabel = "FILE")
  List<String> save = new ArrayList<>();

  @Option(names = "--apply")
  boolean apply;

  @Option(names = "--stopped")
  boolean withoutTasks;

  @Option(names = "--new-subnets")
  boolean newSubnets;

  @Option(names = "--start")
  boolean start;

  @Parameters(arity = "0..*", paramLabel = "NAME")
  List<String> names = new ArrayList<>();

  @Override
  public int run(Invocation call) {
    Report report = new Report(call.terminal().out());
    if (start) {
      Failure.require(
          from.isEmpty() && save.isEmpty() && !withoutTasks && !newSubnets,
          "import --start takes only --apply and names");
      runPlan(target.local(call).socket(), waggle -> StartPlan.of(waggle, names), report);
      return 0;
    }
    Failure.require(
        !from.isEmpty(),
        "import needs --from, like --from unix:///var/run/docker.sock on a manager of Docker's swarm");
    Failure.require(names.isEmpty(), "only import --start takes names");
    Failure.require(
        !from.contains("://") || from.matches("unix:///\\S+"), "--from is not unix:///PATH");
    if (save.isEmpty()) {
      Path socket = target.local(call).socket();
      runPlan(socket, new ImportPlan(readDocker(report), withoutTasks, newSubnets)::steps, report);
    } else {
      boolean onlySave = save.size() == 1 && !apply && !withoutTasks && !newSubnets;
      Failure.require(onlySave, "import --save takes only --from");
      save(Path.of(save.getFirst()), report);
    }
    return 0;
  }

  private Inventory readDocker(Report report) {
    if (from.startsWith(UNIX)) {
      return new SwarmReader(Path.of(from.substring(UNIX.length()))).readWithTasks();
    }
    InventoryFile file = InventoryFile.load(Path.of(from));
    report.line("Docker's swarm as it was at " + file.savedAt() + ":");
    return file.inventory();
  }

  private void save(Path file, Report report) {
    Inventory docker = readDocker(report);
    InventoryFile.save(docker, Instant.now().truncatedTo(ChronoUnit.SECONDS), file);
    report.steps(PayloadSteps.secretCopySteps(docker));
    report.line(
        "Saved %s, %s, %s and %s in %s. Guard it: it has their environments and contents."
            .formatted(
                Words.count(docker.nodes().size(), "node"),
                Words.count(docker.networks().size(), "network"),
                Words.count(docker.configs().size(), "config"),
                Words.count(docker.services().size(), "service"),
                file));
  }

  private void runPlan(Path socket, Importer.Planner planner, Report report) {
    Importer importer = new Importer(socket);
    List<Step> steps = planner.steps(importer.inventory());
    report.steps(steps);
    report.line("");
    List<String> credentials = ServiceNotes.credentialsNote(steps);
    credentials.forEach(report::line);
    ServiceNotes.ipv6Note(steps).ifPresent(report::line);
    if (!credentials.isEmpty()
        || steps.stream().flatMap(step -> step.notes().stream()).anyMatch(n -> n.startsWith(" "))) {
      report.line(
          "The docker lines are for this swarm: export DOCKER_HOST="
              + Text.quoted(UNIX + Target.realPath(socket)));
    }
    long changes = steps.stream().filter(Step::hasChanges).count();
    if (!apply) {
      report.line(
          changes == 0
              ? "There is nothing to change."
              : "Nothing was changed. Add --apply for " + Words.count(changes, "change") + ".");
      return;
    }
    Importer.Outcome outcome = importer.apply(steps, planner);
    report.steps(outcome.refused());
    report.line("Applied " + Words.count(outcome.done().size(), "change") + ".");
    long stopped =
        importer.inventory().services().stream()
            .filter(it -> StoppedServices.isStopped(it.spec()))
            .count();
    if (stopped > 0) {
      report.line(
          "Still stopped: " + Words.count(stopped, "service") + ". See: waggle import --start");
    }
    long skipped =
        outcome.refused().size()
            + steps.stream().map(Step::action).filter(Action::isSkipped).count();
    if (skipped > 0) {
      throw new Failure(
          "left out "
              + Words.count(skipped, "object")
              + ": do what the rows above say, and run this again");
    }
  }
}
