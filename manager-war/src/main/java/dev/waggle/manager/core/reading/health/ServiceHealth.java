package dev.waggle.manager.core.reading.health;

import dev.waggle.manager.core.deciders.image.ImageCopies;
import dev.waggle.manager.core.deciders.orchestrator.TaskFactory;
import dev.waggle.manager.core.deciders.orchestrator.UpdatableSlots;
import dev.waggle.manager.core.deciders.restart.Failing;
import dev.waggle.manager.core.deciders.text.Texts;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.NodeStanding;
import dev.waggle.manager.core.state.slot.Place;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.CronState;
import dev.waggle.model.object.service.UpdateState;
import dev.waggle.model.object.service.UpdateStatus;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.spec.service.ServiceMode;
import dev.waggle.model.task.Failures;
import dev.waggle.model.task.TaskState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** The health of one service, from one pass over its tasks. Explanations are built on demand. */
public final class ServiceHealth {
  public static final Comparator<ServiceHealth> BY_NAME =
      Comparator.comparing(ServiceHealth::isRecipe).thenComparing(ServiceHealth::name);

  private final HealthSurvey survey;
  private final Service service;
  private final List<Attempt> attempts = new ArrayList<>();
  private final Map<Attempt.Phase, List<Attempt>> byPhase = new EnumMap<>(Attempt.Phase.class);
  private final Set<Place> runningIn = new HashSet<>();
  private final Map<Map.Entry<Long, List<LocalData>>, PendingReasons> waiting = new HashMap<>();
  private final Optional<DependencyWait> dependency;
  private final Optional<Failing> failing;
  private final long wanted;
  private final Health health;

  ServiceHealth(HealthSurvey survey, Service service) {
    this.survey = survey;
    this.service = service;
    ClusterState state = survey.state();
    Memo<Set<Place>> liveSlots =
        new Memo<>(() -> UpdatableSlots.of(state, service, state.clusterMillis()).keySet());
    List<Task> tasks = state.tasksOf(service.id());
    this.dependency = DependencyWait.of(state, service, tasks);
    long places = 0;
    for (var slot : Place.group(service, tasks).entrySet()) {
      boolean counted = false;
      for (Attempt attempt :
          Attempt.ofSlot(
              state,
              service,
              slot.getValue(),
              () -> isNeeded(slot.getKey(), liveSlots),
              isBlocked())) {
        attempts.add(attempt);
        byPhase.computeIfAbsent(attempt.phase(), first -> new ArrayList<>()).add(attempt);
        counted |= attempt.isCurrent() && attempt.phase() != Attempt.Phase.STOPS;
        if (attempt.isRunning()) {
          runningIn.add(slot.getKey());
        }
      }
      places += counted ? 1 : 0;
    }
    this.wanted = wanted(service, places);
    this.failing =
        Failing.of(
            attempts.stream()
                .map(Attempt::crashLoop)
                .filter(Optional::isPresent)
                .map(Optional::get)
                .toList());
    Health ofTasks = computeHealth();
    this.health =
        (lostRun().isPresent() || lostImage().isPresent()) && !ofTasks.isProblem() && !isStopped()
            ? Health.WARN
            : ofTasks;
  }

  /** Whether a slot without a wanted task still counts, by the orchestrators' own rule. */
  private boolean isNeeded(Place place, Memo<Set<Place>> liveSlots) {
    return service.spec().isJob()
        ? place.node().filter(node -> NodeStanding.losesTasks(survey.state(), node)).isEmpty()
        : liveSlots.get().contains(place);
  }

  private static long wanted(Service service, long places) {
    if (service.spec().modeOrDefault() instanceof ServiceMode.ReplicatedJob job) {
      return job.totalCompletionsOrDefault();
    }
    return service.spec().isReplicated() ? service.spec().replicas() : places;
  }

  private Health computeHealth() {
    if (service.isOneOff()) {
      return running() == 0 ? Health.IDLE : Health.OK; // its user sees a failure
    }
    if (Stopped.isByReset(service.spec())) {
      return Health.WARN; // else nothing tells of a forgotten restore, or of backups that stay off
    }
    if (isStopped()) {
      return running() == 0 ? Health.IDLE : Health.BUSY;
    }
    if (runFailure().isPresent()) {
      return Health.BAD;
    }
    if (isBetweenRuns()) {
      return Health.IDLE;
    }
    if (failing.isPresent()) {
      // A task that runs between two failures must not make the colour flicker.
      return attempts.stream().anyMatch(one -> one.isRunning() && one.crashLoop().isEmpty())
          ? Health.WARN
          : Health.BAD;
    }
    if (isBlocked()
        || byPhase.values().stream().anyMatch(some -> some.get(0).health().isProblem())) {
      return running() == 0 ? Health.BAD : Health.WARN;
    }
    if (service.isUpdatePaused()) {
      return Health.WARN;
    }
    if (dependency.isPresent()) {
      return Health.BUSY;
    }
    if (service.spec().isJob()) {
      return completed() >= wanted ? Health.IDLE : Health.OK;
    }
    if (isUpdating() || running() + completed() != wanted) {
      return Health.BUSY;
    }
    return running() == 0 ? Health.IDLE : Health.OK;
  }

