package dev.waggle.manager.core.reading.health;

import dev.waggle.manager.core.deciders.update.UpdateFailure;
import dev.waggle.manager.core.rules.diagnosis.Attempt;
import dev.waggle.manager.core.rules.diagnosis.Diagnosis;
import dev.waggle.manager.core.rules.diagnosis.Replicas;
import dev.waggle.manager.core.rules.text.Texts;
import dev.waggle.manager.core.state.data.Recoveries;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.service.UpdateState;
import dev.waggle.model.policy.DataCommands;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.task.ExitMessages;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Why a service does not run as wanted, in two sentences at most: the worst causes first. */
final class ServiceReasons {
  private static final int MAX_SENTENCES = 2;

  private final SwarmHealth swarmHealth;
  private final ServiceHealth service;
  private final Diagnosis diagnosis;
  private final Replicas replicas;

  ServiceReasons(SwarmHealth swarmHealth, ServiceHealth service) {
    this.swarmHealth = swarmHealth;
    this.service = service;
    this.diagnosis = service.diagnosis();
    this.replicas = service.replicas();
  }

  Optional<String> text() {
    if (Stopped.isByReset(service.service().spec())) {
      return Optional.of(
          Recoveries.holding(swarmHealth.state(), service.service().spec())
              .map(one ->
                  "It stays stopped until its data is restored. Follow or repeat that with \"%s\"."
                      .formatted(DataCommands.recover(one.node())))
              .orElse("A reset of its data has stopped it. Restore that before you start it."));
    }
    if (service.isStopped()) {
      return Optional.of("It stays stopped until it is started or deployed.");
    }
    Optional<String> failed = diagnosis.runFailure();
    if (failed.isPresent()) {
      return Optional.of(
          Texts.sentence("The last run failed: " + ExitMessages.plain(failed.get())));
    }
    if (!service.health().isProblem()) {
      return Stream.of(rollbackText(), diagnosis.sentence().or(this::progressText))
          .flatMap(Optional::stream)
          .map(Texts::sentence)
          .reduce((one, other) -> one + " " + other);
    }
    return Optional.of(
        Stream.of(
                diagnosis.lostImage().map(_ -> "No manager has a copy of its image"),
                pauseText(),
                crashLoopText(),
                diagnosis.sentence(),
                tasks(
                    Attempt.Phase.GAVE_UP,
                    "failed and is not restarted",
                    "failed and are not restarted"),
                tasks(
                    Attempt.Phase.STOPPED,
                    "was stopped, and its restart policy allows no other",
                    "were stopped, and their restart policy allows no others"),
                tasks(Attempt.Phase.WAITS, "is pending", "are pending"),
                tasks(Attempt.Phase.RETRIES, "failed and starts again", "failed and start again"),
                tasks(Attempt.Phase.STUCK, "cannot start", "cannot start"),
                tasks(
                    Attempt.Phase.LOST, "is on a node that is Down", "are on nodes that are Down"),
                diagnosis
                    .lostRun()
                    .map(run -> "A run was " + run.result().apiName() + ": " + run.why()),
                service
                    .service()
                    .failedVerification()
                    .map(last -> "The last verification failed: " + ExitMessages.plain(last.why())),
                rollbackText())
            .flatMap(Optional::stream)
            .limit(MAX_SENTENCES)
            .map(Texts::sentence)
            .collect(Collectors.joining(" ")));
  }

  private Optional<String> crashLoopText() {
    return replicas
        .failing()
        .map(failing ->
            failing.text(
                replicas.wanted(),
                replicas.attempts().stream()
                    .filter(one -> one.crashLoop().isPresent())
                    .max(
                        Comparator.comparingLong(one -> one.task().bookkeeping().createdAtMillis()))
                    .flatMap(newest -> newest.lastError(swarmHealth.state()))));
  }

  private Optional<String> moveText() {
    long moves =
        replicas.attempts().stream().filter(one -> Attempt.isMoveTarget(one.task())).count();
    return moves == 0
        ? Optional.empty()
        : Optional.of(
            Words.of(
                moves, replicas.wanted(), "task", "moves to another node", "move to other nodes"));
  }

  private Optional<String> pauseText() {
    if (diagnosis.isUpdate(UpdateState.PAUSED)) {
      return Optional.of(becauseOfTask("The update is paused") + " Roll back, or update again");
    }
    return diagnosis.isUpdate(UpdateState.ROLLBACK_PAUSED)
        ? Optional.of(becauseOfTask("The rollback is paused") + " Update again")
        : Optional.empty();
  }

  private String becauseOfTask(String what) {
    Optional<String> obstacle = UpdateFailure.obstacleOf(service.service());
    if (obstacle.isPresent()) {
      return Texts.sentence(what + ": " + obstacle.get());
    }
    String reason =
        UpdateFailure.reasonOf(service.service())
            .map(text -> ": " + ExitMessages.plain(text))
            .orElse("");
    return Texts.sentence(what + " because a task failed" + reason);
  }

  private Optional<String> rollbackText() {
    if (!UpdateFailure.wasRolledBack(service.service())) {
      return Optional.empty();
    }
    return UpdateFailure.reasonOf(service.service())
        .map(why ->
            FrozenText.WAITS
                .parse(why)
                .map(wait -> "The last update was rolled back because of " + wait.group(1))
                .orElseGet(() -> becauseOfTask("The last update was rolled back")));
  }

  private Optional<String> tasks(Attempt.Phase phase, String one, String many) {
    List<Attempt> matching =
        replicas.inPhase(phase).stream()
            .filter(attempt -> phase != Attempt.Phase.RETRIES || attempt.crashLoop().isEmpty())
            .toList();
    return matching.stream()
        .findFirst()
        .map(first ->
            Words.of(
                    matching.size(),
                    Math.max(matching.size(), replicas.wanted()),
                    "task",
                    one,
                    many)
                + cause(first).map(cause -> ": " + cause).orElse(""));
  }

  private Optional<String> cause(Attempt attempt) {
    return switch (attempt.phase()) {
      case WAITS -> Optional.of(service.waiting(attempt.task()).summary());
      case RETRIES, GAVE_UP -> attempt.lastError(swarmHealth.state());
      case LOST -> attempt.task().nodeId().map(swarmHealth::nameOf);
      default -> Texts.error(swarmHealth.state(), attempt.task());
    };
  }

  private Optional<String> progressText() {
    if (service.service().spec().isJob()) {
      return Optional.empty();
    }
    if (diagnosis.isUpdating()) {
      return UpdateProgress.of(swarmHealth.state(), service)
          .map(update ->
              (diagnosis.isUpdate(UpdateState.UPDATING) ? "Updating: " : "") + update.text());
    }
    long missing = replicas.wanted() - replicas.running() - replicas.completed();
    if (missing > 0) {
      return Optional.of(
          Words.of(missing, replicas.wanted(), "task", "is starting", "are starting"));
    }
    if (missing < 0) {
      return Optional.of(
          Words.count(-missing, "task") + (missing == -1 ? " is" : " are") + " stopping");
    }
    return replicas.wanted() == 0 && service.service().spec().isGlobal()
        ? Optional.of("No active node meets its placement rules")
        : tasks(
                Attempt.Phase.DONE,
                "has completed and is not restarted",
                "have completed and are not restarted")
            .or(this::moveText);
  }
}
