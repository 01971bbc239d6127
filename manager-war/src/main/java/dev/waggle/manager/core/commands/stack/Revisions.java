package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.core.commands.stack.desired.DesiredStack;
import dev.waggle.manager.core.commands.stackvalues.ValueUpdate;
import dev.waggle.manager.core.deciders.orchestrator.ServingRelease;
import dev.waggle.manager.core.deciders.stack.Drift;
import dev.waggle.manager.core.deciders.stack.RevisionRuns;
import dev.waggle.manager.core.deciders.stack.RolloutScope;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.deciders.stack.StackReport;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.model.meta.Version;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.site.Site;
import dev.waggle.model.stack.Baseline;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.KeptSource;
import dev.waggle.model.stack.RevisionSummary;
import dev.waggle.model.stack.RevisionSummary.Origin;
import dev.waggle.model.stack.Rollout;
import dev.waggle.model.stack.StackContent;
import dev.waggle.model.stack.StackPlan;
import dev.waggle.model.stack.StackSource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Stores the revision of a deploy or rollback, and drops the oldest beyond the limits. */
record Revisions(Draft draft, DecisionContext context, StackCodec codec, Stack before) {
  static final int MAX_PER_STACK = 10;
  static final long MAX_BYTES = 16L << 20;

  /** Stores a revision if anything changed. Returns the newest revision's number. */
  long store(DesiredStack wanted, StackWriter.Written written, String check, String message) {
    StackRevision newest = before.newest().orElse(null);
    boolean changed = !written.changes().isEmpty();
    if (newest != null && !changed && matches(newest, wanted, written)) {
      if (wanted.target().isEmpty() && wanted.values().filter(ValueUpdate::byKey).isEmpty()) {
        wanted.source().ifPresent(source -> refreshSource(newest, source));
      }
      if (!newest.hasConverged()) {
        // A node may have gone since the first try, which then waited for it in vain.
        putBaseline(List.of());
      }
      return newest.number();
    }
    long number = before.newestNumber();
    if (newest != null && newest.isRollingOut() && !isLeftAlone(written)) {
      recordFinalState(newest);
    }
    if (changed
        && before.state().hasStack(before.name())
        && (newest == null
            || Drift.manualDrift(before, newest).stream()
                .anyMatch(change -> !isRecreated(change)))) {
      StackRevision found = revision(before, ++number, Origin.FOUND, before.dialect());
      put(found.withSummary(found.summary().withBy("").withState(foundState())), 0);
    }
    StackRevision next =
        revision(
            new Stack(draft.state(), before.name()),
            ++number,
            wanted.target().isPresent() ? Origin.ROLLBACK : Origin.DEPLOY,
            wanted.dialect());
    put(
        next.withSummary(
                next.summary()
                    .withTarget(wanted.target().map(StackRevision::number))
                    .withMessage(message))
            .withCheck(check)
            .withLeftOver(written.leftOver())
            .withSource(wanted.source())
            .withMemory(Optional.of(wanted.memory())),
        Math.max(0, draft.state().payloadBytes() - before.state().payloadBytes()));
    putBaseline(written.changes());
    trim();
    return number;
  }

  /**
   * An edit may change no spec, but the editor and the reserved names must have it. With {@code
   * --only} the files may be ahead of the other services. Another checkout is no edit, and a key
   * changes no revision of somebody else.
   */
  private void refreshSource(StackRevision old, KeptSource sent) {
    StackSource files = sent.source().withDirectory(old.source().orElse(sent).source().directory());
    StackRevision next = old.withSource(Optional.of(sent.withSource(files)));
    if (!sent.isPartial() && !next.equals(old)) {
      draft.put(next.withBytes(old.bytes() + codec.bytes(next) - codec.bytes(old)));
      trim();
    }
  }

  private void putBaseline(List<StackPlan.Change> changes) {
    Stack after = new Stack(draft.state(), before.name());
    Baseline baseline = new Baselines(before, after).of(changes);
    after
        .newest()
        .filter(newest -> !newest.baseline().equals(Optional.of(baseline)))
        .ifPresent(newest -> draft.put(newest.withBaseline(Optional.of(baseline))));
  }

