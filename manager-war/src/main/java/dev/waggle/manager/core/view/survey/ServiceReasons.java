package dev.waggle.manager.core.view.survey;

import dev.waggle.model.object.UpdateState;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Why a service does not run as wanted, in two sentences at most: the worst causes first. */
final class ServiceReasons {
  private static final int SENTENCES = 2;

  private final Survey survey;
  private final ServiceHealth service;

  private ServiceReasons(Survey survey, ServiceHealth service) {
    this.survey = survey;
    this.service = service;
  }

  static Optional<String> of(Survey survey, ServiceHealth service) {
    ServiceReasons reasons = new ServiceReasons(survey, service);
    if (!service.health().isProblem()) {
      return reasons.harmless().map(Texts::sentence);
    }
    return Optional.of(
        Stream.of(
                reasons.paused(),
                reasons.tasks(
                    Attempt.Phase.GAVE_UP,
                    "failed and is not restarted",
                    "failed and are not restarted"),
                reasons.tasks(Attempt.Phase.WAITS, "waits", "wait"),
                reasons.tasks(
                    Attempt.Phase.RETRIES, "failed and starts again", "failed and start again"),
                reasons.tasks(Attempt.Phase.STUCK, "cannot start", "cannot start"),
                reasons.tasks(
                    Attempt.Phase.LOST, "is on a node that is Down", "are on nodes that are Down"))
            .flatMap(Optional::stream)
            .limit(SENTENCES)
            .map(Texts::sentence)
            .collect(Collectors.joining(" ")));
  }

  private Optional<String> paused() {
    if (service.isUpdate(UpdateState.PAUSED)) {
      return Optional.of("The update is paused because a task failed: roll back, or update again");
    }
    return service.isUpdate(UpdateState.ROLLBACK_PAUSED)
        ? Optional.of("The rollback is paused because a task failed: update again")
        : Optional.empty();
  }

  private Optional<String> tasks(Attempt.Phase phase, String one, String many) {
    List<Attempt> those = service.in(phase);
    return those.stream()
        .findFirst()
        .map(
            first ->
                Units.of(those.size(), Math.max(those.size(), service.wanted()), "task", one, many)
                    + cause(first).map(cause -> ": " + cause).orElse(""));
  }

  private Optional<String> cause(Attempt attempt) {
    return switch (attempt.phase()) {
      case WAITS -> Optional.of(service.waiting(attempt.task()).summary());
      case RETRIES -> Texts.error(survey.state(), attempt.before().get(0));
      case LOST -> attempt.task().nodeId().map(survey::nameOf);
      default -> Texts.error(survey.state(), attempt.task());
    };
  }

  private Optional<String> harmless() {
    if (service.service().spec().isJob()) {
      return Optional.empty();
    }
    if (service.isUpdating()) {
      return UpdateProgress.of(survey.state(), service)
          .map(
              update ->
                  (service.isUpdate(UpdateState.UPDATING) ? "Updating: " : "") + update.text());
    }
    long missing = service.wanted() - service.running() - service.done();
    if (missing > 0) {
      return Optional.of(
          Units.of(missing, service.wanted(), "task", "is starting", "are starting"));
    }
    if (missing < 0) {
      return Optional.of(
          Units.count(-missing, "task") + (missing == -1 ? " is" : " are") + " stopping");
    }
    return service.wanted() == 0 && service.service().spec().isGlobal()
        ? Optional.of("No active node meets its placement rules")
        : tasks(
            Attempt.Phase.DONE,
            "has completed and is not restarted",
            "have completed and are not restarted");
  }
}
