package dev.waggle.manager.core.reading.site;

import dev.waggle.manager.core.deciders.stack.Drift;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.policy.SiteLabels;
import dev.waggle.model.site.SiteCheck;
import dev.waggle.model.site.SiteCheck.Outcome;
import dev.waggle.model.spec.container.Healthcheck;
import dev.waggle.model.spec.service.ServiceSpec;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether a site's answer fails a deploy. It does so only if the deploy is the likely
 * cause, because a rollback mends nothing else. A start answers for the services that it has
 * started.
 *
 * @param foreign the services that the revision has left over, or that have drifted from it
 * @param marks whether the recipe can mark a missing route
 * @param beganMillis when the client first asked, which is after the rollout
 */
record SiteDeployCheck(
    Stack stack, Set<String> foreign, boolean marks, SiteCheck.Request request, long beganMillis) {
  /** Without a health check a task counts as running before its program listens. */
  private static final Duration GRACE = Duration.ofSeconds(60);

  private static final Duration GRACE_IF_HEALTHY = Duration.ofSeconds(20);

  /** For a service that the deploy has left alone: it may have to reconnect to another. */
  private static final Duration GRACE_IF_UNCHANGED = Duration.ofSeconds(5);

  static SiteDeployCheck of(
      Stack stack, boolean marks, SiteCheck.Request request, long beganMillis) {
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
    return new SiteDeployCheck(stack, foreign, marks, request, beganMillis);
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
    boolean failsStart = watched.site().isDeclared() && isBroken(answer) && isStarted(watched);
    return failsStart || isToBlame(watched) ? Outcome.FAILED : Outcome.WARNING;
  }

  /** Whether the last answer fails the deploy if it stays. */
  boolean isToBlame(Watched watched) {
    Answer answer = watched.answerSince(beganMillis).orElse(null);
    return answer != null
        && (watched.site().isDeclared()
            ? isBroken(answer) && isChanged(watched)
            : answer.isUnreached() && hasLostItsRoute(watched));
  }

  private static boolean isBroken(Answer answer) {
    return answer.isUnreached() || answer.status() >= 500;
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
        isChanged(watched) || isStarted(watched)
            ? SiteLabels.of(spec).grace().orElse(hasHealthCheck ? GRACE_IF_HEALTHY : GRACE)
            : GRACE_IF_UNCHANGED;
    return beganMillis + grace.toMillis();
  }

  /** A deploy of the same files answers for a revision whose sites have failed, or still do. */
  private boolean isJudged(Watched watched, String service) {
    return !foreign.contains(service) && (request.changed() || hasFailed() || isSuspect(watched));
  }

  private boolean isSuspect(Watched watched) {
    return stack.newest().filter(newest -> newest.number() == watched.suspect()).isPresent();
  }

  private boolean hasFailed() {
    return stack.newest().filter(StackRevision::hasFailed).isPresent();
  }

  /** The site's service, and all that it depends on: a web server answers for its application. */
  private Set<String> behind(Watched watched) {
    Set<String> names = new HashSet<>();
    Deque<String> next = new ArrayDeque<>(List.of(watched.site().service()));
    for (String name = next.poll(); name != null; name = next.poll()) {
      if (names.add(name)) {
        stack.service(name).ifPresent(service -> next.addAll(service.policies().dependsOn()));
      }
    }
    return names;
  }

  private boolean isStarted(Watched watched) {
    return request.started().stream().anyMatch(behind(watched)::contains);
  }

  private boolean isChanged(Watched watched) {
    return behind(watched).stream().anyMatch(name -> isJudged(watched, name) && isChanged(name));
  }

  /** Compares back to the last good revision, or a deploy would excuse the failed one before it. */
  private boolean isChanged(String service) {
    long good = Stack.lastGood(stack.revisions()).map(StackRevision::number).orElse(0L);
    long versions =
        stack.revisions().stream()
            .filter(revision -> revision.number() >= good)
            .map(revision -> specIn(revision, service))
            .distinct()
            .count();
    return good == 0 || versions > 1;
  }

  private boolean hasLostItsRoute(Watched watched) {
    String service = watched.site().service();
    return isJudged(watched, service)
        && Stack.lastGood(stack.revisions())
            .flatMap(good -> specIn(good, service))
            .map(spec -> Routing.of(stack.state(), spec))
            .filter(before -> !before.equals(watched.routing()))
            // A manager that has restarted since the first verdict remembers no earlier answer.
            .filter(before -> watched.workedWith(before).orElse(hasFailed()))
            .isPresent();
  }

  private static Optional<ServiceSpec> specIn(StackRevision revision, String service) {
    return revision.content().services().stream()
        .filter(spec -> spec.nameOrEmpty().equals(service))
        .findFirst();
  }
}
