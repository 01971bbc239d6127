package dev.waggle.manager.core.deciders.stack;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.object.StackValues;
import dev.waggle.model.stack.Rollout;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Marks a revision that is not overtaken as converged, and stores what has run of one that is not
 * good. Removes the revisions together with the stack's last service, because they may contain
 * passwords.
 */
public final class RevisionReconciler implements Decider {
  /** Minimum delay before a check. A check reads all of the stack's tasks, so it is batched. */
  private static final long MIN_DELAY_MILLIS = 500;

  private static final long TASKS_PER_MILLI = 10;

  private final SortedMap<String, Long> dueMillis = new TreeMap<>();

  @Override
  public void decide(Draft draft, DecisionContext context) {
    RemovedStacks.addDeployedByDocker(draft);
    if (draft.state().stackRevisions().isEmpty()) {
      dueMillis.clear();
      return;
    }
    long now = context.clusterMillis();
    for (String name : changedStacks(draft)) {
      List<StackRevision> revisions = draft.state().revisionsOf(name);
      if (!draft.state().hasStack(name) && !revisions.isEmpty()) {
        RemovedStacks.add(draft, new Stack(draft.state(), name));
        keepValues(draft, context, name);
        revisions.forEach(draft::remove);
      } else if (!revisions.isEmpty()
          && (!revisions.getFirst().isGood()
              || revisions.stream().anyMatch(StackRevision::isRollingOut))) {
        long tasks =
            draft.state().servicesOfStack(name).stream()
                .mapToLong(service -> draft.state().taskCountOf(service.id()))
                .sum();
        dueMillis.merge(name, now + Math.max(MIN_DELAY_MILLIS, tasks / TASKS_PER_MILLI), Math::min);
      }
    }
    List<String> due =
        dueMillis.entrySet().stream()
            .filter(at -> at.getValue() <= now)
            .map(Map.Entry::getKey)
            .toList();
    for (String name : due) {
      dueMillis.remove(name);
      Stack stack = new Stack(draft.state(), name);
      for (StackRevision revision : stack.revisions()) {
        if (revision.isRollingOut()) {
          new Overlap(stack)
              .asOf(revision.number())
              .ifPresent(view -> {
                check(draft, view, revision, now);
                PortWait.judge(draft, view, now)
                    .ifPresent(at -> dueMillis.merge(name, at, Math::min));
              });
        }
      }
      observeRuns(draft, name, now);
    }
  }

  @Override
  public long nextMillis() {
    return dueMillis.values().stream().min(Long::compare).orElse(Long.MAX_VALUE);
  }

  /** The values outlive the revisions, which may be their only place. */
  private static void keepValues(Draft draft, DecisionContext context, String name) {
    StackValues values = new Stack(draft.state(), name).values();
    if (values.id().isEmpty()
        && !values.values().isEmpty()
        && Stack.admitValues(draft, context).isEmpty()) {
      draft.put(values.withId(context.freshId()));
    }
  }

  private static Set<String> changedStacks(Draft draft) {
    Set<String> names = new TreeSet<>();
    if (draft.isFullCheck() || !draft.changedNodes().isEmpty()) {
      draft.state().stackRevisions().forEach(revision -> names.add(revision.stack()));
    }
    if (draft.state().stackRevisions() != draft.base().stackRevisions()) {
      // A site may have failed a revision.
      draft.state().stackRevisions().stream()
          .filter(draft::hasChanged)
          .forEach(revision -> names.add(revision.stack()));
    }
    Set<ServiceId> services = draft.dirtyServices();
    services.addAll(draft.writtenServices());
    for (ClusterState state : List.of(draft.base(), draft.state())) {
      services.forEach(
          id -> state.services().get(id).flatMap(Service::stack).ifPresent(names::add));
    }
    return names;
  }

  private void observeRuns(Draft draft, String name, long nowMillis) {
    Stack stack = new Stack(draft.state(), name);
    StackRevision newest = stack.newest().orElse(null);
    if (newest != null) {
      RevisionRuns runs = new RevisionRuns(stack, newest);
      Optional.of(runs.at(nowMillis)).filter(next -> !next.equals(newest)).ifPresent(draft::put);
      runs.deadlines()
          .filter(at -> at > nowMillis)
          .forEach(at -> dueMillis.merge(name, at, Math::min));
    }
  }

  private void check(Draft draft, Stack stack, StackRevision stored, long nowMillis) {
    StackRevision newest = stack.newest().orElseThrow();
    RolloutScope scope = RolloutScope.of(stack);
    List<ServiceRollout> services =
        StackReport.awaitedServices(newest)
            .filter(scope::awaits)
            .flatMap(name -> stack.service(name).stream())
            .map(service -> new ServiceRollout(stack.state(), service, newest.createdMillis()))
            .toList();
    if (services.stream()
            .map(ServiceRollout::progress)
            .allMatch(part -> part.state() == Rollout.CONVERGED || !scope.awaits(part))
        && StackReport.status(stack).verdictOrState() != Rollout.FAILED) {
      long steadyAt = services.stream().mapToLong(ServiceRollout::steadyAtMillis).max().orElse(0);
      if (steadyAt <= nowMillis) {
        draft.put(new RevisionRuns(stack, stored).withState(Rollout.CONVERGED));
      } else {
        dueMillis.merge(stack.name(), steadyAt, Math::min);
      }
    }
  }
}
