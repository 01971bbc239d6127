package dev.waggle.compose.convert;

import dev.waggle.model.stack.Dialect;
import java.util.ArrayList;
import java.util.List;

/**
 * Splits a command string into words. Both dialects support quotes and backslashes. Only Docker has
 * comments. Only Compose supports {@code \n} and {@code \t}, keeps a command substitution in one
 * word, and stops at a shell operator.
 */
public final class CommandWords {
  private final List<String> words = new ArrayList<>();
  private final StringBuilder word = new StringBuilder();
  private final String line;
  private final boolean compose;
  private int pos;
  private boolean inWord;
  private boolean malformed;
  private boolean truncated;

  public CommandWords(String line, Dialect dialect) {
    this.line = line;
    compose = dialect == Dialect.COMPOSE;
    while (pos < line.length() && !truncated) {
      consume(line.charAt(pos++));
    }
    endWord();
  }

  public List<String> all() {
    return words;
  }

  public boolean isMalformed() {
    return malformed;
  }

  public boolean isTruncated() {
    return truncated;
  }

  private void consume(char c) {
    if (" \t\r\n".indexOf(c) >= 0) {
      endWord();
    } else if (!compose && c == '#' && !inWord) {
      int end = line.indexOf('\n', pos);
      pos = end < 0 ? line.length() : end;
    } else if (compose && ";&|<>".indexOf(c) >= 0) {
      truncated = true;
      inWord &= !(c == '>' && word.toString().matches("\\d+"));
    } else if (c == '"' || c == '\'') {
      readUntil(c);
    } else if (compose && (c == '`' || line.startsWith("$(", pos - 1))) {
      char end = c == '`' ? c : ')';
      word.append(c);
      readUntil(end);
      word.append(end);
    } else {
      malformed |= compose && (c == '(' || c == ')');
      append(c, true);
    }
  }

  private void readUntil(char end) {
    while (pos < line.length() && line.charAt(pos) != end) {
      append(line.charAt(pos++), end == '"');
    }
    malformed |= pos++ >= line.length();
    inWord = true;
  }

  private void append(char c, boolean escapes) {
    boolean escaped = escapes && c == '\\';
    malformed |= escaped && pos == line.length();
    char next = escaped && pos < line.length() ? line.charAt(pos++) : c;
    int control = escaped && compose ? "nt".indexOf(next) : -1;
    word.append(control < 0 ? next : "\n\t".charAt(control));
    inWord = true;
  }

  private void endWord() {
    if (inWord) {
      words.add(word.toString());
    }
    word.setLength(0);
    inWord = false;
  }
}
