package dev.waggle.sim.check;

import dev.waggle.manager.core.deciders.update.UpdateFailure;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.Hold;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.task.TaskState;
import dev.waggle.sim.check.PolicyChecks.Situation;
import dev.waggle.sim.manager.SimManager;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Checks that a new spec starts and stops no task until its dependencies are ready or were crashing
 * before, and waits no longer. There is one stack, and each deploy gives all its images a new tag.
 */
final class OrderChecks implements PolicyCheck {
  private static final long QUIET = 10_000;
  private static final long LATER = 60_000;

  private final Invariants invariants;
  private final Set<Situation> reached;
  private final Set<Release> known = new HashSet<>();
  private final Set<Release> cleared = new HashSet<>();

  /** The dependencies that the release's deploy has yet to write. */
  private final Map<Release, Set<String>> unwritten = new HashMap<>();

  /** The polls that a service has waited needlessly, since the last election or write. */
  private final Map<ServiceId, Long> idle = new HashMap<>();

  private long lastWrite;

  /** The image of a service, or the run of a job. */
  private record Release(ServiceId service, String name) {
    static Release of(Service service) {
      return new Release(
          service.id(),
          service
              .jobStatus()
              .map(job -> job.jobIteration().toString())
              .orElse(image(service.spec().taskTemplateOrEmpty())));
    }

    static Release of(ClusterState state, Task task) {
      return new Release(
          task.serviceId().orElseThrow(),
          task.jobIteration()
              .map(Object::toString)
              .orElse(image(state.specOf(task).orElseThrow().taskTemplate())));
    }
  }

  OrderChecks(Invariants invariants, Set<Situation> reached) {
    this.invariants = invariants;
    this.reached = reached;
  }

  private static String image(TaskSpec task) {
    return task.containerOrEmpty().imageOrEmpty();
  }

  private static List<String> needs(Service service) {
    return Arrays.stream(Step.label(service, "depends-on").split(", "))
        .filter(name -> !name.isEmpty())
        .map(name -> stack(service) + "_" + name)
        .toList();
  }

  private static String stack(Service service) {
    return service.spec().labelsOrEmpty().getOrDefault(Labels.STACK, "");
  }

  @Override
  public void applied(Step step) {
    ClusterState state = step.after();
    if (state.appliedTerm() != step.before().appliedTerm()) {
      idle.clear();
    }
    if (step.now() - lastWrite >= QUIET) {
      unwritten.clear();
    }
    step.put(Service.class).stream()
        .filter(service -> !stack(service).isEmpty() && step.changesSpecOf(service))
        .forEach(service -> written(step, service));
    for (Service service : state.services()) {
      Release release = Release.of(service);
      if (!areReady(state, service, _ -> true)) {
        idle.remove(service.id());
      }
      if (unwritten.getOrDefault(release, Set.of()).isEmpty() && mayStart(step, service)) {
        cleared.add(release);
      }
    }
    for (Task task : step.assigned()) {
      invariants.require(
          cleared.contains(Release.of(state, task)) || isLiveRun(step, task),
          () -> "a task of a held spec gets a node: " + task);
    }
    for (Task task : step.stopped()) {
      invariants.require(
          cleared.contains(Release.of(step.serviceOf(task).orElseThrow()))
              || step.isDrained(task)
              || step.serviceOf(task).flatMap(Service::cron).isPresent()
              || Step.beside(state, task).stream().anyMatch(Step::serves),
          () -> "a task is stopped for a held spec: " + task);
    }
  }

  private static boolean mayStart(Step step, Service service) {
    ClusterState state = step.after();
    Optional<Hold> ofFix =
        service
            .hold()
            .or(() -> step.before().services().get(service.id()).flatMap(Service::hold))
            .filter(hold -> hold.previous() != Hold.Previous.NONE || isJobOfFix(state, service));
    return needs(service).stream()
        .map(state::serviceNamed)
        .allMatch(found ->
            found
                .filter(other ->
                    isReady(state, other, _ -> true)
                        || ofFix.filter(hold -> wasCrashing(state, other, hold)).isPresent())
                .isPresent());
  }

  /** Whether a service that runs waits for this job, also through other jobs. */
  private static boolean isJobOfFix(ClusterState state, Service job) {
    return job.isUnscheduledJob()
        && state.services().stream()
            .filter(one -> one.hold().isPresent() && needs(one).contains(job.name()))
            .anyMatch(one -> one.previousSpecServes() || isJobOfFix(state, one));
  }

