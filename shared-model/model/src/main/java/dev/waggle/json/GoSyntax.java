package dev.waggle.json;

import java.nio.charset.StandardCharsets;

/**
 * Reproduces Go's error message for invalid JSON: the offending character, and what was expected.
 * Runs only after Jackson has rejected the input.
 */
final class GoSyntax {
  private static final int MAX_DEPTH = EngineJson.MAX_NESTING;

  private final String text;
  private int pos;
  private int depth;

  private GoSyntax(String text) {
    this.text = text;
  }

  /** Returns Go's error message, or {@code fallback} if the syntax is valid. */
  static String diagnose(byte[] json, String fallback) {
    // Go reports the offending byte, not the character that starts with it.
    GoSyntax scan = new GoSyntax(new String(json, StandardCharsets.ISO_8859_1));
    try {
      scan.value();
      scan.skipSpace();
      return scan.pos < scan.text.length() ? "unexpected content after JSON" : fallback;
    } catch (SyntaxError e) {
      return e.message;
    }
  }

  private void value() throws SyntaxError {
    skipSpace();
    char c = peek();
    if (++depth > MAX_DEPTH && (c == '{' || c == '[')) {
      throw error("exceeded max depth");
    }
    if (c == '{') {
      object();
    } else if (c == '[') {
      array();
    } else if (c == '"') {
      string();
    } else if (c == '-' || isDigit(c)) {
      number();
    } else if (c == 't') {
      literal("true");
    } else if (c == 'f') {
      literal("false");
    } else if (c == 'n') {
      literal("null");
    } else {
      throw error("looking for beginning of value");
    }
    depth--;
  }

  private void object() throws SyntaxError {
    pos++;
    skipSpace();
    if (peek() == '}') {
      pos++;
      return;
    }
    while (true) {
      skipSpace();
      expect('"', "looking for beginning of object key string");
      pos--;
      string();
      skipSpace();
      expect(':', "after object key");
      value();
      skipSpace();
      if (peek() == '}') {
        pos++;
        return;
      }
      expect(',', "after object key:value pair");
    }
  }

  private void array() throws SyntaxError {
    pos++;
    skipSpace();
    if (peek() == ']') {
      pos++;
      return;
    }
    while (true) {
      value();
      skipSpace();
      if (peek() == ']') {
        pos++;
        return;
      }
      expect(',', "after array element");
    }
  }

  private void string() throws SyntaxError {
    pos++;
    while (peek() != '"') {
      if (peek() < ' ') {
        throw error("in string literal");
      }
      if (peek() == '\\') {
        pos++;
        escape();
      } else {
        pos++;
      }
    }
    pos++;
  }

  private void escape() throws SyntaxError {
    char c = peek();
    if ("\"\\/bfnrt".indexOf(c) >= 0) {
      pos++;
      return;
    }
    if (c != 'u') {
      throw error("in string escape code");
    }
    pos++;
    for (int i = 0; i < 4; i++, pos++) {
      if (Character.digit(peek(), 16) < 0) {
        throw error("in \\u hexadecimal character escape");
      }
    }
  }

  private void number() throws SyntaxError {
    if (peek() == '-') {
      pos++;
    }
    if (!isDigit(peek())) {
      throw error("in numeric literal");
    }
    if (peek() == '0') {
      pos++;
    } else {
      digits();
    }
    if (hasMore() && peek() == '.') {
      pos++;
      if (!isDigit(peek())) {
        throw error("after decimal point in numeric literal");
      }
      digits();
    }
    if (hasMore() && (peek() == 'e' || peek() == 'E')) {
      pos++;
      if (peek() == '+' || peek() == '-') {
        pos++;
      }
      if (!isDigit(peek())) {
        throw error("in exponent of numeric literal");
      }
      digits();
    }
  }

  private void digits() {
    while (hasMore() && isDigit(text.charAt(pos))) {
      pos++;
    }
  }

  private void literal(String word) throws SyntaxError {
    for (int i = 0; i < word.length(); i++, pos++) {
      if (peek() != word.charAt(i)) {
        throw error("in literal " + word + " (expecting " + quoted(word.charAt(i)) + ")");
      }
    }
  }

  private void expect(char c, String where) throws SyntaxError {
    if (peek() != c) {
      throw error(where);
    }
    pos++;
  }

  private void skipSpace() {
    while (hasMore() && " \t\r\n".indexOf(text.charAt(pos)) >= 0) {
      pos++;
    }
  }

  private boolean hasMore() {
    return pos < text.length();
  }

  private char peek() throws SyntaxError {
    if (!hasMore()) {
      throw new SyntaxError("unexpected EOF");
    }
    return text.charAt(pos);
  }

  private SyntaxError error(String where) {
    return new SyntaxError("invalid character " + quoted(text.charAt(pos)) + " " + where);
  }

  private static String quoted(char c) {
    if (c == '\'') {
      return "'\\''";
    }
    if (c < ' ') {
      return "'" + control(c) + "'";
    }
    return "'" + c + "'";
  }

  private static String control(char c) {
    int index = "\t\n\r".indexOf(c);
    return index < 0 ? String.format("\\x%02x", (int) c) : "\\" + "tnr".charAt(index);
  }

  private static boolean isDigit(char c) {
    return c >= '0' && c <= '9';
  }

  private static final class SyntaxError extends Exception {
    private final String message;

    private SyntaxError(String message) {
      super(message, null, false, false);
      this.message = message;
    }
  }
}
