package dev.waggle.manager.core.commands.stackvalues;

import dev.waggle.manager.core.deciders.stack.RevisionValues;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.object.StackValues;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.Input;
import dev.waggle.model.stack.PayloadOrigin;
import dev.waggle.model.stack.StackSource;
import dev.waggle.model.values.Assignment;
import dev.waggle.model.values.Checkout;
import dev.waggle.model.values.EnvText;
import dev.waggle.model.values.Environments;
import dev.waggle.model.values.FileRole;
import dev.waggle.model.values.StackValue;
import dev.waggle.model.values.ValueKey;
import dev.waggle.model.values.ValueSheet;
import dev.waggle.model.values.ValueUse;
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

/**
 * Merges what a request gives into the stack's values, while the loader asks for them: only it can
 * tell what a file is for. A value changes only when the request gives another. Single-use.
 */
public final class ValueMerge {
  private final Stack stack;
  private final DeployRequest request;
  private final boolean isKey;
  private final Checkout checkout;
  private final ValueSheet sheet;
  private final MergeReport report;
  private final Map<String, Map<String, String>> base;
  private final Map<String, Map<String, String>> record = new TreeMap<>();
  private final Map<String, String> shellRecord;
  private final Set<String> variableFiles = new HashSet<>();
  private final Set<String> asked = new HashSet<>();
  private final Set<ValueKey> ordered = new HashSet<>();

  public ValueMerge(Stack stack, DeployRequest request, boolean isKey, String environment) {
    this.stack = stack;
    this.request = request;
    this.isKey = isKey;
    checkout = request.checkout().orElse(Checkout.UNKNOWN);
    StackValues values = stack.values();
    sheet = new ValueSheet(values);
    sheet.setEnvironment(environment);
    report = new MergeReport(stack, sheet, request);
    base = isKey ? Map.of() : checkout.digestsFor(values);
    record.putAll(base);
    shellRecord = new TreeMap<>(base.getOrDefault("", Map.of()));
    record.put("", shellRecord);
    ValueOrders orders = new ValueOrders(stack, sheet, request, isKey);
    for (Assignment one : request.set().orElse(List.of())) {
      for (ValueKey key : orders.apply(one)) {
        ordered.add(key);
        report.given(
            key, one.verb() == Assignment.Verb.ACCEPT ? "that was pending" : "by this command");
      }
    }
  }

  /**
   * Stores the request's choice of files and profiles. An option is an order, as {@code env set}
   * is.
   */
  public void choose() {
    List<String> files =
        request.compose().stream().filter(one -> !one.equals(StackSource.ONLY_FILE)).toList();
    if (!isDeployedChoice(files)) {
      choose(ValueKey.FILES, files, "from -c");
    }
    choose(ValueKey.ENV_FILES, request.envFiles(), "from --env-file");
    if (!Set.copyOf(request.profiles()).equals(Set.copyOf(sheet.choice(ValueKey.PROFILES)))) {
      choose(ValueKey.PROFILES, request.profiles(), "from --profile");
    }
  }

