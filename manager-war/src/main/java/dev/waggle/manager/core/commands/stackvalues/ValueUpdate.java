package dev.waggle.manager.core.commands.stackvalues;

import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.meta.Contents;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.StackValues;
import dev.waggle.model.stack.StackPlan;
import dev.waggle.model.values.RevisedValue;
import dev.waggle.model.values.StackValue;
import dev.waggle.model.values.ValueKey;
import dev.waggle.model.values.ValuePlan;
import dev.waggle.model.values.ValueSheet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The values that a request leads to.
 *
 * @param before those that it has read
 * @param changes what each changed key had then
 * @param byKey whether a stack's key asks for it
 */
public record ValueUpdate(
    StackValues before,
    StackValues after,
    List<RevisedValue> changes,
    ValuePlan plan,
    boolean byKey) {
  private static final int MAX_VALUES = 10_000;
  private static final int MAX_BYTES = 1_500_000;
  private static final int MAX_STACKS = 1000;
  private static final int MAX_SWARM_BYTES = 32 << 20;

  static ValueUpdate of(ValueSheet sheet, Function<ValueKey, String> source, boolean byKey) {
    ValueSheet first = new ValueSheet(sheet.base());
    Set<ValuePlan.Change> lines = new LinkedHashSet<>();
    for (RevisedValue old : sheet.changes()) {
      ValueKey key = old.key();
      boolean isVariable = key.isShell() || sheet.hasVariables(key.file());
      Optional<StackValue> was =
          old.value().or(() -> isVariable ? first.variable(key.name()) : Optional.empty());
      Optional<StackValue> now = key.isShell() ? sheet.variable(key.name()) : sheet.get(key);
      StackPlan.Action action =
          now.isEmpty()
              ? StackPlan.Action.REMOVE
              : was.isEmpty() ? StackPlan.Action.CREATE : StackPlan.Action.UPDATE;
      // A variable that only moves from a shell into its line stays what it was.
      if (!key.isShell() || !sheet.digestOf(was).equals(sheet.digestOf(now))) {
        lines.add(new ValuePlan.Change(key.shortName(), action, source.apply(key)));
      }
    }
    return new ValueUpdate(
        sheet.base(),
        sheet.toValues(),
        sheet.changes(),
        new ValuePlan(List.copyOf(lines), List.of(), List.of()),
        byKey);
  }

  ValueUpdate naming(List<String> kept, List<String> unused) {
    return new ValueUpdate(
        before, after, changes, new ValuePlan(plan.changes(), kept, unused), byKey);
  }

  /**
   * Stores the values by themselves, because they change nothing that runs. It is safe to repeat.
   */
  public Command<String> alone() {
    return Command.of(
        name -> name,
        (draft, context) -> {
          requireCurrent(draft.state());
          return write(draft, context, 0)
              .map(Verdict::<String>refused)
              .orElseGet(() -> Verdict.accepted(after.stack()));
        });
  }

  /** Refuses if what the request has read is outdated, unless it has made that change itself. */
  public void requireCurrent(ClusterState state) {
    if (isOutdated(state)
        && !new Stack(state, after.stack()).values().contents().equals(after.contents())) {
      throw RejectedException.conflict(
          "the values of stack %s have just been changed: nothing was done. Plan again"
              .formatted(after.stack()));
    }
  }

  private boolean isOutdated(ClusterState state) {
    StackValues stored =
        state.stackValues().get(after.stack()).orElse(StackValues.none(after.stack()));
    return !stored.id().equals(before.id()) || stored.serial() != before.serial();
  }

  /**
   * @param revision the one that has just been stored for it, or 0
   * @return why they cannot be stored yet. A deploy goes on, since its revision has them
   */
  public Optional<Rejection> write(Draft draft, DecisionContext context, long revision) {
    ClusterState state = draft.state();
    Stack stack = new Stack(state, after.stack());
    StackValues next =
        ValueSheet.stamped(
            after,
            changes,
            draft.actor().orElse(""),
            context.wallClock(),
            revision,
            stack.goodBefore(revision));
    boolean isNothing =
        next.id().isEmpty() ? next.equals(StackValues.none(next.stack())) : next.equals(before);
    if (isNothing || isOutdated(state)) {
      return Optional.empty();
    }
    requireRoom(state, next);
    Optional<Rejection> tooEarly = Stack.admitValues(draft, context);
    if (tooEarly.isEmpty()) {
      draft.put(
          next.withId(next.id().isEmpty() ? context.freshId() : next.id())
              .withSerial(next.serial() + 1));
    }
    return tooEarly;
  }

  private void requireRoom(ClusterState state, StackValues next) {
    long size = size(next);
    if (size <= size(before) && !before.id().isEmpty()) {
      return;
    }
    if (next.values().size() > MAX_VALUES || size > MAX_BYTES) {
      throw RejectedException.badParameter(
          "a stack can have %s values with %s in all: make large secrets external, or remove some with \"waggle stack env unset\""
              .formatted(MAX_VALUES, Words.bytes(MAX_BYTES)));
    }
    List<StackValues> others =
        state.stackValues().stream().filter(one -> !one.stack().equals(next.stack())).toList();
    if (others.size() >= MAX_STACKS
        || size + others.stream().mapToLong(ValueUpdate::size).sum() > MAX_SWARM_BYTES) {
      throw RejectedException.badParameter(
          "the swarm holds the values of %s stacks, with %s in all: remove those of old stacks with \"waggle stack down -v --stack NAME\""
              .formatted(MAX_STACKS, Words.bytes(MAX_SWARM_BYTES)));
    }
  }

  /** {@link Contents#size} counts no payloads. */
  private static long size(StackValues all) {
    Stream<StackValue> values =
        Stream.concat(
            all.values().stream(),
            Stream.concat(all.undo().stream(), all.pending().stream())
                .flatMap(one -> one.value().stream()));
    return Contents.size(all)
        + values.mapToLong(value -> value.content().size()).sum()
        + all.layouts().values().stream().mapToLong(layout -> layout.text().size()).sum();
  }

  @Override
  public String toString() {
    return "ValueUpdate" + plan.changes();
  }
}
