package dev.waggle.model.values;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.model.meta.Sha256;
import dev.waggle.model.object.StackValues;
import dev.waggle.model.spec.Payload;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A working copy of a stack's values. It remembers what it has changed. Not thread-safe. */
public final class ValueSheet {
  /** The digest of an absent value. */
  public static final String ABSENT = "";

  private static final int MAX_REPLACED = 2000;
  private static final int DIGEST_DIGITS = 20;

  private final StackValues base;
  private final NavigableMap<ValueKey, StackValue> values = new TreeMap<>();
  private final Map<ValueKey, Optional<StackValue>> former = new TreeMap<>();
  private final Map<ValueKey, RevisedValue> pending = new TreeMap<>();
  private final Map<String, EnvLayout> layouts;
  private final Map<String, Map<String, String>> committed;
  private final SequencedSet<String> replaced;
  private String environment;

  public ValueSheet(StackValues base) {
    this.base = base;
    environment = base.environment();
    base.values().forEach(value -> values.put(value.key(), value));
    base.pending().forEach(value -> pending.put(value.key(), value));
    layouts = new TreeMap<>(base.layouts());
    committed = new TreeMap<>(base.committed());
    replaced = new LinkedHashSet<>(base.replaced());
  }

  public StackValues base() {
    return base;
  }

  public String environment() {
    return environment;
  }

  public void setEnvironment(String name) {
    environment = name;
  }

  public List<StackValue> all() {
    return List.copyOf(values.values());
  }

  public Optional<StackValue> get(ValueKey key) {
    return Optional.ofNullable(values.get(key));
  }

  /** What interpolation finds: a variable from a shell hides a line of {@code .env}. */
  public Optional<StackValue> variable(String name) {
    return get(ValueKey.shell(name)).or(() -> variableLine(name));
  }

  public Optional<StackValue> variableLine(String name) {
    return variableFiles().stream()
        .flatMap(file -> get(new ValueKey(file, name)).stream())
        .findFirst();
  }

  public List<String> variableFiles() {
    return layouts.keySet().stream().filter(this::hasVariables).toList();
  }

  public boolean hasVariables(String file) {
    return role(file).equals(Optional.of(FileRole.VARIABLES));
  }

  /** The words of one of the variables that choose files and profiles. */
  public List<String> choice(String name) {
    String text = variable(name).map(StackValue::literal).orElse("");
    return Stream.of(text.split(name.equals(ValueKey.FILES) ? ":" : ","))
        .map(String::strip)
        .filter(word -> !word.isEmpty())
        .toList();
  }

  /** Empty if the words cannot be used again: a pipe's name, or one with the separator. */
  public static Optional<String> choiceText(String name, List<String> words) {
    boolean isFiles = name.equals(ValueKey.FILES);
    return words.stream().anyMatch(word -> word.matches(isFiles ? "<.*|.*:.*" : ".*,.*"))
        ? Optional.empty()
        : Optional.of(String.join(isFiles ? ":" : ",", words));
  }

  /** Empty unless it is an env file. */
  public Optional<FileRole> role(String file) {
    return Optional.ofNullable(layouts.get(file)).map(EnvLayout::role);
  }

  /** The env files and the secrets' files. */
  public Set<String> files() {
    Set<String> files = new TreeSet<>(layouts.keySet());
    values.keySet().stream().filter(ValueKey::isWholeFile).forEach(key -> files.add(key.file()));
    return files;
  }

  /** An env file's templates by their names. */
  public Map<String, String> lines(String file) {
    Map<String, String> lines = new TreeMap<>();
    values.tailMap(ValueKey.wholeFile(file), false).values().stream()
        .takeWhile(value -> value.key().file().equals(file))
        .forEach(value -> lines.put(value.key().name(), value.template()));
    return lines;
  }

  /** A file's bytes. An env file whose lines are all pending does not exist. */
  public Optional<Payload> file(String path) {
    EnvLayout layout = layouts.get(path);
    if (layout == null) {
      return get(ValueKey.wholeFile(path)).map(StackValue::content);
    }
    return lines(path).isEmpty()
            && pending.keySet().stream().anyMatch(key -> key.file().equals(path))
        ? Optional.empty()
        : Optional.of(render(path, layout));
  }

  /**
   * The env files that would not be read back as their values, such as a raw one with two lines in
   * a value.
   */
  public List<String> unwritableFiles() {
    return layouts.entrySet().stream()
        .filter(one -> written(one.getKey(), one.getValue()).isEmpty())
        .map(Map.Entry::getKey)
        .toList();
  }

  private Payload render(String path, EnvLayout layout) {
    return written(path, layout).orElse(layout.text());
  }

  /** The values matter more than the comments. */
  private Optional<Payload> written(String path, EnvLayout layout) {
    Map<String, String> lines = lines(path);
    Predicate<Payload> isRight =
        bytes -> layout.role().parse(bytes).map(EnvText::values).equals(Optional.of(lines));
    return isRight.test(layout.text())
        ? Optional.of(layout.text())
        : Stream.of(layout.text(), StackValue.content(""))
            .flatMap(bytes -> layout.role().parse(bytes).stream())
            .map(text -> StackValue.content(text.with(lines)))
            .filter(isRight)
            .findFirst();
  }

  /** Gives an env file these comments and this order, and changes no value. */
  public void layOut(String path, FileRole role, Payload text) {
    layouts.put(path, new EnvLayout(role, text));
  }

