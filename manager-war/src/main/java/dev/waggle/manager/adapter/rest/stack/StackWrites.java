package dev.waggle.manager.adapter.rest.stack;

import dev.waggle.manager.adapter.rest.KeyScope;
import dev.waggle.manager.adapter.rest.stack.StacksResource.CreatedRun;
import dev.waggle.manager.adapter.rest.stack.StacksResource.PlannedStack;
import dev.waggle.manager.core.commands.key.Evidence;
import dev.waggle.manager.core.commands.key.KeyRule;
import dev.waggle.manager.core.commands.stack.FileRun;
import dev.waggle.manager.core.commands.stack.StackCommand;
import dev.waggle.manager.core.commands.stack.desired.DesiredStack;
import dev.waggle.manager.core.deciders.data.NodeDisks;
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
import dev.waggle.manager.core.deciders.image.ImageFiles;

/** Plans and submits a stack's commands. For a key it gathers what {@link KeyRule} needs. */
public record StackWrites(
    Proposals proposals,
    Forecaster forecaster,
    HostEngine engine,
    NodeDisks disks,
    ImageFiles images,
    SiteSource sites) {

  public StackFiles load(Stack stack, DeployRequest request) {
    return isKey() ? StackFiles.loadForKey(stack, request) : StackFiles.load(stack, request);
  }

  public PlannedStack plan(StackFiles files) {
    DesiredStack wanted = checked(files).desired(engine, disks, images);
    return dryRun(files.command(wanted), evidence(files, wanted));
  }

  public StackDeployed deploy(StackFiles files) {
    DesiredStack wanted = checked(files).desired(engine, disks, images);
    return submit(files.stack().name(), files.command(wanted), evidence(files, wanted));
  }

  public CreatedRun run(StackFiles files, FileRunRequest request) {
    FileRun run = checked(files).run(request, engine, disks);
    Command<ServiceId> create = KeyScope.of(proposals).onRun(request.name(), true, run.command());
    return new CreatedRun(
        proposals.submit(guarded(create, evidence(files, run.wanted()))), run.warnings());
  }

  StackDeployed submit(String name, StackCommand command, Evidence evidence) {
    sites.askBefore(name, false);
    return proposals.submit(guarded(command, evidence)).answer();
  }

  PlannedStack dryRun(StackCommand command, Evidence evidence) {
    List<StackPlan> plans = new ArrayList<>();
    Command<Boolean> recording =
        (draft, context) -> Verdict.accepted(plans.add(command.plan(draft, context)));
    Plan forecast = forecaster.plan(guarded(recording, evidence));
    return new PlannedStack(plans.get(0), forecast);
  }

  private boolean isKey() {
    return proposals.key().isPresent();
  }

  private StackFiles checked(StackFiles files) {
    if (isKey()) {
      files.checkForKey();
    }
    return files;
  }

  private Evidence evidence(StackFiles files, DesiredStack wanted) {
    return isKey() ? files.evidence(wanted, engine) : Evidence.NONE;
  }

  private <R> Command<R> guarded(Command<R> command, Evidence evidence) {
    return isKey() ? new KeyRule<>(proposals.key().orElseThrow(), evidence, command) : command;
  }
}
