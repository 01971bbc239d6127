package dev.waggle.manager.core.rules.diagnosis;

import dev.waggle.manager.core.deciders.image.ImageCopies;
import dev.waggle.manager.core.deciders.update.WaitMessage;
import dev.waggle.manager.core.rules.text.TaskErrors;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.CronState;
import dev.waggle.model.object.service.UpdatePhase;
import dev.waggle.model.object.service.UpdateState;
import dev.waggle.model.object.service.UpdateStatus;
import dev.waggle.model.object.service.Verification;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.task.Failures;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How a service does in one state, and what it waits for. The deploy, {@code stack ps}, {@code
 * explain}, the console and the metrics all read this. It is derived, and never stored. Each part
 * is computed when it is first read, because the leader needs only some in its rounds. So it is
 * confined to one thread at a time.
 */
public final class Diagnosis {
  private final ClusterState state;
  private final Service service;
  private final Memo<Optional<DependencyWait>> dependency;
  private final Memo<List<Wait>> waits;
  private final Memo<Replicas> replicas;
  private final Memo<SpecSlots> specSlots;
  private final Memo<Health> health = new Memo<>(this::findHealth);

  public Diagnosis(ClusterState state, Service service) {
    this.state = state;
    this.service = service;
    this.dependency = new Memo<>(() -> DependencyWait.of(state, service));
    this.waits = new Memo<>(() -> new Waits(this, state, service).all());
    this.replicas = new Memo<>(() -> new Replicas(state, service, dependency()));
    this.specSlots = new Memo<>(() -> new SpecSlots(state, service));
  }

  Optional<DependencyWait> dependency() {
    return dependency.get();
  }

  public List<Wait> waits() {
    return waits.get();
  }

  public Replicas replicas() {
    return replicas.get();
  }

  public SpecSlots specSlots() {
    return specSlots.get();
  }

  public Health health() {
    return health.get();
  }

  /** Returns the nodes that are Down or drained, and would suit the service. */
  public List<Node> awayNodes() {
    return new AwayReplicas(state, service, this).nodes();
  }

  public boolean fitsOnlyAwayNodes() {
    return new AwayReplicas(state, service, this).areAll();
  }

  /** Counts the replicas that wait for a node that is Down or drained; 0 if anything else waits. */
  public long awayReplicas() {
    return new AwayReplicas(state, service, this).count();
  }

  /** Says what the service waits for, for {@code explain} and the console. */
  public Optional<String> sentence() {
    return waits().stream().flatMap(wait -> wait.sentence().stream()).findFirst();
  }

  /** Returns what a person must do to end the waits. */
  public List<String> remedies() {
    return waits().stream().flatMap(wait -> wait.remedies().stream()).toList();
  }

  /** Says what a rollout waits for, for the deploy and {@code stack ps}; "" if it cannot tell. */
  public String rolloutText() {
    Optional<String> ofTasks = specSlots().whyNotReady();
    return waits().stream()
        .flatMap(wait -> wait.rolloutLine(ofTasks).stream())
        .findFirst()
        .or(() -> ofTasks)
        .or(() -> service.hold().isEmpty() ? specSlots().stepOnNode() : Optional.empty())
        .orElseGet(() -> hasPendingSpec() ? updateMessage() : "");
  }

  /** Returns what follows "1 of 3 replaced": each wait of the update, after a "; ". */
  public String progressText() {
    return waits().stream()
        .flatMap(wait -> wait.progressText().stream())
        .reduce(WaitMessage.of(service), (text, wait) -> text + "; " + wait);
  }

  private Health findHealth() {
    Health ofTasks = healthOfTasks();
    boolean hasLoss =
        lostRun().isPresent()
            || lostImage().isPresent()
            || service.failedVerification().isPresent();
    return hasLoss && !ofTasks.isProblem() && !Stopped.is(service.spec()) ? Health.WARN : ofTasks;
  }

