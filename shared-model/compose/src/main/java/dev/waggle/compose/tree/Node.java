package dev.waggle.compose.tree;

import dev.waggle.model.stack.Note;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A YAML value and where it was written. No accessor throws: a node of another kind has no text,
 * keys or items.
 *
 * <p>A node has one parent; an alias is a copy. A tree is confined to one thread.
 */
public final class Node {
  /** The type as Go's YAML library sees it. A value that had a variable is {@code TEXT}. */
  public enum Kind {
    MAP,
    LIST,
    NULL,
    TEXT,
    BOOLEAN,
    INTEGER,
    FLOAT,
    TIME
  }

  public static final String RESET = "!reset";
  public static final String OVERRIDE = "!override";

  private final Kind kind;
  private final String file;
  private final Map<String, Node> entries;
  private final List<Node> items;
  private int line;
  private String raw;
  private String text;
  private String tag = "";
  private String name = "";
  private @Nullable String template;
  private @Nullable Node parent;

  Node(Kind kind, String raw, String text, String file, int line) {
    this.kind = kind;
    this.raw = raw;
    this.text = text;
    this.file = file;
    this.line = line;
    entries = kind == Kind.MAP ? new LinkedHashMap<>(4) : Map.of();
    items = kind == Kind.LIST ? new ArrayList<>() : List.of();
  }

  /** Creates an empty mapping. It also serves as the position of notes on non-YAML input. */
  public static Node at(String file, int line) {
    return new Node(Kind.MAP, "", "", file, line);
  }

  public Kind kind() {
    return kind;
  }

  public boolean isMap() {
    return kind == Kind.MAP;
  }

  public boolean isList() {
    return kind == Kind.LIST;
  }

  public boolean isNull() {
    return kind == Kind.NULL;
  }

  public boolean isScalar() {
    return !isMap() && !isList() && !isNull();
  }

  /** The value as Go prints it: {@code 0440} is {@code 288}, {@code True} is {@code true}. */
  public String text() {
    return text;
  }

  /** The value as written, without quotes and with variables replaced. */
  public String raw() {
    return raw;
  }

  /** The YAML tag, such as {@code !reset}; usually empty. */
  public String tag() {
    return tag;
  }

  public String file() {
    return file;
  }

  /** The line number. A value in a mapping has the line of its key. */
  public int line() {
    return line;
  }

  /** The node's key in a mapping, or its index in a list. */
  public String name() {
    return name;
  }

  /** The path, such as {@code services.web.ports[0].target}. */
  public String key() {
    if (parent == null) {
      return "";
    }
    String parentKey = parent.key();
    if (parent.isList()) {
      return parentKey + "[" + name + "]";
    }
    return (parentKey.isEmpty() ? "" : parentKey + ".") + Notes.name(name);
  }

  public Note note(Note.Level level, String message) {
    return new Note(level, file, line, key(), message);
  }

  public List<Node> items() {
    return List.copyOf(items);
  }

  /** The values of a mapping, nulls too, in the order of the file. */
  public List<Node> entries() {
    return List.copyOf(entries.values());
  }

  public List<Node> children() {
    return isMap() ? entries() : items();
  }

  /** Whether the key is there, even with a null. */
  public boolean has(String key) {
    return entries.containsKey(key);
  }

  /** The value unless it is absent or null. */
  public Optional<Node> get(String key) {
    return Optional.ofNullable(entries.get(key)).filter(value -> !value.isNull());
  }

  /** A new empty mapping, list or null with this node's position. */
  public Node empty(Kind newKind) {
    return copyPosition(new Node(newKind, "", "", file, line));
  }

  /** A new text node with this node's position. */
  public Node withText(String newText) {
    return copyPosition(new Node(Kind.TEXT, newText, newText, file, line));
  }

  /** Changes a text in place. */
  public void rewrite(String newText) {
    raw = newText;
    text = newText;
  }

  /** Sets the interpolated text, and keeps the original as the {@link #template}. */
  public void interpolate(String newText) {
    template = text;
    rewrite(newText);
  }

  /** The text as written, if it had a variable. Notes show this: a value can be a password. */
  public Optional<String> template() {
    return Optional.ofNullable(template);
  }

  void inheritOrigin(Node original) {
    template = original.template;
  }

  /** Moves the value into this mapping. */
  public void put(String key, Node value) {
    value.parent = this;
    value.name = key;
    entries.put(key, value);
  }

  /** Moves the item to the end of this list. */
  public void add(Node item) {
    item.parent = this;
    item.name = Integer.toString(items.size());
    items.add(item);
  }

  /** Removes the key, and returns its value unless that is absent or null. */
  public Optional<Node> remove(String key) {
    Optional<Node> value = get(key);
    if (isMap()) {
      entries.remove(key);
    }
    return value;
  }

  public void detach() {
    if (parent != null) {
      parent.remove(name);
    }
  }

  public Node setTag(String newTag) {
    tag = newTag;
    return this;
  }

  void setLine(int newLine) {
    line = newLine;
  }

  private Node copyPosition(Node other) {
    other.parent = parent;
    other.name = name;
    other.inheritOrigin(this);
    return other;
  }
}
