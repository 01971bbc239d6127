package dev.waggle.cli.stack;

import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Matches;
import dev.waggle.cli.command.Terminal;
import dev.waggle.cli.stack.api.Exit;
import dev.waggle.cli.stack.api.StackApi;
import dev.waggle.cli.stack.run.BackupRuns;
import dev.waggle.json.EngineJson;
import dev.waggle.model.object.Service;
import dev.waggle.model.stack.CopyPlan;
import dev.waggle.model.stack.CopyRequest;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Loads the newest backups of one stack into another. It can be repeated at any step. */
@Command(name = "stack restore")
public final class CopyCommand extends StackCommand.WithTimeout {

  private record Choice(String target, String job, BackupRuns.Snapshot snapshot) {}

  @Mixin final StackChoice stack = new StackChoice();

  @Parameters(arity = "0..*", paramLabel = "NAME")
  List<String> names = new ArrayList<>();

  @Option(names = "--from", paramLabel = "STACK")
  @Matches(regex = StackApi.NAME, expected = "a name from \"waggle stack ls\"")
  Optional<String> from = Optional.empty();

  @Option(names = "--use-data", paramLabel = "NAMES", split = ",")
  List<String> useData = new ArrayList<>();

  @Option(names = {"-y", "--yes"})
  boolean yes;

  @Override
  protected int run(Invocation call, StackApi api) {
    Terminal terminal = call.terminal();
    String target = stack.name(call, api);
    String source =
        from.or(() -> StackChoice.ofProject(call))
            .orElseThrow(() ->
                Failure.usage("cannot tell the stack that has the backups: give --from STACK"));
    CopyRequest asked = new CopyRequest(source, names, useData);
    List<CopyPlan.Part> parts =
        EngineJson.api().fromJson(api.plan(target, "restore/plan", asked), CopyPlan.class).parts();
    BackupRuns runs = new BackupRuns(api, terminal, polling);
    List<Choice> chosen = new ArrayList<>();
    terminal.print("This replaces data of %s with the backups of %s:".formatted(target, source));
    for (CopyPlan.Part part : parts) {
      BackupRuns.Snapshot newest =
          runs.newest(part.job(), part.hosts())
              .orElseThrow(() ->
                  new Failure(
                      "%2$s has no complete snapshot: take one with \"waggle stack run --rm --stack %1$s %2$s now\""
                          .formatted(source, part.job())));
      chosen.add(new Choice(part.target(), part.job(), newest));
      terminal.print(
          "  %s: snapshot %.8s of %s"
              .formatted(
                  part.target(), newest.id(), newest.takenAt().truncatedTo(ChronoUnit.SECONDS)));
    }
    chosen.forEach(one -> runs.requireReadable(one.job(), one.snapshot().id()));
    terminal.print("Each snapshot can be read.");
    if (!yes) {
      terminal.requireConsent(
          "Stop the applications of %s, and replace that data?".formatted(target));
    }
    // Only what was shown, even if a deploy has added a job since.
    CopyRequest request =
        new CopyRequest(source, parts.stream().map(CopyPlan.Part::target).toList(), useData);
    CopyPlan plan = api.write(target, "restore", request, CopyPlan.class);
    try {
      List<Service> stopping =
          api.servicesOf(target).stream()
              .filter(one -> plan.stopped().contains(one.name()))
              .toList();
      Failure.require(
          new Switches(target, api.renewed(), terminal, useData).stop(stopping) == Exit.DONE,
          "an application may still run");
      // If two jobs save the same data, the newer snapshot comes last.
      chosen.sort(Comparator.comparing(one -> one.snapshot().takenAt()));
      for (Choice part : chosen) {
        terminal.print("Copying into %s...".formatted(part.target()));
        Failure.require(
            runs.copy(target, request, part.job(), part.snapshot().id()) == 0,
            "the copy into %s has failed".formatted(part.target()));
      }
    } catch (Failure e) {
      terminal.printErr(e.line());
      throw new Failure(
          Exit.FAILED,
          "the applications of %s stay stopped: run this command again, which starts them"
              .formatted(target));
    }
    int exit =
        plan.started().isEmpty()
            ? Exit.DONE
            : new Switches(target, api.renewed(), terminal, useData).start("start", plan.started());
    if (!plan.started().equals(plan.stopped())) {
      throw new Failure(
          Exit.FAILED,
          "some applications wait for other data: run this command without names, or see waggle stack ps "
              + target);
    }
    return exit;
  }
}