  private Health healthOfTasks() {
    if (service.isOneOff()) {
      return replicas().running() == 0 ? Health.IDLE : Health.OK; // its user sees a failure
    }
    if (Stopped.isByReset(service.spec())) {
      return Health.WARN; // else nothing tells of a forgotten restore, or of backups that stay off
    }
    if (Stopped.is(service.spec())) {
      return replicas().running() == 0 ? Health.IDLE : Health.BUSY;
    }
    if (runFailure().isPresent()) {
      return Health.BAD;
    }
    if (isBetweenRuns()) {
      return Health.IDLE;
    }
    if (replicas().failing().isPresent()) {
      // A task that runs between two failures must not make the colour flicker.
      return replicas().attempts().stream()
              .anyMatch(one -> one.isRunning() && one.crashLoop().isEmpty())
          ? Health.WARN
          : Health.BAD;
    }
    if (!remedies().isEmpty() || replicas().hasProblem()) {
      return replicas().running() == 0 ? Health.BAD : Health.WARN;
    }
    if (service.isUpdatePaused()) {
      return Health.WARN;
    }
    if (sentence().isPresent()) {
      return Health.BUSY;
    }
    if (service.spec().isJob()) {
      return replicas().completed() >= replicas().wanted() ? Health.IDLE : Health.OK;
    }
    if (isUpdating() || replicas().running() + replicas().completed() != replicas().wanted()) {
      return Health.BUSY;
    }
    return replicas().running() == 0 ? Health.IDLE : Health.OK;
  }

  /** Returns an unhealthy service's latest failed task, whose log is the most useful. */
  public Optional<Task> lastFailed() {
    if (!health().isProblem()) {
      return Optional.empty();
    }
    Stream<Task> failed =
        runFailure().isPresent()
            ? replicas().attempts().stream().map(Attempt::task).filter(Attempt::hasFailed)
            : replicas().attempts().stream().flatMap(one -> one.lastFailed().stream());
    return failed.max(Comparator.comparingLong(task -> task.bookkeeping().statusAppliedAtMillis()));
  }

  /** Returns when the service's oldest current problem began. */
  public Optional<Instant> troubledSince() {
    return replicas().attempts().stream()
        .filter(attempt -> attempt.health().isProblem())
        .map(attempt -> attempt.crashLoop().map(Failures::since).orElseGet(attempt::since))
        .min(Comparator.naturalOrder())
        .or(() -> failedRun().or(this::lostRun).map(CronState.Past::endedAt))
        .or(() -> service.failedVerification().map(Verification.Failure::at));
  }

  public Optional<String> lostImage() {
    return Optional.of(service.spec().imageOrEmpty())
        .filter(image -> ImageCopies.isLost(state, image));
  }

  public boolean isBetweenRuns() {
    return service.cron().filter(cron -> cron.run().isEmpty()).isPresent();
  }

  /** Returns why the run of a cron job, or of a job in a dependency chain, has failed. */
  public Optional<String> runFailure() {
    Optional<String> why = failedRun().map(CronState.Past::why);
    if (why.isPresent()
        || !service.spec().isJob()
        || !service.isUpdatePaused()
        || dependency().isPresent()) {
      return why;
    }
    return service
        .updateStatus()
        .map(UpdateStatus::message)
        .map(text -> FrozenText.JOB_FAILED.parse(text).map(run -> run.group(1)).orElse(text));
  }

  /** Returns the last run if it failed. Only a new run clears that; a deploy does not. */
  private Optional<CronState.Past> failedRun() {
    if (!isBetweenRuns()) {
      return Optional.empty();
    }
    return service.cron().stream()
        .flatMap(cron -> cron.past().stream())
        .filter(run -> run.result() != CronState.Result.MISSED)
        .reduce((_, newer) -> newer)
        .filter(run -> run.result() == CronState.Result.FAILED);
  }

  public Optional<CronState.Past> lostRun() {
    return service.cron().flatMap(CronState::lostRun);
  }

  /** Counts the job's runs in a row that did not complete. */
  public long unsuccessfulRuns() {
    boolean failed =
        runFailure().isPresent() || !replicas().inPhase(Attempt.Phase.GAVE_UP).isEmpty();
    return service
        .cron()
        .map(CronState::unsuccessfulRuns)
        .orElse(failed && !service.isRunClosed() ? 1L : 0L);
  }

  /** Whether the newest spec is held, or is being rolled out. */
  public boolean hasPendingSpec() {
    return service.updatePhase() != UpdatePhase.NONE;
  }

  public String updateMessage() {
    return service
        .updateStatus()
        .map(status -> TaskErrors.withoutTemplates(status.message()))
        .orElse("");
  }

  /** Returns the rolling update's status, ignoring statuses set by cron or start order. */
  public Optional<UpdateStatus> update() {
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

  public boolean isUpdate(UpdateState wanted) {
    return update().filter(status -> status.state() == wanted).isPresent();
  }
}