  /**
   * Stores a file's bytes as what the role makes of them: lines, or one value. That is no change,
   * so they are all credited as the original was.
   */
  public void adopt(FileRole role, StackValue file) {
    String path = file.key().file();
    values.keySet().removeIf(key -> key.file().equals(path));
    layouts.remove(path);
    Optional<EnvText> text =
        role == FileRole.SECRET ? Optional.empty() : role.parse(file.content());
    if (text.isEmpty()) {
      values.put(file.key(), file);
      return;
    }
    layOut(path, role, file.content());
    text.get()
        .values()
        .forEach((name, template) -> {
          ValueKey key = new ValueKey(path, name);
          values.put(key, file.withKey(key).withContent(StackValue.content(template)));
        });
  }

  /** Gives a key new content, or none. What an administrator has kept for secrets stays so. */
  public void set(ValueKey key, Optional<Payload> content, boolean byKey) {
    List<String> secrets =
        byKey
            ? List.of()
            : get(key)
                .or(() -> key.isShell() ? variable(key.name()) : Optional.empty())
                .map(StackValue::secrets)
                .orElse(List.of());
    put(key, content.map(bytes -> new StackValue(key, bytes, "", Instant.EPOCH, byKey, secrets)));
  }

  /** The same for a value that has its author already. It ends a pending one. */
  public void put(ValueKey key, Optional<StackValue> value) {
    former.putIfAbsent(key, get(key));
    pending.remove(key);
    value.ifPresentOrElse(one -> values.put(key, one.withKey(key)), () -> values.remove(key));
    value.ifPresent(one -> replaced.remove(digest(key, Optional.of(one.content()))));
  }

  /** Changes what is known about a value, but not its content. */
  public void amend(StackValue value) {
    values.put(value.key(), value);
  }

  /** What each changed key had before. */
  public List<RevisedValue> changes() {
    return former.entrySet().stream()
        .filter(old -> !digestOf(old.getValue()).equals(digestOf(get(old.getKey()))))
        .map(old -> new RevisedValue(old.getKey(), old.getValue(), 0))
        .toList();
  }

  public Map<ValueKey, RevisedValue> pending() {
    return pending;
  }

  /** Empty unless a value, or its removal, is pending. */
  public Optional<String> pendingDigest(ValueKey key) {
    return Optional.ofNullable(pending.get(key)).map(one -> digestOf(one.value()));
  }

  public Map<String, Map<String, String>> committed() {
    return committed;
  }

  /** Remembers that the value was replaced on purpose. */
  public void retire(StackValue value) {
    replaced.addLast(digestOf(Optional.of(value)));
    if (replaced.size() > MAX_REPLACED) {
      replaced.removeFirst();
    }
  }

  /** The same for those of these values that the sheet no longer has. */
  public void retireMissing(List<StackValue> older) {
    older.stream()
        .filter(old -> !digestOf(get(old.key())).equals(digestOf(Optional.of(old))))
        .forEach(this::retire);
  }

  public boolean wasReplaced(String digest) {
    return replaced.contains(digest);
  }

  /** A variable has the same digest in a shell and in each file. */
  public String digest(ValueKey key, Optional<Payload> content) {
    if (content.isEmpty()) {
      return ABSENT;
    }
    MessageDigest digest = Sha256.newDigest();
    digest.update((base.stack() + "\0" + key.shortName() + "\0").getBytes(UTF_8));
    return HexFormat.of()
        .formatHex(digest.digest(content.get().bytes()))
        .substring(0, DIGEST_DIGITS);
  }

  public String digestOf(Optional<StackValue> value) {
    return value.map(one -> digest(one.key(), Optional.of(one.content()))).orElse(ABSENT);
  }

  /** The layouts follow the lines, so that none holds a replaced value. */
  public StackValues toValues() {
    Map<String, EnvLayout> rendered = new TreeMap<>(layouts);
    rendered.replaceAll((path, layout) -> new EnvLayout(layout.role(), render(path, layout)));
    return base.withValues(all())
        .withEnvironment(environment)
        .withLayouts(rendered)
        .withPending(List.copyOf(pending.values()))
        .withReplaced(List.copyOf(replaced))
        .withCommitted(committed);
  }

  /**
   * Returns the values as they are stored.
   *
   * @param revision the one that brings the changes; 0 if they change nothing that runs
   * @param lastGood the newest revision before it that has worked; no rollback undoes that one's
   */
  public static StackValues stamped(
      StackValues next,
      List<RevisedValue> changes,
      String by,
      Instant at,
      long revision,
      long lastGood) {
    List<RevisedValue> undo = new ArrayList<>(next.undo());
    if (revision == 0) {
      Set<ValueKey> changed = changes.stream().map(RevisedValue::key).collect(Collectors.toSet());
      undo.removeIf(old -> changed.contains(old.key()));
    } else {
      // A removed stack counts from 1 again. In a row of failures only a key's first entry counts.
      Set<ValueKey> seen = new HashSet<>();
      undo.removeIf(
          old -> old.revision() <= lastGood || old.revision() >= revision || !seen.add(old.key()));
      // Going back from a failure leaves nothing to undo, and no room for two more copies.
      ValueSheet now = new ValueSheet(next);
      Set<ValueKey> restored =
          undo.stream()
              .filter(old ->
                  now.pending.containsKey(old.key())
                      && now.digestOf(old.value()).equals(now.digestOf(now.get(old.key()))))
              .map(RevisedValue::key)
              .collect(Collectors.toSet());
      changes.forEach(old -> undo.add(new RevisedValue(old.key(), old.value(), revision)));
      undo.removeIf(old -> restored.contains(old.key()));
    }
    return next.withUndo(undo)
        .withValues(
            next.values().stream()
                .map(
                    value -> value.at().equals(Instant.EPOCH) ? value.withBy(by).withAt(at) : value)
                .toList());
  }
}
