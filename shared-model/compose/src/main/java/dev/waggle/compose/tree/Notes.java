package dev.waggle.compose.tree;

import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.Note.Level;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/** Collects one load's distinct notes. A note must not quote a value: it may be a password. */
public final class Notes {
  /** The limit on notes per level, so that warnings never hide an error. */
  public static final int MAX_PER_LEVEL = 200;

  private static final int MAX_LENGTH = 600;
  private static final Pattern NAME = Pattern.compile("[^=:@\\s]{0,100}");
  private static final Pattern CONTROL = Pattern.compile("\\p{Cc}");

  private final Map<Level, Set<Note>> byLevel = new EnumMap<>(Level.class);

  /** Truncates a key for display: after a typo like {@code PASSWORD=x: y} it holds a value. */
  public static String name(String key) {
    var start = NAME.matcher(key);
    return start.lookingAt() && start.end() < key.length() ? start.group() + "..." : key;
  }

  public void error(Node at, String text) {
    add(Level.ERROR, at, text);
  }

  public void warning(Node at, String text) {
    add(Level.WARNING, at, text);
  }

  public void info(Node at, String text) {
    add(Level.INFO, at, text);
  }

  /** A warning that {@code --strict} lets pass. */
  public void advice(Node at, String text) {
    add(Level.WARNING, at, text, Note::asAdvice);
  }

  public void add(Level level, Node at, String text) {
    add(level, at, text, UnaryOperator.identity());
  }

  private void add(Level level, Node at, String text, UnaryOperator<Note> mark) {
    Set<Note> notes = byLevel.computeIfAbsent(level, _ -> new LinkedHashSet<>());
    if (notes.size() < MAX_PER_LEVEL) {
      notes.add(
          mark.apply(new Note(level, clean(at.file()), at.line(), clean(at.key()), clean(text))));
    } else if (notes.size() == MAX_PER_LEVEL) {
      notes.add(
          new Note(level, "", 0, "", "only " + MAX_PER_LEVEL + " notes of this level are shown"));
    }
  }

  /** Whether a further note would be dropped. */
  public boolean isFull(Level level) {
    return byLevel.getOrDefault(level, Set.of()).size() > MAX_PER_LEVEL;
  }

  /** Errors first; then by file and line. */
  public List<Note> all() {
    List<Note> all = new ArrayList<>();
    byLevel.values().forEach(all::addAll);
    all.sort(Comparator.comparing(Note::level).thenComparing(Note::file).thenComparing(Note::line));
    return List.copyOf(all);
  }

  /** Truncates the text and replaces control characters, because notes are shown in terminals. */
  private static String clean(String text) {
    String cut = text.length() > MAX_LENGTH ? text.substring(0, MAX_LENGTH) + "..." : text;
    return CONTROL.matcher(cut).replaceAll("?");
  }
}