  /** A key may name the files that are deployed, although it may not choose any. */
  private boolean isDeployedChoice(List<String> files) {
    return isKey
        && stack
            .newest()
            .flatMap(stack::originOf)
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
          isKey);
      ordered.add(key);
      report.given(key, source);
    }
  }

  /** The request's choice for the loader, which does not know the variable for env files. */
  public StackSource source() {
    return request
        .source()
        .withEnvFiles(
            request.envFiles().isEmpty() ? sheet.choice(ValueKey.ENV_FILES) : request.envFiles());
  }

  /** A file that is no value. If the request keeps it, it comes from its config. */
  public Optional<Payload> plainFile(String path) {
    Optional<Payload> sent = Optional.ofNullable(request.files().get(path));
    if (sent.isPresent() || !request.keep().contains(new Input(Input.Kind.FILE, path))) {
      return sent;
    }
    Optional<Payload> kept =
        new RevisionValues(stack)
            .configFile(path)
            .or(() -> KeptInputs.overrideFile(stack, request, path));
    kept.ifPresent(_ -> report.keptFile(path));
    return kept;
  }

  public Optional<Payload> valueFile(String path, FileRole asked) {
    Optional<Payload> sent = Optional.ofNullable(request.files().get(path));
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
    if (!isKey && text.filter(lines -> lines.values().equals(sheet.lines(path))).isPresent()) {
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
    RevisionValues revisions = new RevisionValues(stack);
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
    return checkout.committed().contains(path);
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
      if (!ordered.contains(key)) {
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
            && !request.variables().containsKey(key.name())
            && !ordered.contains(inShell);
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
            Optional.ofNullable(sheet.pending().get(key)).map(one -> sheet.digestOf(one.value())),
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
        take(key, mine, effective, !isKey);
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

  /**
   * The same content keeps its author: a pulled value of a key must not become an administrator's.
   */
  private void take(
      ValueKey key, Optional<Payload> mine, Optional<StackValue> effective, boolean isOnPurpose) {
    if (mine.isPresent() && mine.equals(effective.map(StackValue::content))) {
      sheet.put(key, effective);
      return;
    }
    if (isOnPurpose) {
      sheet.get(key).ifPresent(sheet::retire);
      effective.ifPresent(sheet::retire);
    }
    sheet.set(key, mine, isKey);
  }

  public Optional<String> variable(String name) {
    ValueKey key = ValueKey.shell(name);
    String given = request.variables().get(name);
    if (given == null || ordered.stream().anyMatch(one -> one.name().equals(name))) {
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
        sheet.digestOf(effective).equals(shellRecord.put(key.name(), digest))
            || ValueKey.isAmbient(key.name());
    report.given(key, "from the shell");
    if (sheet.digestOf(effective).equals(digest)) {
      effective.ifPresent(same -> sheet.amend(same.withByKey(same.byKey() && isKey)));
    } else if (mine.size() == 0 && effective.isPresent()) {
      report.blank(key);
    } else if (!isOwn && sheet.wasReplaced(digest) && !isPending(key, digest)) {
      report.conflict(key, effective);
    } else {
      take(
          key,
          Optional.of(mine),
          effective,
          !isKey && !checkout.job() && !ValueKey.isAmbient(key.name()));
    }
  }

  private boolean isPending(ValueKey key, String digest) {
    return Optional.ofNullable(sheet.pending().get(key))
        .filter(one -> sheet.digestOf(one.value()).equals(digest))
        .isPresent();
  }

  /** Ends the merge for a stack that has no files to load. */
  public MergedValues withoutFiles() {
    return report.withoutFiles(isKey);
  }

  /** Ends the merge, when the load has told what it uses. */
  public MergedValues finish(Map<Input, Set<ValueUse>> uses, List<PayloadOrigin> supplies) {
    for (String path : sheet.variableFiles()) {
      if (!variableFiles.contains(path)) {
        sheet.file(path).ifPresent(text -> sheet.layOut(path, FileRole.LINES, text));
      }
    }
    ValueUses used = new ValueUses(sheet, uses, supplies);
    // The loader also looks up what an unused line refers to. That may be anything of the shell.
    sheet.changes().stream()
        .filter(old ->
            old.key().isShell()
                && !ordered.contains(old.key())
                && sheet.get(old.key()).isPresent()
                && used.of(old.key()).isEmpty())
        .forEach(old -> sheet.put(old.key(), old.value()));
    for (StackValue value : sheet.all()) {
      if (!isKey && !used.of(value.key()).isEmpty()) {
        sheet.amend(
            value.withSecrets(
                used.isSecretOnly(value.key()) ? used.secretsOf(value.key()) : List.of()));
      }
    }
    boolean hasRecord = !isKey && !checkout.job() && request.checkout().isPresent();
    return report.finish(used, isKey, hasRecord ? Optional.of(record) : Optional.empty());
  }
}
