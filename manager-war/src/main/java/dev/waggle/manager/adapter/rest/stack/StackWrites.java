package dev.waggle.manager.adapter.rest.stack;

import dev.waggle.manager.adapter.rest.KeyScope;
import dev.waggle.manager.adapter.rest.stack.StacksResource.CreatedRun;
import dev.waggle.manager.adapter.rest.stack.StacksResource.PlannedStack;
import dev.waggle.manager.core.commands.stack.FileRun;
import dev.waggle.manager.core.commands.stack.StackCommand;
import dev.waggle.manager.core.commands.stack.desired.DesiredStack;
import dev.waggle.manager.core.commands.stackkey.Guard;
import dev.waggle.manager.core.commands.stackkey.KeyRule;
import dev.waggle.manager.core.commands.stackkey.KeyValues;
import dev.waggle.manager.core.deciders.data.NodeDisks;
import dev.waggle.manager.core.deciders.image.ImageFiles;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.membership.cluster.HostEngine;
import dev.waggle.manager.core.reading.forecast.Forecaster;
import dev.waggle.manager.core.reading.forecast.Plan;
import dev.waggle.manager.core.reading.site.SiteSource;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.FileRunRequest;
import dev.waggle.model.stack.StackDeployed;
import dev.waggle.model.stack.StackPlan;
import java.util.ArrayList;
import java.util.List;

/** Plans and submits a stack's commands. For a key it gathers what {@link KeyRule} needs. */
public record StackWrites(
    Proposals proposals,
    Forecaster forecaster,
    HostEngine engine,
    NodeDisks disks,
    ImageFiles images,
    SiteSource sites) {

  public StackFiles load(Stack stack, DeployRequest request) {
    return StackFiles.load(stack, request, isKey(), true);
  }

  /** For a run or a change of values, whose files and profiles are not the stack's choice. */
  public StackFiles loadOnce(Stack stack, DeployRequest request) {
    return StackFiles.load(stack, request, isKey(), false);
  }

  public PlannedStack plan(StackFiles files) {
    return plan(files, desired(files));
  }

  PlannedStack plan(StackFiles files, DesiredStack wanted) {
    return dryRun(files.stack().name(), files.command(wanted), guard(files, wanted));
  }

  public StackDeployed deploy(StackFiles files) {
    return deploy(files, desired(files));
  }

  StackDeployed deploy(StackFiles files, DesiredStack wanted) {
    StackCommand.Done done =
        submit(files.stack().name(), files.command(wanted), guard(files, wanted));
    return done.answer(files.values().record(proposals.stale()));
  }

  DesiredStack desired(StackFiles files) {
    if (isKey()) {
      files.checkForKey();
    }
    return files.desired(engine, disks, images);
  }

  public CreatedRun run(StackFiles files, FileRunRequest request) {
    if (isKey()) {
      files.checkForKey();
    }
    FileRun run = files.run(request, engine, disks);
    Command<ServiceId> create = KeyScope.of(proposals).onRun(request.name(), true, run.command());
    return new CreatedRun(
        proposals.submit(guard(files, run.wanted()).on(files.stack().name(), create)),
        run.warnings());
  }

  StackCommand.Done submit(String name, StackCommand command, Guard guard) {
    sites.askBefore(name, false);
    return proposals.submit(guard.on(name, command));
  }

  PlannedStack dryRun(String name, StackCommand command, Guard guard) {
    List<StackPlan> plans = new ArrayList<>();
    Command<Boolean> recording =
        (draft, context) -> Verdict.accepted(plans.add(command.plan(draft, context)));
    Plan forecast = forecaster.plan(guard.on(name, recording));
    return new PlannedStack(plans.getFirst(), forecast);
  }

  boolean isKey() {
    return proposals.key().isPresent();
  }

  private Guard guard(StackFiles files, DesiredStack wanted) {
    return isKey()
        ? new Guard(proposals.key(), files.evidence(wanted, engine), List.of())
        : new KeyValues(files.stack(), files.values().uses())
            .guardOfAdministrator(wanted, () -> files.evidence(wanted, engine));
  }
}
