package dev.waggle.compose.convert;

import dev.waggle.model.stack.Dialect;
import java.util.ArrayList;
import java.util.List;

/**
 * Splits a command string into words. Both dialects support quotes and backslashes. Only Docker has
 * comments. Only Compose supports {@code \n} and {@code \t}, keeps a command substitution in one
 * word, and stops at a shell operator.
 */
final class CommandWords {
  private final List<String> words = new ArrayList<>();
  private final StringBuilder word = new StringBuilder();
  private final String line;
  private final boolean compose;
  private int at;
  private boolean begun;
  private boolean broken;
  private boolean cut;

  CommandWords(String line, Dialect dialect) {
    this.line = line;
    compose = dialect == Dialect.COMPOSE;
    while (at < line.length() && !cut) {
      take(line.charAt(at++));
    }
    endWord();
  }

  List<String> all() {
    return words;
  }

  boolean isBroken() {
    return broken;
  }

  boolean isCut() {
    return cut;
  }

  private void take(char c) {
    if (" \t\r\n".indexOf(c) >= 0) {
      endWord();
    } else if (!compose && c == '#' && !begun) {
      int end = line.indexOf('\n', at);
      at = end < 0 ? line.length() : end;
    } else if (compose && ";&|<>".indexOf(c) >= 0) {
      cut = true;
      begun &= !(c == '>' && word.toString().matches("\\d+"));
    } else if (c == '"' || c == '\'') {
      until(c);
    } else if (compose && (c == '`' || line.startsWith("$(", at - 1))) {
      char end = c == '`' ? c : ')';
      word.append(c);
      until(end);
      word.append(end);
    } else {
      broken |= compose && (c == '(' || c == ')');
      append(c, true);
    }
  }

  private void until(char end) {
    while (at < line.length() && line.charAt(at) != end) {
      append(line.charAt(at++), end == '"');
    }
    broken |= at++ >= line.length();
    begun = true;
  }

  private void append(char c, boolean escapes) {
    boolean escaped = escapes && c == '\\';
    broken |= escaped && at == line.length();
    char next = escaped && at < line.length() ? line.charAt(at++) : c;
    int control = escaped && compose ? "nt".indexOf(next) : -1;
    word.append(control < 0 ? next : "\n\t".charAt(control));
    begun = true;
  }

  private void endWord() {
    if (begun) {
      words.add(word.toString());
    }
    word.setLength(0);
    begun = false;
  }
}
