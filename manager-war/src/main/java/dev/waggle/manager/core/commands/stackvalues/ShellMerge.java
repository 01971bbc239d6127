package dev.waggle.manager.core.commands.stackvalues;

import dev.waggle.model.object.StackRevision;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.StackSource;
import dev.waggle.model.values.EnvText;
import dev.waggle.model.values.StackValue;
import dev.waggle.model.values.ValueKey;
import dev.waggle.model.values.ValueSheet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Merges the variables of a request's shell, and the options that are stored as variables. */
final class ShellMerge {
  private final Merging merging;
  private final ValueSheet sheet;
  private final MergeReport report;
  private final Map<String, String> record;
  private final Set<String> asked = new HashSet<>();

  ShellMerge(Merging merging) {
    this.merging = merging;
    sheet = merging.sheet();
    report = merging.report();
    record = new TreeMap<>(merging.base().getOrDefault("", Map.of()));
  }

  /** The digests of what this checkout's shell has given. */
  Map<String, String> record() {
    return record;
  }

  /** An option is an order, as {@code env set} is. */
  void choose() {
    List<String> files =
        merging.request().compose().stream()
            .filter(one -> !one.equals(StackSource.ONLY_FILE))
            .toList();
    if (!isDeployedChoice(files)) {
      choose(ValueKey.FILES, files, "from -c");
    }
    choose(ValueKey.ENV_FILES, merging.request().envFiles(), "from --env-file");
    if (!Set.copyOf(merging.request().profiles())
        .equals(Set.copyOf(sheet.choice(ValueKey.PROFILES)))) {
      choose(ValueKey.PROFILES, merging.request().profiles(), "from --profile");
    }
  }

  /** A key may name the files that are deployed, although it may not choose any. */
  private boolean isDeployedChoice(List<String> files) {
    return merging.isKey()
        && merging
            .stack()
            .newest()
            .flatMap(merging.stack()::originOf)
            .flatMap(StackRevision::source)
            .filter(kept -> kept.chosenFiles().equals(files))
            .isPresent();
  }

  private void choose(String name, List<String> words, String source) {
    if (!words.isEmpty() && !words.equals(sheet.choice(name))) {
      ValueKey key = ValueKey.shell(name);
      sheet.set(
          key,
          ValueSheet.choiceText(name, words).map(EnvText::template).map(StackValue::content),
          merging.isKey());
      merging.ordered().add(key);
      report.given(key, source);
    }
  }

  Optional<String> variable(String name) {
    ValueKey key = ValueKey.shell(name);
    String given = merging.request().variables().get(name);
    if (given == null || merging.ordered().stream().anyMatch(one -> one.name().equals(name))) {
      return sheet.get(key).map(StackValue::literal);
    }
    if (asked.add(name)
        && !(name.equals(ValueKey.FILES) && isDeployedChoice(List.of(given.split(":"))))) {
      mergeVariable(key, StackValue.content(EnvText.template(given)));
    }
    return Optional.of(given);
  }

  /** What somebody types is used or refused. A job's last tag is no base for its next. */
  private void mergeVariable(ValueKey key, Payload mine) {
    String digest = sheet.digest(key, Optional.of(mine));
    Optional<StackValue> effective = sheet.variable(key.name());
    boolean isOwn =
        sheet.digestOf(effective).equals(record.put(key.name(), digest))
            || ValueKey.isAmbient(key.name());
    report.given(key, "from the shell");
    if (sheet.digestOf(effective).equals(digest)) {
      effective.ifPresent(same -> sheet.amend(same.withByKey(same.byKey() && merging.isKey())));
    } else if (mine.size() == 0 && effective.isPresent()) {
      report.blank(key);
    } else if (!isOwn
        && sheet.wasReplaced(digest)
        && !sheet.pendingDigest(key).equals(Optional.of(digest))) {
      report.conflict(key, effective);
    } else {
      merging.take(
          key,
          Optional.of(mine),
          effective,
          !merging.isKey() && !merging.checkout().job() && !ValueKey.isAmbient(key.name()));
    }
  }
}
