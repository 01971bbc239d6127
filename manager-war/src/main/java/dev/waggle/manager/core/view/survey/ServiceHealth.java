package dev.waggle.manager.core.view.survey;

import dev.waggle.manager.core.orchestrator.UpdatableSlots;
import dev.waggle.manager.core.slot.NodeStanding;
import dev.waggle.manager.core.slot.Place;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.update.UpdateFailure;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.UpdateState;
import dev.waggle.model.spec.service.ServiceMode;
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

/** How one service is doing, from one pass over its tasks. Its reasons are worded when asked. */
public final class ServiceHealth {
  private final Survey survey;
  private final Service service;
  private final List<Attempt> attempts = new ArrayList<>();
  private final Map<Attempt.Phase, List<Attempt>> byPhase = new EnumMap<>(Attempt.Phase.class);
  private final Set<Place> runningIn = new HashSet<>();
  private final Map<Long, Waiting> waiting = new HashMap<>();
  private final long wanted;
  private final Health health;

  ServiceHealth(Survey survey, Service service) {
    this.survey = survey;
    this.service = service;
    ClusterState state = survey.state();
    Once<Set<Place>> held =
        new Once<>(() -> UpdatableSlots.of(state, service, state.clusterMillis()).keySet());
    long places = 0;
    for (var slot : Place.group(service, state.tasksOf(service.id())).entrySet()) {
      boolean counted = false;
      for (Attempt attempt :
          Attempt.ofSlot(state, service, slot.getValue(), () -> isNeeded(slot.getKey(), held))) {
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
    this.health = judge();
  }

  /** Whether a slot without a wanted task still counts, by the orchestrators' own rule. */
  private boolean isNeeded(Place place, Once<Set<Place>> held) {
    return service.spec().isJob()
        ? place.node().filter(node -> NodeStanding.losesTasks(survey.state(), node)).isEmpty()
        : held.get().contains(place);
  }

  private static long wanted(Service service, long places) {
    if (service.spec().modeOrDefault() instanceof ServiceMode.ReplicatedJob job) {
      return job.totalCompletionsOrDefault();
    }
    return service.spec().isReplicated() ? service.spec().replicas() : places;
  }

  private Health judge() {
    if (byPhase.values().stream().anyMatch(some -> some.get(0).health().isProblem())) {
      return running() == 0 ? Health.BAD : Health.WARN;
    }
    if (UpdateFailure.hasPaused(service)) {
      return Health.WARN;
    }
    if (service.spec().isJob()) {
      return done() >= wanted ? Health.IDLE : Health.OK;
    }
    if (isUpdating() || running() + done() != wanted) {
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

  public Health health() {
    return health;
  }

  /** All its tasks: by slot, and in each the newest first. */
  public List<Attempt> attempts() {
    return attempts;
  }

  List<Attempt> in(Attempt.Phase phase) {
    return byPhase.getOrDefault(phase, List.of());
  }

  /** Slots in which a task runs. */
  public long running() {
    return runningIn.size();
  }

  boolean runsInSlotOf(Task task) {
    return runningIn.contains(Place.of(service, task));
  }

  /** Of a job: how many tasks are to complete. */
  public long wanted() {
    return wanted;
  }

  long done() {
    return in(Attempt.Phase.DONE).size();
  }

  public boolean isUpdating() {
    return isUpdate(UpdateState.UPDATING) || isUpdate(UpdateState.ROLLBACK_STARTED);
  }

  boolean isUpdate(UpdateState state) {
    return service.updateStatus().filter(status -> status.state() == state).isPresent();
  }

  /** "3 of 5". */
  public String count() {
    return service.spec().isJob()
        ? done() + " of " + wanted + " done"
        : running() + " of " + wanted;
  }

  /** "3 of 5 tasks run". */
  public String summary() {
    if (service.spec().isJob()) {
      return Words.of(done(), wanted, "task", "has completed", "have completed");
    }
    return wanted == 0 && running() == 0
        ? "No tasks are wanted"
        : Words.of(running(), wanted, "task", "runs", "run");
  }

  /** The nodes' answers to the task, which all tasks of its spec share. */
  public Waiting waiting(Task task) {
    return waiting.computeIfAbsent(
        task.bookkeeping().specVersion(), version -> new Waiting(survey, this, task));
  }

  /** The nodes' answers to the first task that waits. */
  public Optional<Waiting> waiting() {
    return in(Attempt.Phase.WAITS).stream().findFirst().map(first -> waiting(first.task()));
  }

  /** Since when the oldest of its troubles lasts. */
  Optional<Instant> troubledSince() {
    return attempts.stream()
        .filter(attempt -> attempt.health().isProblem())
        .map(Attempt::since)
        .min(Comparator.naturalOrder());
  }

  /** Empty if there is nothing to explain. */
  public Optional<String> why() {
    return ServiceReasons.of(survey, this);
  }
}
