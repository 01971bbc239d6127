package dev.waggle.manager.core.reading.health;

import dev.waggle.manager.core.deciders.image.ImageCopies;
import dev.waggle.manager.core.deciders.orchestrator.TaskFactory;
import dev.waggle.manager.core.rules.diagnosis.Attempt;
import dev.waggle.manager.core.rules.diagnosis.Diagnosis;
import dev.waggle.manager.core.rules.diagnosis.Health;
import dev.waggle.manager.core.rules.diagnosis.Replicas;
import dev.waggle.manager.core.rules.text.Texts;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.stack.StackName;
import dev.waggle.model.task.TaskState;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A service's {@link Diagnosis} with what only this manager knows: its sites, and the live nodes.
 */
public final class ServiceHealth {
  public static final Comparator<ServiceHealth> BY_NAME =
      Comparator.comparing(ServiceHealth::isRecipe).thenComparing(ServiceHealth::name);

  private final SwarmHealth swarmHealth;
  private final Service service;
  private final Diagnosis diagnosis;
  private final Map<Map.Entry<Long, List<LocalData>>, PendingReasons> waiting = new HashMap<>();

  ServiceHealth(SwarmHealth swarmHealth, Service service) {
    this.swarmHealth = swarmHealth;
    this.service = service;
    this.diagnosis = new Diagnosis(swarmHealth.state(), service);
  }

  public Diagnosis diagnosis() {
    return diagnosis;
  }

  public Replicas replicas() {
    return diagnosis.replicas();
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
    return diagnosis.health();
  }

  /** Returns the health that a user sees: the tasks may run while a site is down. */
  public Health withSites() {
    return health().orWorse(SiteHealth.worst(sites()));
  }

  public List<SiteHealth> sites() {
    return swarmHealth.sitesOf(service);
  }

  public boolean isRecipe() {
    return stack().filter(StackHealth.RECIPES::contains).isPresent();
  }

  /** Returns a text such as "3 of 5". */
  public String countText() {
    long running = replicas().running();
    long wanted = replicas().wanted();
    if (isStopped() && running == 0) {
      return "stopped";
    }
    if (diagnosis.isBetweenRuns()) {
      return "–";
    }
    return service.spec().isJob()
        ? replicas().completed() + " of " + wanted + " done"
        : running + " of " + wanted;
  }

  /** Returns a text such as "3 of 5 tasks run". */
  public String summary() {
    long running = replicas().running();
    long wanted = replicas().wanted();
    if (isStopped() && running == 0) {
      return "Stopped";
    }
    if (diagnosis.isBetweenRuns()) {
      return "No run is under way";
    }
    if (service.spec().isJob()) {
      return Words.of(replicas().completed(), wanted, "task", "has completed", "have completed");
    }
    return wanted == 0 && running == 0
        ? "No tasks are wanted"
        : Words.of(running, wanted, "task", "runs", "run");
  }

  /** Explains why the task is pending. Cached for tasks with the same spec and pinned data. */
  public PendingReasons waiting(Task task) {
    List<LocalData> pinned = swarmHealth.pins().pinnedData(task);
    return waiting.computeIfAbsent(
        Map.entry(task.bookkeeping().specVersion(), pinned),
        _ -> new PendingReasons(swarmHealth, this, task, pinned));
  }

  /** Returns the nodes' refusals for a task in the first pending slot, or else in a new slot. */
  public NodeRefusals refusals() {
    long slot =
        replicas().inPhase(Attempt.Phase.WAITS).stream()
            .findFirst()
            .map(first -> first.task().slot())
            .orElse(replicas().wanted() + 1);
    return new NodeRefusals(
        swarmHealth,
        TaskFactory.retainedSpec(service),
        swarmHealth.pins().pinnedData(service, slot));
  }

  /** Explains why the first pending task is pending. */
  public Optional<PendingReasons> waiting() {
    return replicas().inPhase(Attempt.Phase.WAITS).stream()
        .findFirst()
        .map(first -> waiting(first.task()));
  }

  public List<String> remedies() {
    if (isStopped()) {
      return stack()
          .map(name -> "Start it: waggle stack start --stack " + name + " " + name())
          .stream()
          .toList();
    }
    if (diagnosis.runFailure().isPresent()) {
      return List.of(
          "Look for the cause: docker service logs " + name(),
          "Run it again: docker service update --force " + name());
    }
    return Stream.of(
            diagnosis.lostImage().map(_ -> ImageCopies.REMEDY).stream(),
            replicas().failing().flatMap(_ -> logHint()).stream(),
            diagnosis
                .lostRun()
                .map(_ -> "Begin a new run now: docker service update --force " + name())
                .stream(),
            service.failedVerification().stream().flatMap(_ -> verifyHints()),
            diagnosis.remedies().stream(),
            replicas().inPhase(Attempt.Phase.UNHEALTHY).stream()
                .limit(1)
                .flatMap(_ ->
                    Stream.of(
                        "See what its health check says: docker service ps --no-trunc " + name(),
                        "If it hangs, replace its tasks now: docker service update --force "
                            + name())),
            waiting().stream().flatMap(why -> why.remedies().stream()))
        .flatMap(Function.identity())
        .toList();
  }

  private Stream<String> verifyHints() {
    return Stream.concat(
        swarmHealth.state().serviceNamed(service.verifierName()).stream()
            .map(run -> "See what the verification said: docker service logs " + run.name()),
        stack().stream()
            .map(stack ->
                "Verify again: waggle stack run --stack %s --rm %s verify"
                    .formatted(stack, StackName.shortName(stack, name()))));
  }

  private Optional<String> logHint() {
    if (diagnosis.lastFailed().isEmpty()) {
      return Optional.of(
          "Keep failed tasks and their logs: docker swarm update --task-history-limit 5");
    }
    return diagnosis
        .lastFailed()
        .filter(task -> task.state() != TaskState.REJECTED)
        .map(_ -> "Look for the cause: docker service logs " + name());
  }

  /** Explains the service's health, if there is anything to explain. */
  public Optional<String> why() {
    return new ServiceReasons(swarmHealth, this).text();
  }

  /** Explains {@link #withSites}. Tasks in trouble come first, as they are the deeper cause. */
  public Optional<String> whyWithSites() {
    Optional<String> ofSite = sites().stream().findFirst().flatMap(SiteHealth::why);
    return health().isProblem() ? why() : ofSite.or(this::why);
  }
}
