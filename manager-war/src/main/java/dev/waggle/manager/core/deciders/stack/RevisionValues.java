package dev.waggle.manager.core.deciders.stack;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.ConfigId;
import dev.waggle.model.id.SecretId;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.object.StackValues;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.Input;
import dev.waggle.model.stack.KeptSource;
import dev.waggle.model.stack.PayloadOrigin;
import dev.waggle.model.stack.RevisionSummary;
import dev.waggle.model.stack.StackSource;
import dev.waggle.model.values.EnvText;
import dev.waggle.model.values.FileRole;
import dev.waggle.model.values.StackValue;
import dev.waggle.model.values.ValueKey;
import dev.waggle.model.values.ValueSheet;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Reads values out of revisions. They are the stack's own until its values are first stored, as for
 * a stack of 0.6, and they tell a rollback what its target has run with.
 */
public record RevisionValues(Stack stack) {
  /** A secret counts with its current content, since somebody may have replaced it. */
  StackValues current() {
    ValueSheet sheet = new ValueSheet(fold(stack.newestNumber(), latest()));
    sheet.retireMissing(at(stack.newestNumber()).values());
    return sheet.toValues();
  }

  public StackValues at(long revision) {
    return fold(revision, List.of());
  }

  /** What fills the secrets and configs, by the newest revision that says so. */
  public List<PayloadOrigin> supplies() {
    Map<List<?>, PayloadOrigin> supplies = new LinkedHashMap<>();
    latest().stream()
        .flatMap(revision -> revision.source().orElseThrow().supplies().stream())
        .forEach(supply -> supplies.putIfAbsent(List.of(supply.secret(), supply.name()), supply));
    return List.copyOf(supplies.values());
  }

  /** The deployed content of a config that this file has filled. */
  public Optional<Payload> configFile(String path) {
    return supplies().stream()
        .filter(
            supply -> !supply.secret() && supply.input().equals(new Input(Input.Kind.FILE, path)))
        .findFirst()
        .flatMap(this::currentData);
  }

  public boolean mayBeOfKey() {
    return stack.revisions().stream()
        .anyMatch(one -> one.source().flatMap(KeptSource::setByKey).isPresent());
  }

  /**
   * A deploy with {@code --only} stores nothing of the other services, so those before it count.
   */
  private List<StackRevision> latest() {
    List<StackRevision> latest = new ArrayList<>();
    for (StackRevision revision : stack.revisions()) {
      if (revision.source().isPresent()) {
        latest.add(revision);
        if (!revision.source().get().isPartial()) {
          break;
        }
      }
    }
    return latest;
  }

  private StackValues fold(long last, List<StackRevision> withCurrentSecrets) {
    StackValues values = StackValues.none(stack.name());
    long lastGood = 0;
    for (StackRevision revision : stack.revisions().reversed()) {
      KeptSource kept = revision.source().orElse(null);
      if (kept != null && revision.number() <= last) {
        ValueSheet ran = read(revision, kept, withCurrentSecrets.contains(revision));
        ValueSheet sheet = new ValueSheet(kept.isPartial() ? values : values.withLayouts(Map.of()));
        // With --only it lacks the others' files. A rollback ends the variables of what it undoes.
        boolean isRollback = revision.summary().target().isPresent();
        sheet.all().stream()
            .map(StackValue::key)
            .filter(key ->
                !kept.isPartial()
                    || (key.isShell() ? isRollback : ran.role(key.file()).isPresent()))
            .filter(key -> ran.get(key).isEmpty())
            .forEach(key -> sheet.put(key, Optional.empty()));
        ran.toValues().layouts().forEach((path, one) -> sheet.layOut(path, one.role(), one.text()));
        boolean isOnPurpose = revision.summary().origin() == RevisionSummary.Origin.DEPLOY;
        ran.all().forEach(value -> take(sheet, value, isOnPurpose));
        RevisionSummary summary = revision.summary();
        values =
            ValueSheet.stamped(
                sheet.toValues(),
                sheet.changes(),
                summary.by(),
                summary.createdAt(),
                revision.number(),
                lastGood);
      }
      lastGood = revision.isGood() ? revision.number() : lastGood;
    }
    return values;
  }

  private static void take(ValueSheet sheet, StackValue value, boolean isOnPurpose) {
    Optional<StackValue> old = sheet.get(value.key());
    if (old.map(StackValue::content).equals(Optional.of(value.content()))) {
      sheet.amend(old.get().withByKey(value.byKey()).withSecrets(value.secrets()));
      return;
    }
    if (isOnPurpose && !value.byKey() && !value.key().isShell()) {
      old.ifPresent(sheet::retire);
    }
    sheet.put(value.key(), Optional.of(value));
  }

