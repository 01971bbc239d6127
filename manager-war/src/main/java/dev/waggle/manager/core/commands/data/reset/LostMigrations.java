package dev.waggle.manager.core.commands.data.reset;

import dev.waggle.manager.core.deciders.orchestrator.Migrations;
import dev.waggle.manager.core.deciders.policy.Dependencies;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.rules.write.Cause;
import dev.waggle.manager.core.rules.write.SpecWrite;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.model.api.Recovery;
import dev.waggle.model.api.Recovery.Restore;
import dev.waggle.model.api.VolumeReset.Affected;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.Stopped;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Stops the migrations that restored data may lack, as the reset stops applications. The recovery
 * starts both when the data is back, and an application waits for the jobs that it depends on.
 */
record LostMigrations(Draft draft, DecisionContext context, Recovery plan) {
  /**
   * Some jobs date a snapshot after its dump. A needless run is harmless: a deploy does it, too.
   */
  private static final Duration LONGEST_DUMP = Duration.ofDays(1);

  /** Returns the plan with those jobs among its services. */
  Recovery stop(List<DataReset> resets) {
    Set<Service> needed = neededBy(stopped());
    // A database could not start for its restore.
    needed.removeAll(neededBy(plan.restores().stream().flatMap(one -> one.server().stream())));
    Map<String, List<String>> dataByJob = new TreeMap<>();
    for (DataReset reset : resets) {
      String data = NodePins.argument(reset.data);
      needed.stream()
          .filter(reset.dependents::includes)
          .filter(job -> mustRunAgain(job, plan.restoresOf(data)))
          .forEach(job -> dataByJob.computeIfAbsent(job.name(), _ -> new ArrayList<>()).add(data));
    }

    Set<Service> neededAtOnce =
        neededBy(stopped().filter(one -> !plan.keptStopped().contains(one)));
    List<String> kept = new ArrayList<>(plan.keptStopped());
    List<Affected> awaited = new ArrayList<>(plan.awaited());
    dataByJob.forEach((name, data) -> {
      Service job = draft.state().serviceNamed(name).orElseThrow();
      SpecWrite.of(Cause.STOP_OR_START, draft, context, job, Stopped.stopForReset(job.spec(), data))
          .store()
          .orThrow();
      if (neededAtOnce.contains(job)) {
        awaited.add(new Affected(name, job.stack()));
      } else {
        kept.add(name);
      }
    });
    return plan.withKeptStopped(kept)
        .withAwaited(awaited)
        .withData(plan.data().stream().map(data -> withJobs(data, dataByJob)).toList());
  }

  private static Recovery.Data withJobs(Recovery.Data data, Map<String, List<String>> dataByJob) {
    List<String> stopped = new ArrayList<>(data.stopped());
    dataByJob.forEach((job, awaited) -> {
      if (awaited.contains(data.name())) {
        stopped.add(job);
      }
    });
    return new Recovery.Data(data.name(), data.ofMember(), stopped, data.back());
  }

  private Stream<String> stopped() {
    return plan.data().stream().flatMap(data -> data.stopped().stream());
  }

  private Set<Service> neededBy(Stream<String> names) {
    return names
        .flatMap(name -> draft.state().serviceNamed(name).stream())
        .flatMap(one -> Stack.migrationsOf(draft.state(), one))
        .collect(Collectors.toCollection(HashSet::new));
  }

  private boolean mustRunAgain(Service job, List<Restore> restores) {
    if (Stopped.is(job.spec())) {
      return Stopped.isByReset(job.spec()); // the others run when they are started
    }
    ClusterState state = draft.state();
    List<Task> tasks = state.tasksOf(job.id());
    Optional<Instant> saved =
        restores.stream()
            .flatMap(one -> one.snapshot().stream())
            .map(Recovery.Snapshot::takenAt)
            .min(Comparator.naturalOrder());
    if (saved.isEmpty()) {
      // The data may be a cache, for which no migration is cut short.
      return tasks.stream().noneMatch(Migrations::isUnderWay);
    }
    Instant dumped = saved.get().minus(LONGEST_DUMP);
    return tasks.isEmpty()
        || tasks.stream().anyMatch(task -> task.status().timestamp().isAfter(dumped))
        || new Dependencies(state, _ -> true, context.clusterMillis()).of(job.name()).isPresent();
  }
}
