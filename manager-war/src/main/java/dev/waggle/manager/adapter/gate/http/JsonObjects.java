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
  private ByteArrayOutputStream buffer = new ByteArrayOutputStream();
  private long listDepth;
  private long objectDepth;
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
      boolean wasInObject = objectDepth > 0;
      scan(bytes[i]);
      if (wasInObject != (objectDepth > 0)) {
        int end = wasInObject ? i + 1 : i;
        buffer.write(bytes, from, end - from);
        from = end;
        emit(parts, wasInObject && !tooLarge && buffer.size() <= MAX_BYTES);
        tooLarge = false;
      }
    }
    buffer.write(bytes, from, bytes.length - from);
    tooLarge |= buffer.size() > MAX_BYTES;
    if (objectDepth == 0 || tooLarge || last) {
      emit(parts, false);
    }
    return parts;
  }

  private void scan(byte next) {
    if (inString) {
      inString = escaped || next != '"';
      escaped = !escaped && next == '\\';
    } else if (next == '"') {
      inString = true;
    } else if (objectDepth > 0) {
      objectDepth += next == '{' ? 1 : next == '}' ? -1 : 0;
    } else if (next == '{' && (listDepth > 0 || !inLists)) {
      objectDepth = 1;
    } else {
      listDepth += next == '[' ? 1 : next == ']' ? -1 : 0;
    }
  }

  private void emit(List<Part> parts, boolean isObject) {
    if (buffer.size() > 0) {
      parts.add(new Part(buffer.toByteArray(), isObject));
      buffer = new ByteArrayOutputStream();
    }
  }
}