  private ValueSheet read(StackRevision revision, KeptSource kept, boolean hasCurrentSecrets) {
    ValueSheet sheet = new ValueSheet(StackValues.none(stack.name()));
    StackSource source = kept.source();
    Dialect dialect = revision.summary().dialect();
    Predicate<String> hasVariables =
        path ->
            source.envFiles().isEmpty()
                ? dialect == Dialect.COMPOSE && path.matches("(.*/)?\\.env")
                : source.envFiles().contains(path);
    FileRole other = dialect == Dialect.DOCKER ? FileRole.RAW_LINES : FileRole.LINES;
    source
        .files()
        .forEach((path, bytes) -> {
          if (!kept.composeFiles().contains(path)) {
            sheet.adopt(
                hasVariables.test(path) ? FileRole.VARIABLES : other,
                value(ValueKey.wholeFile(path), bytes));
          }
        });
    source.variables().forEach((name, text) -> sheet.amend(variable(name, text)));
    readChoice(kept, sheet);
    Set<ValueKey> plain = sheet.all().stream().map(StackValue::key).collect(Collectors.toSet());
    for (PayloadOrigin supply : kept.supplies()) {
      String name = supply.input().name();
      boolean isFile = supply.input().kind() == Input.Kind.FILE;
      Optional<Payload> ran = data(revision, supply);
      Payload data = (hasCurrentSecrets ? currentData(supply).or(() -> ran) : ran).orElse(null);
      if (data == null || (!supply.secret() && !(isFile && hasVariables.test(name)))) {
        continue;
      }
      StackValue value =
          (isFile
                  ? value(ValueKey.wholeFile(name), data)
                  : variable(name, new String(data.bytes(), UTF_8)))
              .withSecrets(supply.secret() ? secretsOf(kept, supply.input()) : List.of())
              // A key's --only or rollback may have filled it from something else.
              .withByKey(!ran.equals(Optional.of(data)) && mayBeOfKey());
      if (isFile) {
        sheet.adopt(
            hasVariables.test(name) ? FileRole.VARIABLES : sheet.role(name).orElse(FileRole.SECRET),
            value);
      } else {
        sheet.amend(value);
      }
    }
    List<Input> marks = kept.setByKey().orElse(List.of());
    for (StackValue value : sheet.all()) {
      boolean isMarked =
          marks.contains(new Input(Input.Kind.FILE, value.key().file()))
              || marks.contains(new Input(Input.Kind.VARIABLE, value.key().name()));
      sheet.amend(
          value
              .withByKey(value.byKey() || isMarked)
              .withSecrets(plain.contains(value.key()) ? List.of() : value.secrets()));
    }
    return sheet;
  }

  /** A revision lists the files that were found, too. One default name is no choice. */
  private static void readChoice(KeptSource kept, ValueSheet sheet) {
    StackSource source = kept.source();
    List<String> files = kept.chosenFiles();
    boolean isDefault = files.size() == 1 && StackSource.DEFAULT_FILES.contains(files.getFirst());
    Map.of(
            ValueKey.FILES,
            isDefault ? List.<String>of() : files,
            ValueKey.ENV_FILES,
            source.envFiles(),
            ValueKey.PROFILES,
            source.profiles())
        .forEach((name, words) -> {
          if (!words.isEmpty() && !words.equals(sheet.choice(name))) {
            ValueSheet.choiceText(name, words).ifPresent(text -> sheet.amend(variable(name, text)));
          }
        });
  }

  private static List<String> secretsOf(KeptSource kept, Input input) {
    return kept.supplies().stream()
        .filter(one -> one.secret() && one.input().equals(input))
        .map(PayloadOrigin::name)
        .toList();
  }

  private static StackValue variable(String name, String text) {
    return value(ValueKey.shell(name), StackValue.content(EnvText.template(text)));
  }

  private static StackValue value(ValueKey key, Payload content) {
    return new StackValue(key, content, "", Instant.EPOCH, false, List.of());
  }

  /** The content that the secret or config had in that revision. */
  public Optional<Payload> data(StackRevision revision, PayloadOrigin supply) {
    ClusterState state = stack.state();
    return revision.content().payloads().stream()
        .filter(owned -> owned.secret() == supply.secret() && owned.name().equals(supply.name()))
        .findFirst()
        .flatMap(owned ->
            owned.secret()
                ? state.secrets().get(new SecretId(owned.id())).flatMap(one -> one.spec().data())
                : state.configs().get(new ConfigId(owned.id())).flatMap(one -> one.spec().data()))
        .or(() -> currentData(supply));
  }

  private Optional<Payload> currentData(PayloadOrigin supply) {
    return supply.secret()
        ? stack.state().secretNamed(supply.name()).flatMap(one -> one.spec().data())
        : stack.state().configNamed(supply.name()).flatMap(one -> one.spec().data());
  }
}
