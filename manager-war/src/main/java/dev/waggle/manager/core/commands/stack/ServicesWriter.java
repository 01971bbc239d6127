package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.core.commands.service.StackService;
import dev.waggle.manager.core.commands.stack.desired.DesiredStack;
import dev.waggle.manager.core.deciders.image.ImageAdmission;
import dev.waggle.manager.core.deciders.orchestrator.JobProgress;
import dev.waggle.manager.core.deciders.orchestrator.Migrations;
import dev.waggle.manager.core.deciders.orchestrator.TaskStaleness;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.deciders.stack.StackFields;
import dev.waggle.manager.core.deciders.stack.StackReport;
import dev.waggle.manager.core.deciders.update.RegistryLogin;
import dev.waggle.manager.core.rules.write.PolicyAdmission;
import dev.waggle.manager.core.rules.write.PolicyRules;
import dev.waggle.manager.core.rules.write.SpecWrite;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.SpecFaults;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.lookup.NetworkTargets;
import dev.waggle.manager.core.state.lookup.PayloadReferences;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.spec.service.RestartCondition;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.Rollout;
import dev.waggle.model.stack.StackPlan.Action;
import dev.waggle.model.stack.StackPlan.Change;
import dev.waggle.model.stack.StackPlan.Field;
import dev.waggle.model.stack.StackPlan.Stop;
import dev.waggle.model.validation.SpecNormalizer;
import dev.waggle.model.validation.SpecValidator;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The part of {@link StackWriter} that decides which services are written, run, retried or removed.
 */
