package dev.waggle.manager.core.reading.site;

import dev.waggle.manager.core.deciders.stack.Drift;
import dev.waggle.manager.core.deciders.stack.PortWait;
import dev.waggle.manager.core.deciders.stack.RolloutScope;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.reading.site.Answer.Grade;
import dev.waggle.manager.core.reading.site.Answer.Kind;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.object.Task;
import dev.waggle.model.site.SiteCheck;
import dev.waggle.model.site.SiteCheck.Outcome;
import dev.waggle.model.site.SiteStatus.State;
import dev.waggle.model.spec.container.Healthcheck;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether a site fails a deploy. It does so only if it is worse than before, because a
 * rollback mends nothing else. A start answers for the services that it has started.
 *
 * @param foreign the services that the revision has left over, or that have drifted from it
 * @param succeeding the services that answer with success under one of their names
 * @param beganMillis when the client first asked, which is after the rollout
 */
record SiteDeployCheck(
    Stack stack,
    RolloutScope scope,
    Set<String> foreign,
    Set<String> succeeding,
    SiteCheck.Request request,
    long beganMillis) {
  /** For a service that the deploy has left alone: it may have to reconnect to another. */
  private static final long SHORT_GRACE_MILLIS = 5_000;

  /**
   * @param sites the stack's sites that have answered since the check began
   */
  static SiteDeployCheck of(
      Stack stack, Collection<SiteJudgement> sites, SiteCheck.Request request, long beganMillis) {
    Set<String> foreign = new HashSet<>();
    stack
        .newest()
        .ifPresent(newest -> {
          foreign.addAll(newest.leftOver());
          Drift.of(stack, newest).stream()
              .filter(Drift::isBeyondScaling)
              .forEach(change -> foreign.add(change.name()));
        });
    Set<String> succeeding = new HashSet<>();
    sites.stream()
        .filter(site -> site.answer().is(Grade.SUCCESS) && !site.provesNothing())
        .forEach(site -> succeeding.add(site.watched().site().service()));
    return new SiteDeployCheck(
        stack, RolloutScope.of(stack), foreign, succeeding, request, beganMillis);
  }

  Outcome outcome(SiteJudgement site) {
    Watched watched = site.watched();
    if (mayImprove(site) && watched.askedMillis() < deadline(site)) {
      return Outcome.PENDING;
    }
    if (isToBlame(site)) {
      return isSlow(site) && !site.isBroken() ? Outcome.TIMED_OUT : Outcome.FAILED;
    }
    boolean isDoubtful =
        site.state() == State.DOWN || site.listensElsewhere() || site.answer().grade().isEmpty();
    return isDoubtful || (answersFor(watched) && isUnexpected(site))
        ? Outcome.WARNING
        : Outcome.PASSED;
  }

  boolean mayImprove(SiteJudgement site) {
    return site.state() == State.DOWN
        || awaitsListener(site)
        || (site.answer().kind() == Kind.OTHER_ROUTER && site.watched().cover().isEmpty())
        // The proxies may lack the recipe's own routers for a moment.
        || site.answer().kind() == Kind.OTHER_PROGRAM
        || site.answer().kind() == Kind.BARE_404;
  }

  private boolean awaitsListener(SiteJudgement site) {
    return (site.listensElsewhere() || site.listener().state() == ListenerCheck.State.PENDING)
        && hasNewTasks(site.watched());
  }

  /** Whether the command waits for a new task that listens nowhere yet. */
  private boolean isSlow(SiteJudgement site) {
    return site.mayBeStarting() && hasNewTasks(site.watched()) && isToBlame(site);
  }

  /** Whether an answer that fails nothing deserves a warning. */
  private static boolean isUnexpected(SiteJudgement site) {
    SiteHistory history = site.watched().history();
    return (history.wasSuccess() && site.answer().isWorseThan(Grade.SUCCESS))
        || (site.answer().is(Grade.BAD_REQUEST) && !history.excuses(site.answer()))
        || (site.answer().isForbidden()
            && !site.provesNothing()
            && history.before().filter(Answer::isForbidden).isEmpty())
        || (site.provesNothing() && site.listener().state() != ListenerCheck.State.LISTENS);
  }

  /** Whether the site fails the command if it stays as it is. */
  private boolean isToBlame(SiteJudgement site) {
    Watched watched = site.watched();
    Answer answer = site.answer();
    if (!answersFor(watched) || !mustAnswer(site)) {
      return false;
    }
    boolean hasOtherName =
        answer.is(Grade.BAD_REQUEST) && succeeding.contains(watched.site().service());
    return (site.listensElsewhere() && hasNewTasks(watched))
        || (site.isBroken() && !hasOtherName && !watched.history().excuses(answer))
        // Only a proof clears a failure, and a lost request clears no error.
        || (answer.grade().isEmpty()
            && watched.isBlamed()
            && (hasFailed() || answer.status() == 0));
  }

  /** New labels may be meant for another proxy, or for a maintenance page before another site. */
  private static boolean mustAnswer(SiteJudgement site) {
    Watched watched = site.watched();
    return watched.site().isDeclared()
        || watched.history().hasAnswered()
        || (site.proxy().servesAlone(watched.service().spec())
            && !(site.answer().isMaintenance() && watched.hasRival()));
  }

  /** Remembers a failure. A task that does not listen yet is none before its grace has ended. */
  void blame(SiteJudgement site) {
    if (isToBlame(site) && (site.isBroken() || outcome(site) == Outcome.FAILED)) {
      site.watched().blame(service -> isChanged(site.watched(), service));
    }
  }

  long deadline(SiteJudgement site) {
    if (isSlow(site)) {
      return Math.max(timeoutMillis(), graceFrom(beganMillis, site.watched()));
    }
    if (site.answer().kind() == Kind.OTHER_ROUTER) {
      return Math.max(deadline(site.watched()), beganMillis + Watched.LOAD_MILLIS);
    }
    // Maintenance lasts, so it is not worth the wait.
    boolean isAsBefore =
        site.answer().is(Grade.SERVER_ERROR)
            && site.watched().history().excuses(site.answer())
            && !awaitsListener(site);
    return isAsBefore ? beganMillis + SHORT_GRACE_MILLIS : deadline(site.watched());
  }

  /** A program that was slow to listen gets the grace period from then on. */
  long deadline(Watched watched) {
    long started = Math.min(watched.startingMillis(), timeoutMillis());
    return graceFrom(hasNewTasks(watched) ? Math.max(beganMillis, started) : beganMillis, watched);
  }

  private long timeoutMillis() {
    return beganMillis + request.timeout().toMillis();
  }

  private long graceFrom(long millis, Watched watched) {
    return millis
        + (answersFor(watched)
            ? watched.graceMillis(service -> answersFor(watched, service))
            : SHORT_GRACE_MILLIS);
  }

  /** Whether the command has changed or started a service that may break the site. */
  boolean answersFor(Watched watched) {
    // What somebody else has changed behind the site is the likelier cause.
    return (watched.behind().anyMatch(foreign::contains) ? watched.behind() : watched.suspects())
        .anyMatch(service -> answersFor(watched, service));
  }

  /**
   * Returns the changed services that no health check, port or site covers, also through a
   * dependant.
   */
  List<String> unchecked(Collection<SiteJudgement> sites) {
    Stream<Service> withSite =
        sites.stream()
            .filter(site ->
                !site.provesNothing() || site.listener().state() == ListenerCheck.State.LISTENS)
            .map(site -> site.watched().service());
    Stream<Service> others =
        stack.services().stream()
            .filter(one ->
                Watched.hasHealthCheck(one)
                    || stack.state().streamTasksOf(one.id()).anyMatch(SiteDeployCheck::isChecked)
                    || PortWait.answering(stack.state(), one).findAny().isPresent());
    Set<String> covered =
        Stream.concat(withSite, others)
            .map(Service::name)
            .distinct()
            .flatMap(name -> stack.withDependencies(name).stream())
            .map(Service::name)
            .collect(Collectors.toSet());
    return stack.services().stream()
        .filter(
            one -> request.changed() && !one.spec().isJob() && LikelyCause.runs(stack.state(), one))
        .filter(one -> !disablesCheck(one))
        .map(Service::name)
        .filter(name ->
            !covered.contains(name) && !foreign.contains(name) && scope.differsFromGood(name))
        .toList();
  }

  private static boolean isChecked(Task task) {
    return DesiredState.isWanted(task)
        && task.status().containerBookkeeping().checked().orElse(false);
  }

  /** Its author has decided against a check, and needs no reminder. */
  private static boolean disablesCheck(Service service) {
    return service
        .spec()
        .taskTemplateOrEmpty()
        .containerOrEmpty()
        .healthcheck()
        .filter(Healthcheck::isDisabled)
        .isPresent();
  }

  private boolean answersFor(Watched watched, String service) {
    return isChanged(watched, service) || request.started().contains(service);
  }

  private boolean hasNewTasks(Watched watched) {
    return answersFor(watched, watched.site().service());
  }

  /** A deploy of the same files answers for a revision that has failed, or is not proved. */
  private boolean isChanged(Watched watched, String service) {
    return !foreign.contains(service)
        && (watched.isUnproved(service)
            || ((request.changed() || hasFailed()) && scope.isChanged(service)));
  }

  private boolean hasFailed() {
    return stack.newest().filter(StackRevision::hasFailed).isPresent();
  }

  /** Says why a site warns or fails, where its judgement does not or could mislead. */
  Optional<String> cause(SiteJudgement site, Outcome outcome) {
    if (outcome == Outcome.FAILED && site.answer().isMaintenance() && !site.listensElsewhere()) {
      return site.cause()
          .map(cause -> cause + ". If this is maintenance, switch it on before the deploy");
    }
    if (outcome == Outcome.FAILED
        && site.answer().kind() == Kind.HTTP
        && site.answer().is(Grade.SERVER_ERROR)
        && !site.listensElsewhere()) {
      return site.cause().map(cause -> cause + ". " + LikelyCause.otherPath(site));
    }
    if (outcome != Outcome.WARNING) {
      return site.cause();
    }
    SiteHistory history = site.watched().history();
    String before = history.before().map(Answer::text).orElse("");
    if (site.isBroken() && history.excuses(site.answer())) {
      return site.cause().map(cause -> "it was as bad before (" + before + "); " + cause);
    }
    if (site.cause().isPresent()) {
      return site.cause();
    }
    return Optional.of(
        history.wasSuccess()
            ? "it answered " + before + " before this release"
            : LikelyCause.of(site));
  }
}