  public Service service() {
    return service;
  }

  public String name() {
    return service.name();
  }

  public Optional<String> stack() {
    return Texts.stack(service.spec().labelsOrEmpty());
  }

  public String image() {
    return Texts.image(service.spec().taskTemplateOrEmpty());
  }

  public boolean isStopped() {
    return Stopped.is(service.spec());
  }

  public Health health() {
    return health;
  }

  /** Returns the health that a user sees: the tasks may run while a site is down. */
  public Health withSites() {
    return health.orWorse(SiteHealth.worst(sites()));
  }

  public List<SiteHealth> sites() {
    return survey.sitesOf(service);
  }

  public boolean isRecipe() {
    return stack().filter(StackHealth.RECIPES::contains).isPresent();
  }

  public Optional<Failing> failing() {
    return failing;
  }

  /** Returns an unhealthy service's latest failed task, whose log is the most useful. */
  public Optional<Task> lastFailed() {
    if (!health.isProblem()) {
      return Optional.empty();
    }
    Stream<Task> failed =
        runFailure().isPresent()
            ? attempts.stream().map(Attempt::task).filter(Attempt::hasFailed)
            : attempts.stream().flatMap(one -> one.lastFailed().stream());
    return failed.max(Comparator.comparingLong(task -> task.bookkeeping().statusAppliedAtMillis()));
  }

  /** Returns all tasks of the service by slot, newest first within each. */
  public List<Attempt> attempts() {
    return attempts;
  }

  List<Attempt> inPhase(Attempt.Phase phase) {
    return byPhase.getOrDefault(phase, List.of());
  }

  /** Returns the number of slots with a running task. */
  public long running() {
    return runningIn.size();
  }

  boolean runsInSlotOf(Task task) {
    return runningIn.contains(Place.of(service, task));
  }

  /** Returns the desired number of running tasks or, for a job, of completions. */
  public long wanted() {
    return wanted;
  }

  long completed() {
    return inPhase(Attempt.Phase.DONE).size();
  }

  Optional<DependencyWait> dependency() {
    return dependency;
  }

  private boolean isBlocked() {
    return dependency.filter(DependencyWait::isBlocked).isPresent();
  }

  private boolean isBetweenRuns() {
    return service.cron().filter(cron -> cron.run().isEmpty()).isPresent();
  }

  /** Returns why the run of a cron job, or of a job in a dependency chain, has failed. */
  Optional<String> runFailure() {
    Optional<String> why = failedRun().map(CronState.Past::why);
    if (why.isPresent()
        || !service.spec().isJob()
        || !service.isUpdatePaused()
        || dependency.isPresent()) {
      return why;
    }
    return service
        .updateStatus()
        .map(UpdateStatus::message)
        .map(text -> FrozenText.JOB_FAILED.parse(text).map(run -> run.group(1)).orElse(text));
  }

  Optional<String> lostImage() {
    return Optional.of(service.spec().imageOrEmpty())
        .filter(image -> ImageCopies.isLost(survey.state(), image));
  }

  Optional<CronState.Past> lostRun() {
    return service.cron().flatMap(CronState::lostRun);
  }

  /** Counts the job's runs in a row that did not complete. */
  public long unsuccessfulRuns() {
    boolean failed = runFailure().isPresent() || !inPhase(Attempt.Phase.GAVE_UP).isEmpty();
    return service
        .cron()
        .map(CronState::unsuccessfulRuns)
        .orElse(failed && !service.isRunClosed() ? 1L : 0L);
  }

  /** Returns when the job's oldest running task was last reported, which is usually its start. */
  public Optional<Instant> runningSince() {
    return attempts.stream()
        .filter(Attempt::isRunning)
        .map(Attempt::since)
        .min(Comparator.naturalOrder());
  }

  /** Returns the last run if it failed. Only a new run clears that; a deploy does not. */
  private Optional<CronState.Past> failedRun() {
    if (!isBetweenRuns()) {
      return Optional.empty();
    }
    return service.cron().stream()
        .flatMap(cron -> cron.past().stream())
        .filter(run -> run.result() != CronState.Result.MISSED)
        .reduce((older, newer) -> newer)
        .filter(run -> run.result() == CronState.Result.FAILED);
  }