record ServicesWriter(
    Draft draft,
    DecisionContext context,
    Stack before,
    DesiredStack wanted,
    List<Change> changes,
    List<Note> notes) {
  /** Removes the services that are not wanted any more. Returns the others that stay. */
  List<String> prune() {
    List<String> leftOver = new ArrayList<>();
    Set<String> wantedNames =
        wanted.services().stream().map(ServiceSpec::nameOrEmpty).collect(Collectors.toSet());
    for (Service other :
        before.services().stream().filter(one -> !wantedNames.contains(one.name())).toList()) {
      if (wanted.inactive().contains(other.name())) {
        leftOver.add(other.name());
        draft.markWritten(other.id()); // or its dependents would wait for a later write
        notes.add(
            Note.info(
                "service "
                    + other.name()
                    + (wanted.target().isPresent()
                        ? " was not deployed by that revision"
                        : " has no active profile, or --only leaves it out")
                    + ", and stays as it is"));
      } else if (wanted.removes(other.name()) && runningJobTask(other).isPresent()) {
        // It may be a database migration, which must not stop half-way.
        draft.put(PolicyRules.closeRun(draft, other, context));
        leftOver.add(other.name());
        notes.add(
            Note.warning(
                "job %s is running, and stays to finish: remove it afterwards with --prune or \"docker service rm\""
                    .formatted(other.name())));
      } else if (wanted.removes(other.name())) {
        remove(other);
      } else {
        leftOver.add(other.name());
        notes.add(
            Note.warning(
                "service " + other.name() + " is not in the file, and stays: --prune removes it"));
      }
    }
    return leftOver;
  }

  private void remove(Service service) {
    draft.remove(service);
    changes.add(new Change("service", service.name(), Action.REMOVE, List.of()));
  }

  private record Step(ServiceSpec spec, Optional<Service> running, List<Field> fields) {
    Optional<Stop> stopped() {
      return running
          .map(Service::spec)
          .filter(stored -> Stopped.is(stored) && !Stopped.is(spec))
          .map(stored -> Stopped.isByReset(stored) ? Stop.BY_RESET : Stop.BY_HAND);
    }
  }

  /** Writes the services that changed. Returns the number of unchanged ones. */
  int writeAll(KeptStops stops) {
    List<Step> steps =
        wanted.services().stream()
            .sorted(Comparator.comparing(ServiceSpec::nameOrEmpty))
            .map(spec ->
                wanted.attempt(
                    "service", spec.nameOrEmpty(), () -> Verdict.accepted(step(spec, stops))))
            .toList();
    boolean changed =
        !changes.isEmpty() || steps.stream().anyMatch(step -> !step.fields().isEmpty());
    if (steps.stream().anyMatch(step -> step.stopped().equals(Optional.of(Stop.BY_RESET)))) {
      notes.add(
          Note.warning(
                  "this starts what \"waggle volume reset\" has stopped: restore the data first, or visitors meet it empty")
              .asAdvice());
    }
    // Release old ports and dependencies first, because two services may swap them.
    steps.stream()
        .filter(step -> !step.fields().isEmpty())
        .forEach(step -> step.running().ifPresent(old -> SpecWrite.suspendClaims(draft, old)));
    int changesBefore = changes.size();
    for (Step step : steps) {
      step.running().ifPresent(draft::put);
      action(step, changed).ifPresent(action -> write(stopped(step, stops), action));
      // Mark unchanged services too, so that their dependents do not wait for a later write.
      step.running().ifPresent(service -> draft.markWritten(service.id()));
    }
    return steps.size() - (changes.size() - changesBefore);
  }

  private Step step(ServiceSpec sent, KeptStops stops) {
    ClusterState state = draft.state();
    Optional<Service> running = before.service(sent.nameOrEmpty());
    ServiceSpec spec = PayloadReferences.resolved(state, sent);
    SpecFaults.throwIfPresent(SpecValidator.service(spec));
    spec = NetworkTargets.resolved(state, SpecNormalizer.service(spec, () -> ""));
    refuseIf(
        running.isEmpty() && state.serviceNamed(spec.nameOrEmpty()).isPresent(),
        "a service with this name exists, and is not of this stack: remove it, or choose another name");
    MissingExternal.refusal(state, spec, wanted.services()).ifPresent(why -> refuseIf(true, why));
    for (String needed : Labels.policies(spec).dependsOn()) {
      refuseIf(
          wanted.target().isEmpty()
              && wanted.inactive().contains(needed)
              && before.service(needed).isEmpty(),
          "it depends on %s, which is not deployed: add it to --only".formatted(needed));
    }
    spec =
        PolicyRules.keepReplicas(spec, running.map(old -> Stopped.replicas(old.spec())).orElse(0L));
    if (running.isEmpty()) {
      return new Step(spec, running, StackFields.ofNew(spec));
    }
    ServiceSpec stored = running.get().spec();
    boolean otherMode = !stored.modeOrDefault().apiName().equals(spec.modeOrDefault().apiName());
    if (otherMode && wanted.target().isPresent()) {
      remove(running.get());
      return new Step(spec, Optional.empty(), StackFields.ofNew(spec));
    }
    refuseIf(
        otherMode,
        "its mode cannot change from %s to %s: run \"docker service rm %s\" first"
            .formatted(
                stored.modeOrDefault().apiName(),
                spec.modeOrDefault().apiName(),
                stored.nameOrEmpty()));
    spec =
        spec.withTaskTemplate(
            spec.taskTemplate()
                .map(task -> task.withForceUpdate(stored.taskTemplateOrEmpty().forceUpdate())));
    Stack stack = new Stack(state, before.name());
    List<Field> fields =
        StackFields.of(stack.withNames(Stopped.start(stored)), stack.withNames(spec));
    if (Stopped.is(stored) && !stops.keeps(spec) && !stops.defers(spec)) {
      String was = Stopped.isByReset(stored) ? "stopped by a reset" : "stopped";
      Field starts = new Field("State", Action.UPDATE, Optional.of(was), Optional.of("started"));
      fields = Stream.concat(Stream.of(starts), fields.stream()).toList();
    }
    if (fields.isEmpty()
        && wanted.target().isEmpty()
        && PolicyAdmission.writeWouldActivate(state, running.get())) {
      fields = List.of(StackFields.hidden("Policies", Action.UPDATE));
    }
    // A deploy without a build compares its file with this label, so it must not fall behind.
    String written = spec.labelsOrEmpty().getOrDefault(Labels.STACK_IMAGE, spec.imageOrEmpty());
    if (fields.isEmpty()
        && StoredImageName.isReserved(spec.imageOrEmpty())
        && !StoredImageName.isReserved(written)
        && !written.equals(stored.labelsOrEmpty().get(Labels.STACK_IMAGE))) {
      fields = List.of(StackFields.hidden("Labels", Action.UPDATE));
    }
    Optional<String> login = wanted.logins().forImageOf(spec);
    if (fields.isEmpty() && login.isPresent()) {
      running = Optional.of(renewLogin(running.get(), login));
    }
    return new Step(spec, running, fields);
  }

  /** An unchecked login may be stale, so it does not replace that of a service that works. */
  private Service renewLogin(Service service, Optional<String> login) {
    Optional<String> own = RegistryLogin.forRegistryOf(service, service.spec());
    if (own.isEmpty()
        || own.equals(login)
        || wanted.logins().isCheckedFor(service.spec())
        || (service.isUnscheduledJob() && wanted.target().isEmpty()) // a run takes it anyway
        || StackReport.rollout(before, service).progress().state() != Rollout.CONVERGED) {
      return StackService.renewLogin(draft, service, login);
    }
    notes.add(
        Note.info(
            "service %s keeps its login, because no lookup confirmed the new one: \"docker service update --with-registry-auth\" replaces it"
                .formatted(service.name())));
    return service;
  }

  /** A rollback runs no job, so it has none to defer. */
  private Step stopped(Step step, KeptStops stops) {
    if (stops.keeps(step.spec())) {
      return new Step(stops.stop(step.spec()), step.running(), step.fields());
    }
    boolean wouldRun = wanted.target().isEmpty() || step.stopped().isPresent();
    return wouldRun && stops.defers(step.spec())
        ? new Step(Stopped.defer(step.spec()), step.running(), step.fields())
        : step;
  }

  private Optional<Action> action(Step step, boolean changed) {
    Service service = step.running().orElse(null);
    if (service == null || !step.fields().isEmpty()) {
      return Optional.of(service == null ? Action.CREATE : Action.UPDATE);
    }
    if (Stopped.is(service.spec())) {
      return Optional.empty();
    }
    Rollout rollout = StackReport.rollout(before, service).progress().state();
    if (rollout == Rollout.FAILED && saysRestart(step.spec()) && !saysRestart(service.spec())) {
      return Optional.of(Action.UPDATE); // equal to the default, but it lets a worker end with 0
    }
    if (!service.spec().isJob() || service.cron().isPresent()) {
      return rollout == Rollout.FAILED ? Optional.of(Action.RETRY) : Optional.empty();
    }
    if (wanted.target().filter(StackRevision::hasConverged).isPresent()
        && rollout != Rollout.CONVERGED) {
      draft.put(PolicyRules.closeRun(draft, service, context));
    }
    // A job that is still running is not restarted, because it may be a database migration.
    boolean shouldRun = rollout == Rollout.FAILED || (changed && rollout == Rollout.CONVERGED);
    return shouldRun && wanted.target().isEmpty() ? Optional.of(Action.RUN) : Optional.empty();
  }

  private static boolean saysRestart(ServiceSpec spec) {
    return spec.taskTemplateOrEmpty().restartPolicy().isPresent();
  }

  private void write(Step step, Action action) {
    String name = step.spec().nameOrEmpty();
    // Any other write of a job runs it.
    boolean skipsRun =
        Stopped.is(step.spec())
            && step.spec().isJob()
            && Labels.policies(step.spec()).cron().isEmpty();
    if (action == Action.RETRY) {
      StackService.retry(draft, step.running().orElseThrow(), context);
    } else {
      wanted.attempt(
          "service",
          name,
          () ->
              StackService.write(
                  draft,
                  step.spec(),
                  wanted.logins().forImageOf(step.spec()),
                  wanted.target().isPresent() || skipsRun,
                  context),
          refusal ->
              Remedies.ofService(
                  new Stack(draft.state(), before.name()), wanted, step.spec(), refusal));
    }
    if (wanted.target().isPresent()
        && !step.spec().isJob()
        && step.spec().taskTemplateOrEmpty().restartOrDefault().conditionOrDefault()
            == RestartCondition.NONE) {
      notes.add(Note.warning("service " + name + " is no job, so it runs again with its old spec"));
    }
    if (wanted.target().isEmpty() && !skipsRun) {
      step.running().flatMap(this::runningJobTask).ifPresent(task -> warnOfWait(name, task));
    }
    step.running().ifPresent(this::noteOwnNames);
    ImageAdmission.warnings(draft.state(), step.spec()).stream()
        .map(Note::warning)
        .filter(note -> !notes.contains(note))
        .forEach(notes::add);
    List<Field> fields = new ArrayList<>(step.fields());
    if (Stopped.is(step.spec())) {
      fields.addFirst(
          new Field(
              "State",
              Action.UPDATE,
              Optional.empty(),
              Optional.of(skipsRun ? "runs at the next start" : "stays stopped")));
    }
    changes.add(new Change("service", name, action, fields, step.stopped()));
  }

  /** The label changes with the replicas, and scaling must not restart tasks. */
  private void noteOwnNames(Service old) {
    Service now = draft.state().serviceNamed(old.name()).orElseThrow();
    String label = Label.OWN_NAMES.key();
    if (!Objects.equals(
            old.spec().labelsOrEmpty().get(label), now.spec().labelsOrEmpty().get(label))
        && !now.spec().isJob()
        && TaskStaleness.isSameButForPlacement(old, now)) {
      notes.add(
          Note.info(
              "%s changes only for new tasks: \"docker service update --force %s\" replaces the others"
                  .formatted(label, old.name())));
    }
  }

  private void warnOfWait(String name, Task running) {
    String limit =
        draft
            .state()
            .serviceNamed(name)
            .flatMap(job -> JobProgress.timeout(draft.state(), job, running))
            .map(timeout -> ", or stops it at the timeout of " + Words.time(timeout))
            .orElse("");
    notes.add(Note.warning("job " + name + " is running: its new run waits for its end" + limit));
  }

  private Optional<Task> runningJobTask(Service service) {
    return before
        .state()
        .streamTasksOf(service.id())
        .filter(task -> service.isUnscheduledJob() && Migrations.isUnderWay(task))
        .findFirst();
  }

  private static void refuseIf(boolean condition, String why) {
    if (condition) {
      throw RejectedException.badParameter(why);
    }
  }
}
