package dev.waggle.manager.core.commands.stackvalues;

import dev.waggle.manager.core.deciders.stack.RevisionValues;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.values.EnvText;
import dev.waggle.model.values.Environments;
import dev.waggle.model.values.FileRole;
import dev.waggle.model.values.StackValue;
import dev.waggle.model.values.ThreeWay;
import dev.waggle.model.values.ValueKey;
import dev.waggle.model.values.ValueSheet;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/** Merges a request's env files, line by line, and its secrets' files. */
final class FileMerge {
  private final Merging merging;
  private final ValueSheet sheet;
  private final MergeReport report;
  private final Map<String, Map<String, String>> base;
  private final Map<String, Map<String, String>> record;
  private final Map<String, String> shellRecord;
  private final Set<String> variableFiles = new HashSet<>();

  FileMerge(Merging merging, Map<String, String> shellRecord) {
    this.merging = merging;
    sheet = merging.sheet();
    report = merging.report();
    base = merging.base();
    record = new TreeMap<>(base);
    this.shellRecord = shellRecord;
  }

  /** The digests of the files that this checkout has sent. */
  Map<String, Map<String, String>> record() {
    return record;
  }

  Optional<Payload> read(String path, FileRole asked) {
    Optional<Payload> sent = Optional.ofNullable(merging.request().files().get(path));
    // An env file that fills a secret stays one: with --only, its other reader may be left out.
    FileRole role = asked == FileRole.SECRET ? sheet.role(path).orElse(asked) : asked;
    Optional<EnvText> text = role == FileRole.SECRET ? Optional.empty() : sent.flatMap(role::parse);
    if (sent.isPresent() && text.isEmpty() && asked != FileRole.SECRET) {
      return sent; // for the loader to refuse
    }
    role = sent.isPresent() && text.isEmpty() ? FileRole.SECRET : role;
    reinterpret(path, role);
    if (asked == FileRole.VARIABLES) {
      variableFiles.add(path);
    }
    Map<String, Payload> mine = new LinkedHashMap<>();
    text.ifPresentOrElse(
        lines -> lines.values().forEach((name, value) -> mine.put(name, StackValue.content(value))),
        () -> sent.filter(bytes -> bytes.size() > 0).ifPresent(bytes -> mine.put("", bytes)));
    if (text.isPresent() && sheet.role(path).isEmpty()) {
      sheet.layOut(path, role, sent.orElseThrow());
    }
    // An empty file is what CI makes of a missing secret. A person may have deleted her only line.
    boolean isLacking =
        mine.isEmpty()
            && (text.isEmpty()
                || (base.getOrDefault(path, Map.of()).size() != 1 && !isClean(path)));
    if (isLacking) {
      record.remove(path);
      report.keptFile(path);
      return sheet.file(path).or(() -> sent);
    }
    merge(path, mine);
    if (!merging.isKey()
        && text.filter(lines -> lines.values().equals(sheet.lines(path))).isPresent()) {
      sheet.layOut(path, role, sent.orElseThrow());
    }
    return sheet.file(path);
  }

  /** The files may read a stored file in another way now, or one that was only a config. */
  private void reinterpret(String path, FileRole role) {
    Optional<FileRole> old = sheet.role(path);
    if (old.orElse(FileRole.SECRET) == role && sheet.file(path).isPresent()) {
      return;
    }
    Optional<Payload> stored = sheet.file(path);
    if (old.isPresent()
        && role != FileRole.SECRET
        && stored
            .flatMap(role::parse)
            .filter(text -> text.values().equals(sheet.lines(path)))
            .isPresent()) {
      sheet.layOut(path, role, stored.orElseThrow());
      return;
    }
    RevisionValues revisions = new RevisionValues(merging.stack());
    List<StackValue> parts =
        sheet.all().stream().filter(one -> one.key().file().equals(path)).toList();
    boolean byKey =
        stored.isEmpty() ? revisions.mayBeOfKey() : parts.stream().anyMatch(StackValue::byKey);
    List<String> secrets =
        parts.stream().flatMap(one -> one.secrets().stream()).distinct().toList();
    stored
        .or(() -> old.isEmpty() ? revisions.configFile(path) : Optional.empty())
        .ifPresent(bytes ->
            sheet.adopt(
                role,
                new StackValue(
                    ValueKey.wholeFile(path), bytes, "", Instant.EPOCH, byKey, secrets)));
  }

