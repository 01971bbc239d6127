package dev.waggle.cli.stack;

import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Terminal;
import dev.waggle.cli.local.DockerLogins;
import dev.waggle.cli.stack.api.Exit;
import dev.waggle.cli.stack.api.StackApi;
import dev.waggle.cli.stack.checkout.CheckoutRecords;
import dev.waggle.cli.stack.rollout.RolloutFollower;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.RevisionSummary;
import dev.waggle.model.stack.RollbackRequest;
import dev.waggle.model.stack.Rollout;
import dev.waggle.model.stack.StackDeployed;
import dev.waggle.model.stack.StackPlan;
import dev.waggle.model.values.ValuesRequest;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Runs a deploy, a rollback or a change of values: shows the plan, asks for confirmation, applies
 * it and follows the rollout. A plan's check is its checksum: the swarm refuses a write whose check
 * is stale.
 */
public record Deployment(
    String stack,
    RolloutOptions options,
    StackApi api,
    Terminal terminal,
    Optional<DockerLogins> logins) {
  private static final int MAX_PLANS = 4;
  private static final String VALUES = "values";

  /** The request is built twice: for the plan, and with a check and a consent for the write. */
  private record Write(
      String planRoute,
      String route,
      BiFunction<Optional<String>, Optional<List<String>>, Object> request,
      Optional<NewestRevision> beforeBuild) {}

  private record Applied(StackPlan plan, StackDeployed deployed) {}

  int deploy(
      DeployRequest request,
      CheckoutRecords records,
      Optional<NewestRevision> beforeBuild,
      OnFailure onFailure) {
    Optional<Boolean> starts = startsStopped();
    Applied applied =
        write(
            new Write(
                "plan",
                "deploy",
                (check, data) ->
                    request.withCheck(check).withUseData(data).withStartStopped(starts),
                beforeBuild),
            options.check,
            shouldPrompt());
    StackDeployed deployed = applied.deployed();
    deployed.record().ifPresent(record -> records.write(record, terminal));
    return Exit.unlessOutdated(
        followOrUndo(applied, onFailure),
        Stream.concat(applied.plan().notes().stream(), deployed.notes().stream()),
        terminal);
  }

  public int setValues(ValuesRequest request, OnFailure onFailure) {
    ValuesRequest withLogins =
        request
            .withRegistryAuth(logins.map(all -> all.of(registries("values/plan", request))))
            .withStartStopped(startsStopped());
    Applied applied =
        write(
            new Write(
                "values/plan",
                VALUES,
                (check, data) -> withLogins.withCheck(check).withUseData(data),
                Optional.empty()),
            options.check,
            shouldPrompt());
    if (applied.deployed().changed()) {
      return followOrUndo(applied, onFailure);
    }
    if (!options.quiet) {
      terminal.print("The values are stored. No service changes.");
    }
    return Exit.DONE;
  }

  private int followOrUndo(Applied applied, OnFailure onFailure) {
    StackDeployed deployed = applied.deployed();
    int exit = follow(applied);
    if (exit != Exit.FAILED) {
      return exit;
    }
    if (goesBack(deployed, onFailure)) {
      new Deployment(stack, options, api.renewed(), terminal, logins)
          .undo(deployed.revision(), onFailure.always);
    } else {
      terminal.printErr(
          "mend the cause and deploy again"
              + (deployed.revision() > 1 ? ", or run: waggle stack rollback " + stack : ""));
    }
    return exit;
  }

  /** A leader of 0.6 cannot tell if data may be converted, so there it takes the option. */
  private boolean goesBack(StackDeployed deployed, OnFailure onFailure) {
    return !onFailure.never
        && deployed.revision() > 1
        && (deployed.changed() || isDeployUnconverged())
        && (onFailure.always || api.storesValues(stack));
  }

  /** Detects a rerun CI job, which changes nothing but must still roll back the failed deploy. */
  private boolean isDeployUnconverged() {
    return api.newestRevision(stack).stream()
        .anyMatch(newest ->
            newest.origin() == RevisionSummary.Origin.DEPLOY
                && newest.state() != Rollout.CONVERGED);
  }

  /** Whether the command is run again to follow a rollout. */
  private boolean isRollingOut() {
    return api.tryNewestRevision(stack)
        .filter(one -> one.state() == Rollout.PROGRESSING)
        .isPresent();
  }

  int rollBack(Optional<Long> to) {
    return follow(
        write(
            rollback(
                new RollbackRequest(
                    to, Optional.empty(), Optional.empty(), options.message.orElse(""))),
            options.check,
            shouldPrompt()));
  }

  private void undo(long failed, boolean always) {
    try {
      terminal.print("");
      Write request =
          rollback(
              new RollbackRequest(
                      Optional.empty(),
                      Optional.of(failed),
                      Optional.empty(),
                      "revision " + failed + " failed")
                  .withUnlessConverted(always ? Optional.empty() : Optional.of(true)));
      int exit = follow(write(request, Optional.empty(), false));
      String outcome = exit == Exit.DONE ? "was rolled back" : "so has its rollback";
      terminal.printErr("revision " + failed + " has failed, and " + outcome);
    } catch (Failure e) {
      terminal.printErr(
          (api.mayHaveWritten() ? "the rollback's outcome is unknown: " : "not rolled back: ")
              + e.getMessage());
    }
  }

  private Write rollback(RollbackRequest request) {
    RollbackRequest withLogins =
        request
            .withRegistryAuth(logins.map(all -> all.of(registries("rollback/plan", request))))
            .withStartStopped(request.from().isEmpty() ? startsStopped() : Optional.empty());
    return new Write(
        "rollback/plan",
        "rollback",
        (check, data) -> withLogins.withCheck(check).withUseData(data),
        Optional.empty());
  }

  /** Only the swarm knows the images that a rollback or a value leads to. */
  private List<String> registries(String planRoute, Object request) {
    return PlanAnswer.of(api.plan(stack, planRoute, request)).stack().registries();
  }

  /** Only a plan that a person has seen starts what is stopped. */
  private Optional<Boolean> startsStopped() {
    return shouldPrompt() || options.check.isPresent() ? api.confirmation(stack) : Optional.empty();
  }

  private boolean shouldPrompt() {
    return terminal.interactive() && !options.yes && options.check.isEmpty();
  }

  private Applied write(Write write, Optional<String> approved, boolean prompt) {
    StackPlan first = plan(write, prompt);
    for (int plans = 1; ; plans++) {
      StackPlan plan = plans == 1 ? first : plan(write, prompt);
      if (!prompt && !plan.target().equals(first.target())) {
        // Going on unconfirmed could undo a rollback that somebody else has just made.
        throw new Failure("the rollback now has another target, so nothing was done: run it again");
      }
      Optional<List<String>> consent = Optional.of(prompt ? plan.useData() : namedData());
      // Send the user's --check even if this plan's differs, because a rerun job repeats its own.
      Optional<StackDeployed> result =
          api.write(
              stack,
              write.route(),
              write.request().apply(Optional.of(approved.orElse(plan.check())), consent),
              approved.isEmpty() && plans < MAX_PLANS);
      if (result.isPresent()) {
        terminal.printErr(
            result.get().notes().stream().filter(note -> !plan.notes().contains(note)).toList());
        return new Applied(plan, result.get());
      }
      terminal.printErr(
          "the stack or an image changed after the plan, or a registry did not answer: planning again");
    }
  }

  private StackPlan plan(Write write, boolean prompt) {
    PlanAnswer plan =
        PlanAnswer.of(
            api.plan(
                stack,
                write.planRoute(),
                write.request().apply(Optional.empty(), Optional.empty())));
    terminal.printErr(plan.stack().notes());
    if (prompt || !options.quiet) {
      terminal.printPlan(plan.lines());
      terminal.print("");
    }

    // With --check the user has approved one plan, and a rerun job finds its own revision.
    if (plan.hasChanges() && options.check.isEmpty()) {
      write
          .beforeBuild()
          .flatMap(before -> before.change(api))
          .ifPresent(change -> overtaken(change, prompt));
    }
    if (prompt && !isConfirmed(plan, write.route().equals(VALUES))) {
      throw new Failure("cancelled: nothing was changed");
    }
    return plan.stack();
  }

  private boolean isConfirmed(PlanAnswer plan, boolean alwaysAsks) {
    String question = "Apply this plan to " + api.swarm() + "?";
    if (namedData().containsAll(plan.stack().useData())) {
      return !(alwaysAsks || plan.hasChanges()) || terminal.confirm(question);
    }
    String names = String.join(",", plan.stack().useData());
    return terminal.ask(question + " To confirm, type " + names + ":").equals(names);
  }

  private List<String> namedData() {
    return options.useData.stream().flatMap(list -> Stream.of(list.split(",", -1))).toList();
  }

  private void overtaken(String change, boolean prompt) {
    if (!prompt) {
      throw new Failure(
          "%s, so nothing was changed: see \"waggle stack history %s\". If your files should replace that, deploy again"
              .formatted(change, stack));
    }
    terminal.printErr(change + ", and this plan would undo that");
  }

  private int follow(Applied applied) {
    StackDeployed deployed = applied.deployed();
    Consumer<String> progress = options.quiet ? _ -> {} : terminal::print;
    if (deployed.changed()) {
      progress.accept(
          "Revision "
              + deployed.revision()
              + " is stored. It rolls out also without this command.");
    }
    List<String> started =
        applied.plan().changes().stream()
            .filter(StackPlan.Change::startsService)
            .map(StackPlan.Change::name)
            .toList();
    int exit =
        options.detach
            ? Exit.DONE
            : new RolloutFollower(api, terminal, progress)
                .follow(stack, deployed.revision(), deployed.changed() || isRollingOut(), started);
    if (exit == Exit.DONE) {
      applied
          .plan()
          .stopped()
          .ifPresent(names -> terminal.printErr(Stopped.startAdvice(stack, names)));
    }
    return exit;
  }
}
