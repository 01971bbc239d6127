package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.core.deciders.stack.PortWait;
import dev.waggle.manager.core.deciders.stack.RolloutScope;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.deciders.stack.StackFields;
import dev.waggle.manager.core.deciders.update.UpdateLimit;
import dev.waggle.manager.core.rules.diagnosis.Attempt;
import dev.waggle.manager.core.rules.diagnosis.Diagnosis;
import dev.waggle.manager.core.rules.diagnosis.Health;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.manager.core.state.slot.TaskSlot;
import dev.waggle.manager.core.state.slot.Unavailability;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.network.EndpointSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.stack.Baseline;
import dev.waggle.model.stack.StackPlan.Action;
import dev.waggle.model.stack.StackPlan.Change;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Compares a stack before and after a deploy or rollback, for its {@link RolloutScope}.
 *
 * @param after has the command's revision as its newest
 */
record Baselines(Stack before, Stack after) {
  Baseline of(List<Change> changes) {
    Set<String> changed = new TreeSet<>();
    changes.stream().filter(this::isAnsweredFor).forEach(change -> changed.add(change.name()));
    List<String> dependents =
        after.services().stream()
            .map(Service::name)
            .filter(name -> dependsOnAny(name, changed) && wasWell(name))
            .toList();
    changed.addAll(dependents);
    before.services().stream()
        .filter(this::isReplacingTasks)
        .forEach(old -> changed.add(old.name()));
    boolean isRepeat =
        changes.stream()
            .allMatch(one -> one.action() == Action.RETRY || one.action() == Action.RUN);
    before
        .newest()
        .filter(first -> isRepeat && !first.hasConverged())
        .flatMap(StackRevision::baseline)
        .ifPresent(first -> changed.addAll(first.changed()));
    changed.removeIf(this::isBlockedRerun);
    Map<String, Long> missing = new TreeMap<>();
    ClusterState state = before.state();
    if (state.nodes().stream().anyMatch(node -> NodeConditions.losesTasks(state, node.id()))) {
      before.services().forEach(service -> missing.put(service.name(), missing(service)));
      missing.values().removeIf(count -> count <= 0);
    }
    List<String> stopped =
        after.services().stream()
            .map(Service::name)
            .filter(name ->
                after.withDependencies(name).stream().anyMatch(one -> Stopped.is(one.spec())))
            .toList();
    return new Baseline(
        List.copyOf(changed),
        missing,
        ports(),
        Optional.empty(),
        Optional.of(stopped).filter(all -> !all.isEmpty()));
  }

  /**
   * A release that is not good excuses no port that it has closed, and binds to none that it has
   * opened.
   */
  private Optional<List<Long>> ports() {
    if (before.newest().filter(newest -> !newest.isGood()).isPresent()) {
      return before.newest().flatMap(StackRevision::baseline).flatMap(Baseline::ports);
    }
    return Optional.of(
            before.services().stream()
                .flatMap(old -> PortWait.answering(before.state(), old))
                .distinct()
                .sorted()
                .toList())
        .filter(ports -> !ports.isEmpty());
  }

  /** A retry makes nothing worse, unless it resumes the update to a spec that has never worked. */
  private boolean isAnsweredFor(Change change) {
    if (!change.type().equals("service") || change.action() == Action.REMOVE) {
      return false;
    }
    return change.action() != Action.RETRY
        || before
            .service(change.name())
            .filter(Service::isUpdatePaused)
            .flatMap(old -> old.lastGood().map(good -> StackFields.of(good.spec(), old.spec())))
            .filter(fields -> !fields.isEmpty())
            .isPresent();
  }

  /**
   * The spec may be the file's while tasks still have another container, as in a rollback. A
   * restart has the same one. An update that is stuck is the trouble of an unchanged service, but
   * failures of the tasks that it replaces do not stop it.
   */
  private boolean isReplacingTasks(Service old) {
    ClusterState state = before.state();
    Diagnosis diagnosis = new Diagnosis(state, old);
    if (!diagnosis.isUpdating()
        || !diagnosis.remedies().isEmpty()
        || UpdateLimit.stalled(state, old).isPresent()) {
      return false;
    }
    ContainerSpec wanted = old.spec().taskTemplateOrEmpty().containerOrEmpty();
    Predicate<Attempt> isNew =
        one -> state.templateOf(one.task()).containerOrEmpty().equals(wanted);
    List<Attempt> tasks =
        diagnosis.replicas().attempts().stream().filter(Attempt::isCurrent).toList();
    return tasks.stream().filter(isNew.negate()).anyMatch(Attempt::isPlaced)
        && tasks.stream().filter(isNew).noneMatch(one -> one.health().isProblem());
  }

  /** A job runs at every release, so it counts only with a new spec. */
  private boolean dependsOnAny(String name, Set<String> changed) {
    return after.withDependencies(name).stream()
        .anyMatch(one -> changed.contains(one.name()) && !isRerun(one));
  }

  private boolean isRerun(Service service) {
    return service.spec().isJob() && !RolloutScope.of(after).differsFromGood(service.name());
  }

  private boolean wasWell(String name) {
    return before
        .service(name)
        .filter(old -> new Diagnosis(before.state(), old).health() == Health.OK)
        .isPresent();
  }

  /** An unchanged job that needs a node which is away runs when that is back. */
  private boolean isBlockedRerun(String name) {
    return after.service(name).filter(this::isRerun).isPresent()
        && before.withDependencies(name).stream()
            .anyMatch(one -> new Diagnosis(before.state(), one).fitsOnlyAwayNodes());
  }

  /**
   * Counts the replicas that the service lacked while a node was away. The last good revision is
   * the measure, or a repeated deploy would excuse what its first try has lost.
   */
  private long missing(Service old) {
    ClusterState state = before.state();
    ServiceSpec good = RolloutScope.of(after).goodSpec(old.name()).orElse(null);
    Service now = after.service(old.name()).orElse(null);
    if (good == null || now == null || good.isJob()) {
      return 0;
    }
    long wanted =
        good.isGlobal()
            ? 1
            : old.policies().autoscale().isPresent()
                ? Stopped.replicas(old.spec())
                : good.replicas();
    long running =
        state
            .streamTasksOf(old.id())
            .filter(task -> Unavailability.isReliable(state, task))
            .map(task -> TaskSlot.of(old, task))
            .distinct()
            .count();
    // A release that fits on no node that is left must not pass without any task.
    return wanted - Math.max(running, needs(now.spec()).equals(needs(good)) ? 0 : 1);
  }

  private static List<?> needs(ServiceSpec spec) {
    TaskSpec task = spec.taskTemplateOrEmpty();
    return List.of(
        task.placementOrDefault().constraintsOrEmpty(),
        task.reservations(),
        spec.endpointSpec().map(EndpointSpec::portsOrEmpty).orElse(List.of()));
  }
}