  /** A dependency holds up no fix if it serves nobody, and its spec was crashing before. */
  private static boolean wasCrashing(ClusterState state, Service other, Hold hold) {
    List<Task> tasks = state.streamTasksOf(other.id()).filter(Invariants::wanted).toList();
    return !other.spec().isJob()
        && tasks.stream()
            .noneMatch(task -> Step.serves(task) && NodeConditions.isHeard(state, task))
        && tasks.stream()
            .filter(task -> Release.of(state, task).equals(Release.of(other)))
            .flatMap(task -> task.bookkeeping().failures().stream())
            .anyMatch(loop -> loop.isCrashLoop() && loop.since().isBefore(hold.since()));
  }

  /** A cron job runs without a new release of its dependencies, but never with a held spec. */
  private static boolean isLiveRun(Step step, Task task) {
    Service job = step.serviceOf(task).orElseThrow();
    return job.cron().isPresent()
        && (job.hold().isEmpty()
            || (job.previousSpecServes()
                && task.bookkeeping().specVersion() == job.bookkeeping().previousSpecVersion()));
  }

  private void written(Step step, Service service) {
    Release release = Release.of(service);
    Optional<Service> before = step.before().services().get(service.id());
    if (known.add(release) && service.cron().isEmpty()) {
      unwritten.put(
          release,
          needs(service).stream()
              .filter(name ->
                  step.after()
                      .serviceNamed(name)
                      .filter(other -> !tag(other).equals(tag(service)))
                      .isPresent())
              .collect(Collectors.toCollection(HashSet::new)));
    } else if (!service.spec().isJob() && !before.map(Release::of).equals(Optional.of(release))) {
      cleared.add(release); // a rollback is not held
    }
    // A change that leaves no previous spec may be an automatic rollback.
    if (before.isEmpty() || service.previousSpec().isPresent()) {
      lastWrite = step.now();
    }
    unwritten.values().forEach(names -> names.remove(service.name()));
    idle.clear();
  }

  private static String tag(Service service) {
    return image(service.spec().taskTemplateOrEmpty()).replaceFirst(".*:", "");
  }

  private static boolean areReady(ClusterState state, Service service, Predicate<Task> counts) {
    return needs(service).stream()
        .allMatch(name ->
            state.serviceNamed(name).filter(other -> isReady(state, other, counts)).isPresent());
  }

  /** A held spec was written for the release that its dependency has given up. */
  private static boolean isPausedByRollback(ClusterState state, Service service) {
    return service.isUpdatePaused()
        && needs(service).stream()
            .flatMap(name -> state.serviceNamed(name).stream())
            .anyMatch(
                other -> UpdateFailure.wasRolledBack(other) && !tag(other).equals(tag(service)));
  }

  /** Returns whether a dependency is ready. Assumes that such a job has one task. */
  private static boolean isReady(ClusterState state, Service service, Predicate<Task> counts) {
    return state.tasksOf(service.id()).stream()
        .filter(task ->
            service.spec().isJob()
                ? task.state() == TaskState.COMPLETE
                : task.state() == TaskState.RUNNING && counts.test(task))
        .anyMatch(task -> Release.of(state, task).equals(Release.of(service)));
  }

  @Override
  public void poll(SimManager leader) {
    ClusterState state = leader.state();
    long now = leader.context().clusterMillis();
    for (Service service : state.services()) {
      if (isPausedByRollback(state, service)
          || !areReady(
              state,
              service,
              task ->
                  Step.serves(task)
                      && leader.dispatcher().takesTasks(task.nodeId().orElseThrow()))) {
        idle.remove(service.id());
      }
      List<Task> waiting =
          state.tasksOf(service.id()).stream()
              .filter(task ->
                  Invariants.wanted(task)
                      && !task.status().err().orElse("").contains("its previous run")
                      && task.status()
                          .err()
                          .orElse("")
                          .startsWith("waits for " + stack(service) + "_"))
              .toList();
      if (service.hold().isPresent() || !waiting.isEmpty()) {
        reached.add(Situation.SPEC_HELD);
        long waited = idle.merge(service.id(), 1L, Long::sum) * PolicyChecks.POLL;
        // A lost proposal restarts the quiet period.
        invariants.require(
            waited <= 2 * QUIET + REACTS_WITHIN,
            () -> service.name() + " waits though all are ready");
      } else {
        idle.remove(service.id());
      }
      if (service.cron().isEmpty() && (service.hold().isEmpty() || service.previousSpecServes())) {
        invariants.require(
            waiting.stream()
                .allMatch(
                    task -> now - task.bookkeeping().createdAtMillis() <= LATER + REACTS_WITHIN),
            () -> "a later task waits for more than a minute: " + waiting);
      }
    }
  }

  @Override
  public void restored(ClusterState state, Instant now) {
    unwritten.clear();
    lastWrite = state.clusterMillis();
  }
}
