package dev.waggle.cli.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.cli.migrate.Step.Action;
import dev.waggle.model.meta.Words;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * {@code waggle import}. The script has checked the arguments, and passes them as {@code
 * name=value}: {@code socket}, {@code from}, {@code save}, any number of {@code name}, and the
 * flags {@code apply}, {@code stopped}, {@code new-subnets} and {@code start}.
 */
public final class ImportCommand {
  private static final String UNIX = "unix://";

  private final List<String> arguments;
  private final Report report;

  private ImportCommand(List<String> arguments, PrintStream out) {
    this.arguments = arguments;
    this.report = new Report(out);
  }

  /** Ends with the status of {@link #run}. */
  public static void main(String[] arguments) {
    // In the C locale Java would print a label's umlaut as "?", in a line that people paste.
    PrintStream out = new PrintStream(new FileOutputStream(FileDescriptor.out), true, UTF_8);
    System.exit(run(List.of(arguments), out, System.err));
  }

  /** Returns 0, or 1 after one line on {@code err} if it fails or has left something out. */
  public static int run(List<String> arguments, PrintStream out, PrintStream err) {
    try {
      new ImportCommand(arguments, out).execute();
      return 0;
    } catch (Failure e) {
      err.println("waggle: " + Text.printable(e.line()));
      return 1;
    }
  }

  private void execute() throws Failure {
    if (has("save")) {
      save(Path.of(value("save")));
    } else if (has("start")) {
      carryOut(here -> StartPlan.of(here, values("name").toList()));
    } else {
      carryOut(new ImportPlan(docker(), has("stopped"), has("new-subnets"))::steps);
    }
  }

  private Inventory docker() throws Failure {
    String from = value("from");
    if (from.startsWith(UNIX)) {
      return new SwarmReader(Path.of(from.substring(UNIX.length()))).everything();
    }
    InventoryFile file = InventoryFile.load(Path.of(from));
    report.line("Docker's swarm as it was at " + file.savedAt() + ":");
    return file.inventory();
  }

  private void save(Path file) throws Failure {
    Inventory docker = docker();
    InventoryFile.save(docker, Instant.now().truncatedTo(ChronoUnit.SECONDS), file);
    report.steps(PayloadSteps.toFetch(docker));
    report.line(
        "Saved %s, %s, %s and %s in %s. Guard it: it has their environments and contents."
            .formatted(
                Words.count(docker.nodes().size(), "node"),
                Words.count(docker.networks().size(), "network"),
                Words.count(docker.configs().size(), "config"),
                Words.count(docker.services().size(), "service"),
                file));
  }

  private void carryOut(Importer.Planner planner) throws Failure {
    Importer importer = new Importer(Path.of(value("socket")));
    List<Step> steps = planner.steps(importer.here());
    report.steps(steps);
    report.line("");
    List<String> credentials = ServiceNotes.onCredentials(steps);
    credentials.forEach(report::line);
    ServiceNotes.onIpv6(steps).ifPresent(report::line);
    if (!credentials.isEmpty()
        || steps.stream().flatMap(step -> step.notes().stream()).anyMatch(n -> n.startsWith(" "))) {
      report.line(
          "The docker lines are for this swarm: export DOCKER_HOST="
              + Text.quoted(UNIX + value("socket")));
    }
    long changes = steps.stream().filter(Step::changes).count();
    if (!has("apply")) {
      report.line(
          changes == 0
              ? "There is nothing to change."
              : "Nothing was changed. Add --apply for " + Words.count(changes, "change") + ".");
      return;
    }
    Importer.Outcome outcome = importer.apply(steps, planner);
    report.steps(outcome.refused());
    report.line("Applied " + Words.count(outcome.done().size(), "change") + ".");
    long stopped = importer.here().services().stream().filter(it -> Stopped.is(it.spec())).count();
    if (stopped > 0) {
      report.line(
          "Still stopped: " + Words.count(stopped, "service") + ". See: waggle import --start");
    }
    long left =
        outcome.refused().size()
            + steps.stream().map(Step::action).filter(Action::leavesOut).count();
    if (left > 0) {
      throw new Failure(
          "left out "
              + Words.count(left, "object")
              + ": do what the rows above say, and run this again");
    }
  }

  private Stream<String> values(String name) {
    return arguments.stream()
        .filter(argument -> argument.startsWith(name + "="))
        .map(argument -> argument.substring(name.length() + 1));
  }

  private String value(String name) {
    Optional<String> last = values(name).reduce((earlier, later) -> later);
    return last.orElse("");
  }

  private boolean has(String name) {
    return !value(name).isEmpty();
  }
}