  private boolean isClean(String path) {
    return merging.checkout().committed().contains(path);
  }

  private void merge(String path, Map<String, Payload> mine) {
    Map<String, String> digests = new TreeMap<>();
    mine.forEach((name, content) ->
        digests.put(name, sheet.digest(new ValueKey(path, name), Optional.of(content))));
    Set<String> names = new TreeSet<>(mine.keySet());
    names.addAll(sheet.lines(path).keySet());
    names.addAll(base.getOrDefault(path, Map.of()).keySet());
    names.addAll(sheet.committed().getOrDefault(path, Map.of()).keySet());
    for (String name : names) {
      ValueKey key = new ValueKey(path, name);
      if (!merging.ordered().contains(key)) {
        merge(key, Optional.ofNullable(mine.get(name)));
      }
    }
    record.put(path, digests);
    if (isClean(path)) {
      sheet.committed().put(path, digests);
    }
  }

  private void merge(ValueKey key, Optional<Payload> mine) {
    ValueKey inShell = ValueKey.shell(key.name());
    Optional<StackValue> stored = sheet.get(key);
    boolean isShellFree =
        sheet.hasVariables(key.file())
            && !merging.request().variables().containsKey(key.name())
            && !merging.ordered().contains(inShell);
    Optional<StackValue> hiding = isShellFree ? sheet.get(inShell) : Optional.empty();
    Optional<StackValue> effective =
        hiding.filter(one -> stored.isPresent() || one.content().size() > 0).or(() -> stored);
    String digest = sheet.digest(key, mine);
    Function<Map<String, Map<String, String>>, Optional<String>> in =
        files ->
            Optional.ofNullable(files.get(key.file()))
                .map(lines -> lines.getOrDefault(key.name(), ValueSheet.ABSENT));
    ThreeWay comparison =
        new ThreeWay(
            digest,
            sheet.digestOf(stored),
            sheet.digestOf(effective),
            sheet.pendingDigest(key),
            in.apply(base),
            in.apply(sheet.committed()),
            isClean(key.file()),
            sheet.digestOf(hiding).equals(shellRecord.get(key.name())),
            sheet.wasReplaced(digest));
    ThreeWay.Outcome outcome = comparison.outcome();
    boolean isBlanking =
        mine.filter(bytes -> bytes.size() == 0).isPresent()
            && effective.filter(one -> one.content().size() > 0).isPresent();
    if (isBlanking && isClean(key.file())) {
      // A commit may empty its own line. A new empty one only shows that the name exists.
      outcome =
          comparison.committed().equals(Optional.of(comparison.effective()))
              ? outcome
              : ThreeWay.Outcome.KEEP;
    } else if (isBlanking && outcome != ThreeWay.Outcome.KEEP) {
      report.blank(key);
      return;
    }
    switch (outcome) {
      case SAME -> {
        report.given(key, "");
        if (comparison.hasSentPending()) {
          sheet.pending().remove(key);
        }
      }
      case KEEP -> mine.ifPresent(_ -> report.behind(key, effective));
      case CONFLICT -> report.conflict(key, effective);
      case TAKE -> {
        String source = "from " + Environments.file(key.file(), sheet.environment());
        merging.take(key, mine, effective, !merging.isKey());
        // Who deletes her line has said nothing about a variable that a job has set since.
        if (hiding.isPresent()
            && (mine.isPresent()
                || comparison.hasSetShell()
                || comparison.base().equals(Optional.of(comparison.effective())))) {
          sheet.put(inShell, Optional.empty());
          report.given(inShell, source);
        }
        report.given(key, source);
      }
    }
  }

  /** A file that the load has not read for variables no longer gives any. */
  void finish() {
    for (String path : sheet.variableFiles()) {
      if (!variableFiles.contains(path)) {
        sheet.file(path).ifPresent(text -> sheet.layOut(path, FileRole.LINES, text));
      }
    }
  }
}
