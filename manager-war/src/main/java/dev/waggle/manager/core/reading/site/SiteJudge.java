package dev.waggle.manager.core.reading.site;

import dev.waggle.manager.core.deciders.stack.Drift;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.policy.SiteLabels;
import dev.waggle.model.site.SiteCheck.Outcome;
import dev.waggle.model.spec.container.Healthcheck;
import dev.waggle.model.spec.service.ServiceSpec;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether a site's answer fails a deploy. It does so only if the deploy is the likely
 * cause, because a rollback mends nothing else.
 *
 * @param foreign the services that the revision has left over, or that have drifted from it
 * @param marks whether the recipe can mark a missing route
 * @param isFresh whether the client has stored or followed the newest revision
 * @param beganMillis when the client first asked, which is after the rollout
 */
record SiteJudge(
    Stack stack, Set<String> foreign, boolean marks, boolean isFresh, long beganMillis) {
  /** Without a health check a task counts as running before its program listens. */
  private static final Duration GRACE = Duration.ofSeconds(60);

  private static final Duration GRACE_IF_HEALTHY = Duration.ofSeconds(20);

  /** For a service that the deploy has left alone: it may have to reconnect to another. */
  private static final Duration GRACE_IF_UNCHANGED = Duration.ofSeconds(5);

  static SiteJudge of(Stack stack, boolean marks, boolean isFresh, long beganMillis) {
    Set<String> foreign = new HashSet<>();
    stack
        .newest()
        .ifPresent(
            newest -> {
              foreign.addAll(newest.leftOver());
              Drift.of(stack, newest).stream()
                  .filter(Drift::isBeyondScaling)
                  .forEach(change -> foreign.add(change.name()));
            });
    return new SiteJudge(stack, foreign, marks, isFresh, beganMillis);
  }

  Outcome outcome(Watched watched) {
    Answer answer = watched.answerSince(beganMillis).orElse(null);
    if (answer != null && answer.isUp()) {
      return Outcome.PASSED;
    }
    if (answer != null && answer.kind() == Answer.Kind.BARE_404 && !marks) {
      return Outcome.WARNING;
    }
    if (answer == null || watched.askedMillis() < deadline(watched)) {
      return Outcome.PENDING;
    }
    return isToBlame(watched) ? Outcome.FAILED : Outcome.WARNING;
  }

  /** Whether the last answer fails the deploy if it stays. */
  boolean isToBlame(Watched watched) {
    Answer answer = watched.answerSince(beganMillis).orElse(null);
    return answer != null
        && (watched.site().isDeclared()
            ? (answer.isUnreached() || answer.status() >= 500) && isChanged(watched)
            : answer.isUnreached() && hasLostItsRoute(watched));
  }

  long deadline(Watched watched) {
    ServiceSpec spec = watched.service().spec();
    boolean hasHealthCheck =
        spec.taskTemplateOrEmpty()
            .containerOrEmpty()
            .healthcheck()
            .flatMap(Healthcheck::test)
            .filter(test -> test.size() > 1)
            .isPresent();
    Duration grace =
        isChanged(watched)
            ? SiteLabels.of(spec).grace().orElse(hasHealthCheck ? GRACE_IF_HEALTHY : GRACE)
            : GRACE_IF_UNCHANGED;
    return beganMillis + grace.toMillis();
  }

  /** A deploy of the same files answers for a revision whose sites have failed, or still do. */
  private boolean isJudged(Watched watched) {
    return !foreign.contains(watched.site().service())
        && (isFresh || hasFailed() || isSuspect(watched));
  }

  private boolean isSuspect(Watched watched) {
    return stack.newest().filter(newest -> newest.number() == watched.suspect()).isPresent();
  }

  private boolean hasFailed() {
    return stack.newest().filter(StackRevision::hasFailed).isPresent();
  }

  /** Compares back to the last good revision, or a deploy would excuse the failed one before it. */
  private boolean isChanged(Watched watched) {
    long good = Stack.lastGood(stack.revisions()).map(StackRevision::number).orElse(0L);
    long versions =
        stack.revisions().stream()
            .filter(revision -> revision.number() >= good)
            .map(revision -> specIn(revision, watched))
            .distinct()
            .count();
    return isJudged(watched) && (good == 0 || versions > 1);
  }

  private boolean hasLostItsRoute(Watched watched) {
    return isJudged(watched)
        && Stack.lastGood(stack.revisions())
            .flatMap(good -> specIn(good, watched))
            .map(spec -> Routing.of(stack.state(), spec))
            .filter(before -> !before.equals(watched.routing()))
            // A manager that has restarted since the first verdict remembers no earlier answer.
            .filter(before -> watched.workedWith(before).orElse(hasFailed()))
            .isPresent();
  }

  private static Optional<ServiceSpec> specIn(StackRevision revision, Watched watched) {
    return revision.content().services().stream()
        .filter(spec -> spec.nameOrEmpty().equals(watched.site().service()))
        .findFirst();
  }
}
