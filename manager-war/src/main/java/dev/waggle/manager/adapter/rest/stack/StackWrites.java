package dev.waggle.manager.adapter.rest.stack;

import dev.waggle.manager.adapter.rest.KeyScope;
import dev.waggle.manager.adapter.rest.stack.StacksResource.CreatedRun;
import dev.waggle.manager.adapter.rest.stack.StacksResource.PlannedStack;
import dev.waggle.manager.core.commands.stack.FileRun;
import dev.waggle.manager.core.commands.stack.StackCommand;
import dev.waggle.manager.core.commands.stack.desired.DesiredStack;
import dev.waggle.manager.core.commands.stackkey.Evidence;
import dev.waggle.manager.core.commands.stackkey.Guard;
import dev.waggle.manager.core.commands.stackkey.KeyRule;
import dev.waggle.manager.core.commands.stackkey.KeySource;
import dev.waggle.manager.core.deciders.data.NodeDisks;
import dev.waggle.manager.core.deciders.image.ImageFiles;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.membership.cluster.HostEngine;
import dev.waggle.manager.core.reading.forecast.Forecaster;
import dev.waggle.manager.core.reading.forecast.Plan;
import dev.waggle.manager.core.reading.site.SiteSource;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.manager.core.state.decision.StackKey;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.FileRunRequest;
import dev.waggle.model.stack.Input;
import dev.waggle.model.stack.StackDeployed;
import dev.waggle.model.stack.StackPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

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
    return withDesired(files, this::dryRun);
  }

  public StackDeployed deploy(StackFiles files) {
    return withDesired(files, (command, guard) -> submit(files.stack().name(), command, guard));
  }

  private <T> T withDesired(StackFiles files, BiFunction<StackCommand, Guard, T> action) {
    KeySource source = files.source();
    if (isKey()) {
      files.checkForKey(source);
      source.requireSameChoice();
    }
    DesiredStack wanted = files.desired(engine, disks, images);
    Optional<List<Input>> marks = source.marks(isKey());
    StackCommand command =
        files.command(wanted.withSource(wanted.source().map(kept -> kept.withSetByKey(marks))));
    return action.apply(command, guard(files, source, wanted));
  }

  public CreatedRun run(StackFiles files, FileRunRequest request) {
    KeySource source = files.source();
    if (isKey()) {
      files.checkForKey(source);
    }
    FileRun run = files.run(request, engine, disks);
    Command<ServiceId> create = KeyScope.of(proposals).onRun(request.name(), true, run.command());
    return new CreatedRun(
        proposals.submit(guard(files, source, run.wanted()).on(create)), run.warnings());
  }

  StackDeployed submit(String name, StackCommand command, Guard guard) {
    sites.askBefore(name, false);
    return proposals.submit(guard.on(command)).answer();
  }

  PlannedStack dryRun(StackCommand command, Guard guard) {
    List<StackPlan> plans = new ArrayList<>();
    Command<Boolean> recording =
        (draft, context) -> Verdict.accepted(plans.add(command.plan(draft, context)));
    Plan forecast = forecaster.plan(guard.on(recording));
    return new PlannedStack(plans.getFirst(), forecast);
  }

  private boolean isKey() {
    return proposals.key().isPresent();
  }

  /** For a command without files. */
  Guard guard() {
    return new Guard(proposals.key(), Evidence.NONE, List.of());
  }

  /** Whoever keeps a key's values may do no more with them than that key. */
  private Guard guard(StackFiles files, KeySource source, DesiredStack wanted) {
    List<Input> inherited = isKey() ? List.of() : source.inherited();
    Optional<StackKey> key =
        inherited.isEmpty() ? proposals.key() : Optional.of(new StackKey(files.stack().name(), ""));
    return new Guard(
        key, key.isEmpty() ? Evidence.NONE : files.evidence(wanted, engine), inherited);
  }
}
