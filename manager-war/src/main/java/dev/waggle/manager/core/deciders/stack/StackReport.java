package dev.waggle.manager.core.deciders.stack;

import dev.waggle.manager.core.deciders.update.UpdateFailure;
import dev.waggle.manager.core.rules.text.Texts;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.Reason;
import dev.waggle.model.stack.RevisionSummary;
import dev.waggle.model.stack.Rollout;
import dev.waggle.model.stack.StackPlan.Change;
import dev.waggle.model.stack.StackStatus;
import dev.waggle.model.stack.StackStatus.Part;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Derives a stack's status and history from its services and revisions. */
public final class StackReport {
  private StackReport() {}

  /**
   * Returns the status. It is CONVERGED only after {@link RevisionReconciler} saw the tasks stay
   * up.
   */
  public static StackStatus status(Stack stack) {
    List<Change> drift = stack.newest().map(newest -> Drift.of(stack, newest)).orElse(List.of());
    RolloutScope scope = RolloutScope.of(stack);
    List<Part> parts =
        stack
            .newest()
            .map(newest -> parts(stack, newest, drift))
            .orElseGet(() -> currentProgress(stack))
            .stream()
            .map(part ->
                part.state() == Rollout.CONVERGED || scope.awaits(part)
                    ? part
                    : part.with(Reason.EXCUSED))
            .toList();
    Rollout least =
        stack.newest().filter(StackRevision::isRollingOut).isPresent()
            ? Rollout.PROGRESSING
            : Rollout.CONVERGED;
    return new StackStatus(
        stack.name(),
        stack.newestNumber(),
        stack.dialect(),
        Collections.max(List.of(least, worst(parts))),
        parts,
        drift,
        Optional.of(Collections.max(List.of(least, verdict(parts)))),
        warnings(stack, parts),
        KilledTasks.isAnyStopping(stack));
  }

  /** Returns the worst state of the services that the revision answers for. */
  public static Rollout verdict(List<Part> parts) {
    return worst(parts.stream().filter(part -> !part.has(Reason.EXCUSED)).toList());
  }

  private static List<Note> warnings(Stack stack, List<Part> parts) {
    Stream<Part> leftOver =
        stack.newest().stream()
            .flatMap(newest -> newest.leftOver().stream())
            .flatMap(name -> stack.service(name).stream())
            .map(service -> rollout(stack, service).progress());
    Stream<Part> own =
        parts.stream()
            .filter(part -> part.state() == Rollout.CONVERGED || part.has(Reason.EXCUSED));
    return Stream.concat(
            Stream.concat(own, leftOver).flatMap(part -> part.warning().stream()),
            KilledTasks.warnings(stack))
        .toList();
  }

  /** Returns the summaries of the stack's revisions, newest first. */
  public static List<RevisionSummary> history(Stack stack) {
    return stack.revisions().stream()
        .map(StackRevision::summary)
        .map(row -> row.withBy(Texts.withHostname(stack.state(), row.by())))
        .map(row ->
            row.number() == stack.newestNumber() && row.state() == Rollout.PROGRESSING
                ? row.withState(status(stack).verdictOrState())
                : row)
        .toList();
  }

  /** Returns each service's progress towards its own spec, regardless of revisions. */
  public static List<Part> currentProgress(Stack stack) {
    return stack.services().stream().map(service -> rollout(stack, service).progress()).toList();
  }

  public static ServiceRollout rollout(Stack stack, Service service) {
    return new ServiceRollout(
        stack.state(), service, stack.newest().map(StackRevision::createdMillis).orElse(0L));
  }

  public static Rollout worst(List<Part> parts) {
    return parts.stream().map(Part::state).max(Comparator.naturalOrder()).orElse(Rollout.CONVERGED);
  }

  static Stream<String> awaitedServices(StackRevision revision) {
    return revision.content().services().stream()
        .map(ServiceSpec::nameOrEmpty)
        .filter(name -> !revision.leftOver().contains(name));
  }

  private static List<Part> parts(Stack stack, StackRevision revision, List<Change> drift) {
    Set<String> drifted =
        drift.stream()
            .filter(change -> revision.isRollingOut() && Drift.isBeyondScaling(change))
            .map(Change::name)
            .collect(Collectors.toSet());
    return awaitedServices(revision)
        .flatMap(name ->
            drifted.contains(name)
                ? Stream.of(drifted(stack, name))
                : stack.service(name).map(service -> rollout(stack, service).progress()).stream())
        // A stopped service cannot show that its spec works.
        .map(part ->
            revision.isRollingOut()
                    && part.has(Reason.STOPPED)
                    && !RolloutScope.of(stack).leavesStopped(part.name())
                ? overtaken(part.id(), part.name(), 0, 0, "it was stopped")
                : part)
        .toList();
  }

  /** Fails a service that drifted during the rollout: the revision can no longer converge. */
  private static Part drifted(Stack stack, String name) {
    Service service = stack.service(name).orElse(null);
    if (service == null) {
      return overtaken("", name, 0, 0, "it was removed");
    }
    ServiceRollout rollout = rollout(stack, service);
    Part current = rollout.progress();
    if (UpdateFailure.wasRolledBack(service) || service.isUpdatePaused()) {
      return rollout.failedUpdate(current.ready(), current.wanted());
    }
    // A start, a restart or scaling clears the status of a rollback, but the old spec still tells.
    String how =
        Drift.earlierRevisionOf(stack, service)
            .map(earlier -> "it went back to revision " + earlier.number())
            .orElse("another client changed it");
    // This lasts until the next deploy, so it must not hide what is wrong now.
    String now = current.text().isEmpty() ? "" : current.text() + "; ";
    return overtaken(current.id(), name, current.ready(), current.wanted(), now + how);
  }

  private static Part overtaken(String id, String name, long ready, long wanted, String how) {
    String text = how + FrozenText.OVERTAKEN.text();
    return Part.of(
        id, name, Rollout.FAILED, ready, wanted, text, Optional.empty(), Reason.OVERTAKEN);
  }
}