  /** Returns the rolling update's status, ignoring statuses set by cron or start order. */
  Optional<UpdateStatus> update() {
    boolean ofRun =
        service.cron().isPresent() || (service.spec().isJob() && service.isUpdatePaused());
    return service
        .updateStatus()
        .filter(status -> !ofRun && !FrozenText.WAITS.begins(status.message()));
  }

  public boolean isUpdatePaused() {
    return isUpdate(UpdateState.PAUSED) || isUpdate(UpdateState.ROLLBACK_PAUSED);
  }

  public boolean isUpdating() {
    return isUpdate(UpdateState.UPDATING) || isUpdate(UpdateState.ROLLBACK_STARTED);
  }

  boolean isUpdate(UpdateState state) {
    return update().filter(status -> status.state() == state).isPresent();
  }

  /** Returns a text such as "3 of 5". */
  public String countText() {
    if (isStopped() && running() == 0) {
      return "stopped";
    }
    if (isBetweenRuns()) {
      return "–";
    }
    return service.spec().isJob()
        ? completed() + " of " + wanted + " done"
        : running() + " of " + wanted;
  }

  /** Returns a text such as "3 of 5 tasks run". */
  public String summary() {
    if (isStopped() && running() == 0) {
      return "Stopped";
    }
    if (isBetweenRuns()) {
      return "No run is under way";
    }
    if (service.spec().isJob()) {
      return Words.of(completed(), wanted, "task", "has completed", "have completed");
    }
    return wanted == 0 && running() == 0
        ? "No tasks are wanted"
        : Words.of(running(), wanted, "task", "runs", "run");
  }

  /** Explains why the task is pending. Cached for tasks with the same spec and pinned data. */
  public PendingReasons waiting(Task task) {
    List<LocalData> pinned = survey.pins().tiedData(task);
    return waiting.computeIfAbsent(
        Map.entry(task.bookkeeping().specVersion(), pinned),
        key -> new PendingReasons(survey, this, task, pinned));
  }

  /** Returns the nodes' refusals for a task in the first pending slot, or else in a new slot. */
  public NodeRefusals refusals() {
    long slot =
        inPhase(Attempt.Phase.WAITS).stream()
            .findFirst()
            .map(first -> first.task().slot())
            .orElse(wanted + 1);
    return new NodeRefusals(
        survey, TaskFactory.retainedSpec(service), survey.pins().tiedData(service, slot));
  }

  /** Explains why the first pending task is pending. */
  public Optional<PendingReasons> waiting() {
    return inPhase(Attempt.Phase.WAITS).stream().findFirst().map(first -> waiting(first.task()));
  }

  /** Returns when the service's oldest current problem began. */
  Optional<Instant> troubledSince() {
    return attempts.stream()
        .filter(attempt -> attempt.health().isProblem())
        .map(attempt -> attempt.crashLoop().map(Failures::since).orElseGet(attempt::since))
        .min(Comparator.naturalOrder())
        .or(() -> failedRun().or(this::lostRun).map(CronState.Past::endedAt));
  }

  public List<String> remedies() {
    if (isStopped()) {
      return stack()
          .map(name -> "Start it: waggle stack start --stack " + name + " " + name())
          .stream()
          .toList();
    }
    if (runFailure().isPresent()) {
      return List.of(
          "Look for the cause: docker service logs " + name(),
          "Run it again: docker service update --force " + name());
    }
    return Stream.of(
            lostImage().map(any -> ImageCopies.REMEDY).stream(),
            failing.flatMap(any -> logHint()).stream(),
            lostRun()
                .map(any -> "Begin a new run now: docker service update --force " + name())
                .stream(),
            dependency.flatMap(DependencyWait::remedy).stream(),
            waiting().stream().flatMap(why -> why.remedies().stream()))
        .flatMap(Function.identity())
        .toList();
  }

  private Optional<String> logHint() {
    if (lastFailed().isEmpty()) {
      return Optional.of(
          "Keep failed tasks and their logs: docker swarm update --task-history-limit 5");
    }
    return lastFailed()
        .filter(task -> task.state() != TaskState.REJECTED)
        .map(any -> "Look for the cause: docker service logs " + name());
  }

  /** Explains the service's health, if there is anything to explain. */
  public Optional<String> why() {
    return ServiceReasons.of(survey, this);
  }

  /** Explains {@link #withSites}. Tasks in trouble come first, as they are the deeper cause. */
  public Optional<String> whyWithSites() {
    Optional<String> ofSite = sites().stream().findFirst().flatMap(SiteHealth::why);
    return health.isProblem() ? why() : ofSite.or(this::why);
  }
}
