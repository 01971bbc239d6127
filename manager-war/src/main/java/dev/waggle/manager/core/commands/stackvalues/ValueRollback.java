package dev.waggle.manager.core.commands.stackvalues;

import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.object.StackValues;
import dev.waggle.model.stack.Input;
import dev.waggle.model.stack.Note;
import dev.waggle.model.values.DecodedText;
import dev.waggle.model.values.FileRole;
import dev.waggle.model.values.RevisedValue;
import dev.waggle.model.values.StackValue;
import dev.waggle.model.values.ValueKey;
import dev.waggle.model.values.ValueSheet;
import dev.waggle.model.values.ValueUse;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What a rollback does to the values. Going back from a failed release restores those that ran, and
 * what the release brought is pending. Otherwise today's stay, but for those that name images.
 */
public final class ValueRollback {
  private final Stack stack;
  private final StackRevision target;
  private final ValueSheet sheet;
  private final LongPredicate isOfOthers;
  private final Set<ValueKey> kept = new HashSet<>();
  private final boolean hasFailed;
  private final boolean restoresWhatRan;
  private final boolean returnsToLastGood;

  /**
   * @param failed the revision that its own deploy undoes
   * @param isOfOthers the revisions whose services do not go back, so that their values stay
   */
  public ValueRollback(
      Stack stack, StackRevision target, Optional<Long> failed, LongPredicate isOfOthers) {
    this.isOfOthers = isOfOthers;
    this.stack = stack;
    this.target = target;
    sheet = new ValueSheet(stack.values());
    StackRevision undone = stack.revision(failed.orElse(stack.newestNumber())).orThrow();
    hasFailed = failed.isPresent() || !undone.isGood();
    long good = stack.goodBefore(undone.number());

    if (hasFailed) {
      undo(Math.max(good, target.number()));
      for (RevisedValue brought : sheet.changes()) {
        sheet
            .pending()
            .put(brought.key(), new RevisedValue(brought.key(), brought.value(), undone.number()));
      }
    }
    returnsToLastGood = hasFailed && target.number() == good;
    // A secret that was replaced by hand meanwhile is no part of the failed release.
    restoresWhatRan =
        returnsToLastGood
            && sheet.all().stream()
                .noneMatch(value ->
                    !value.secrets().isEmpty() && value.at().isAfter(target.summary().createdAt()));
  }

  private void undo(long after) {

    for (RevisedValue old : sheet.base().undo().reversed()) {
      if (isOfOthers.test(old.revision())) {
        kept.add(old.key());
      } else if (old.revision() > after && !kept.contains(old.key())) {
        sheet.put(old.key(), old.value());
      }
    }
  }

  /** Whether the target's specs can be taken as they are. */
  public boolean restoresWhatRan() {
    return restoresWhatRan || sheet.base().equals(StackValues.none(stack.name()));
  }

  /** Whether it only undoes a failure, so that what {@code --only} had left out stays behind. */
  public boolean returnsToLastGood() {
    return returnsToLastGood;
  }

  /** Whether the rollback undoes one revision that has worked, and has changed values. */
  public boolean undoesOneChange() {
    List<StackRevision> all = stack.revisions();
    return !hasFailed
        && all.size() > 1
        && all.get(1).equals(target)
        && sheet.base().undo().stream().anyMatch(old -> old.revision() == stack.newestNumber());
  }

  /** For such a revision, if it has changed nothing else. */
  public void undoNewest() {
    undo(target.number());
  }

  /** A tag belongs to its release. Otherwise the next deploy would bring the undone image again. */
  public void restoreImages(ValueSheet ran, Map<Input, Set<ValueUse>> uses) {
    variables(uses, ValueUse.IMAGE)
        .filter(name -> kept.stream().noneMatch(key -> key.name().equals(name)))
        .forEach(name -> copyVariable(ran, name, sheet));
  }

  /**
   * The values for the target's files. These keep their own choice of profiles, and what was
   * removed together with its use.
   */
  public ValueSheet valuesFor(ValueSheet ran, Map<Input, Set<ValueUse>> uses) {
    ValueSheet view = new ValueSheet(sheet.toValues().withPending(List.of()));
    for (String path : ran.files()) {
      Optional<FileRole> role = ran.role(path);
      if (view.file(path).isEmpty()
          || (role.isPresent() && view.lines(path).isEmpty() && !isStillUsed(path))) {
        ran.file(path)
            .ifPresent(bytes ->
                view.adopt(
                    role.orElse(FileRole.SECRET),
                    new StackValue(
                        ValueKey.wholeFile(path), bytes, "", Instant.EPOCH, false, List.of())));
      }
    }
    variables(uses, ValueUse.CHOICE).forEach(name -> copyVariable(ran, name, view));
    uses.keySet().stream()
        .filter(input -> input.kind() == Input.Kind.VARIABLE)
        .map(Input::name)
        .filter(name -> view.variable(name).isEmpty() && !isStillUsed(name))
        .forEach(name ->
            ran.variable(name).ifPresent(old -> view.put(ValueKey.shell(name), Optional.of(old))));
    return view;
  }

  private boolean isStillUsed(String name) {
    Pattern word = Pattern.compile("(?<!\\w)" + Pattern.quote(name) + "(?!\\w)");
    return name.equals(".env")
        || stack.newest().flatMap(stack::originOf).flatMap(StackRevision::source).stream()
            .flatMap(kept -> kept.composeTexts().values().stream())
            .anyMatch(file -> word.matcher(DecodedText.of(file).text()).find());
  }

  private static Stream<String> variables(Map<Input, Set<ValueUse>> uses, ValueUse use) {
    return uses.entrySet().stream()
        .filter(one -> one.getKey().kind() == Input.Kind.VARIABLE && one.getValue().contains(use))
        .map(one -> one.getKey().name());
  }

  private static void copyVariable(ValueSheet from, String name, ValueSheet to) {
    Optional<StackValue> old = from.variable(name);
    if (from.digestOf(old).equals(to.digestOf(to.variable(name)))) {
      return;
    }
    Optional<ValueKey> line = to.variableLine(name).map(StackValue::key);
    boolean isLine = line.isPresent() && old.filter(one -> one.key().isShell()).isEmpty();
    to.put(ValueKey.shell(name), isLine ? Optional.empty() : old);
    if (isLine) {
      to.put(line.orElseThrow(), old);
    }
  }

  public ValueUpdate update(boolean isKey) {
    return ValueUpdate.of(sheet, _ -> "as in revision " + target.number(), isKey);
  }

  public List<Note> notes() {
    return MergeReport.pendingNotes(sheet).toList();
  }
}