  /**
   * An update that is replaced before its spec has run is no target for a rollback. Nor is a
   * revision whose site has failed, if no service with a site was changed since. Scaling proves
   * nothing about one that ran nowhere.
   */
  private Rollout foundState() {
    RolloutScope scope = RolloutScope.of(before);
    List<String> unproven =
        before.newest().stream()
            .flatMap(newest ->
                Stream.concat(
                    newest.leftOver().stream(),
                    Drift.of(before, newest).stream().map(StackPlan.Change::name)))
            .toList();
    List<Service> judged =
        before.services().stream()
            .filter(service -> scope.awaits(service.name()) || unproven.contains(service.name()))
            .toList();
    boolean neverRan =
        before.newest().isPresent()
            && judged.stream()
                .anyMatch(service -> new ServingRelease(before.state(), service).isOld());
    boolean stillFails =
        before
            .newest()
            .filter(StackRevision::hasFailed)
            .filter(failed -> Drift.of(before, failed).stream().noneMatch(this::mayMendASite))
            .isPresent();
    boolean isStillUntried =
        before
            .newest()
            .filter(newest -> newest.runsOrDefault().nowhere())
            .filter(newest -> Drift.of(before, newest).stream().noneMatch(Drift::isBeyondScaling))
            .isPresent();
    return neverRan || stillFails || isStillUntried
        ? Rollout.FAILED
        : StackReport.worst(
            judged.stream().map(one -> StackReport.rollout(before, one).progress()).toList());
  }

  private boolean mayMendASite(StackPlan.Change drift) {
    return Drift.isBeyondScaling(drift)
        && before.service(drift.name()).filter(one -> !Site.of(one.spec()).isEmpty()).isPresent();
  }

  /** Whether this deploy recreates a removed service. The state in between gets no revision. */
  private boolean isRecreated(StackPlan.Change drift) {
    return drift.action() == StackPlan.Action.REMOVE
        && draft.state().serviceNamed(drift.name()).isPresent();
  }

  private boolean matches(StackRevision newest, DesiredStack wanted, StackWriter.Written written) {
    return newest.summary().dialect() == wanted.dialect()
        && newest.leftOver().equals(written.leftOver())
        && Drift.of(before, newest).isEmpty();
  }

  /** Whether the newest revision's rollout goes on beside this one, and is judged by itself. */
  private boolean isLeftAlone(StackWriter.Written written) {
    List<String> released = RolloutScope.of(before).released();
    return !released.isEmpty() && written.leftOver().containsAll(released);
  }

  /** Records the final state of a revision whose rollout was still being watched. */
  private void recordFinalState(StackRevision revision) {
    Rollout finalState = StackReport.verdict(StackReport.status(before).services());
    RolloutScope scope = RolloutScope.of(before);
    if (finalState != Rollout.CONVERGED
        || before.services().stream()
            .filter(service -> scope.awaits(service.name()))
            .allMatch(service -> StackReport.rollout(before, service).isStable())) {
      draft.put(new RevisionRuns(before, revision).withState(finalState));
    }
  }

  private StackRevision revision(Stack stack, long number, Origin origin, Dialect dialect) {
    StackContent content = stack.content();
    return new StackRevision(
        stack.name(),
        Version.NONE,
        new RevisionSummary(
            number,
            context.wallClock(),
            draft.actor().orElse(""),
            origin,
            Optional.empty(),
            "",
            dialect,
            Rollout.PROGRESSING,
            content.services().size()),
        context.clusterMillis(),
        "",
        content,
        List.of(),
        Optional.empty(),
        0,
        Optional.of(before.memory()),
        Optional.empty(),
        Optional.empty());
  }

  private void put(StackRevision revision, long payloadBytes) {
    draft.put(revision.withBytes(codec.bytes(revision) + payloadBytes));
  }

  private void trim() {
    List<StackRevision> stackHistory = draft.state().revisionsOf(before.name());
    deletable(stackHistory.stream()).stream()
        .limit(Math.max(0, stackHistory.size() - MAX_PER_STACK))
        .forEach(draft::remove);
    if (draft.state().revisionBytes() > MAX_BYTES) {
      deletable(draft.state().stackRevisions().stream()).stream()
          .takeWhile(_ -> draft.state().revisionBytes() > MAX_BYTES)
          .forEach(draft::remove);
    }
  }

  /** Returns deletable revisions, oldest first: never a stack's newest or its rollback target. */
  private List<StackRevision> deletable(Stream<StackRevision> revisions) {
    return revisions
        .filter(revision -> {
          List<StackRevision> all = draft.state().revisionsOf(revision.stack());
          return all.getFirst().number() != revision.number()
              && Stack.lastGood(all)
                  .filter(target -> target.number() == revision.number())
                  .isEmpty();
        })
        .sorted(
            Comparator.comparingLong(StackRevision::createdMillis)
                .thenComparing(revision -> revision.key()))
        .toList();
  }
}
