package dev.waggle.manager.adapter.gate.http;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * A splitter that finds the objects in JSON text while it streams. It holds one object at a time,
 * and checks no syntax: the concatenated parts equal the input.
 */
public final class JsonObjects {
  /** A larger object is passed on in parts, like the text between objects. */
  public static final int MAX_BYTES = 1 << 20;

  /** Some bytes of the text, which may be a whole object. */
  public record Part(byte[] bytes, boolean isObject) {}

  private final boolean inLists;
  private ByteArrayOutputStream held = new ByteArrayOutputStream();
  private long openLists;
  private long openInObject;
  private boolean tooLarge;
  private boolean inString;
  private boolean escaped;

  /**
   * @param inLists whether to skip enclosing objects and find those that are array elements
   */
  public JsonObjects(boolean inLists) {
    this.inLists = inLists;
  }

  /**
   * The parts that these bytes complete.
   *
   * @param last whether the text ends with them
   */
  public List<Part> split(byte[] bytes, boolean last) {
    List<Part> parts = new ArrayList<>();
    int from = 0;
    for (int i = 0; i < bytes.length; i++) {
      boolean wasInObject = openInObject > 0;
      scan(bytes[i]);
      if (wasInObject != (openInObject > 0)) {
        int end = wasInObject ? i + 1 : i;
        held.write(bytes, from, end - from);
        from = end;
        release(parts, wasInObject && !tooLarge && held.size() <= MAX_BYTES);
        tooLarge = false;
      }
    }
    held.write(bytes, from, bytes.length - from);
    tooLarge |= held.size() > MAX_BYTES;
    if (openInObject == 0 || tooLarge || last) {
      release(parts, false);
    }
    return parts;
  }

  private void scan(byte next) {
    if (inString) {
      inString = escaped || next != '"';
      escaped = !escaped && next == '\\';
    } else if (next == '"') {
      inString = true;
    } else if (openInObject > 0) {
      openInObject += next == '{' ? 1 : next == '}' ? -1 : 0;
    } else if (next == '{' && (openLists > 0 || !inLists)) {
      openInObject = 1;
    } else {
      openLists += next == '[' ? 1 : next == ']' ? -1 : 0;
    }
  }

  private void release(List<Part> parts, boolean isObject) {
    if (held.size() > 0) {
      parts.add(new Part(held.toByteArray(), isObject));
      held = new ByteArrayOutputStream();
    }
  }
}
