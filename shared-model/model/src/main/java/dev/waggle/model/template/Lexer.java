package dev.waggle.model.template;

import dev.waggle.model.template.Token.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits a template into tokens, with the rules and error messages of Go's lexer. */
final class Lexer {
  private static final Set<String> KEYWORDS =
      Set.of(
          "block", "break", "continue", "define", "else", "end", "if", "range", "template", "with");

  private static final String OPEN = "{{";
  private static final String CLOSE = "}}";

  private static final Pattern NUMBER =
      Pattern.compile(
          "[+-]?(?i:0x[\\da-f_]*(\\.[\\da-f_]*)?(p[+-]?[\\d_]*)?"
              + "|0o[0-7_]*(\\.[0-7_]*)?|0b[01_]*(\\.[01_]*)?"
              + "|[\\d_]*(\\.[\\d_]*)?(e[+-]?[\\d_]*)?)i?");

  private final String input;
  private final WorkBudget work;
  private final List<Token> tokens = new ArrayList<>();
  private int pos;
  private int parens;
  private boolean trimNext;

  private Lexer(String input, WorkBudget work) {
    this.input = input;
    this.work = work;
  }

  /** A lexical error becomes the last token, so that earlier parse errors are reported first. */
  static List<Token> tokenize(String input, WorkBudget work) {
    work.step(input.length());
    Lexer lexer = new Lexer(input, work);
    try {
      lexer.lexAll();
    } catch (IllegalArgumentException e) {
      lexer.tokens.add(new Token(Kind.FAULT, String.valueOf(e.getMessage()), lexer.pos));
    }
    return lexer.tokens;
  }

  private void lexAll() {
    while (true) {
      int open = input.indexOf(OPEN, pos);
      text(open < 0 ? input.length() : open, open >= 0 && trimsBefore(open));
      if (open < 0) {
        tokens.add(new Token(Kind.END, "", input.length()));
        return;
      }
      pos = open + OPEN.length();
      if (trimsBefore(open)) {
        pos += 2;
      }
      action(open);
    }
  }

  private boolean trimsBefore(int open) {
    int mark = open + OPEN.length();
    return input.startsWith("-", mark) && isSpace(mark + 1);
  }

  private void text(int end, boolean trimmed) {
    work.step(0);
    while (trimNext && isSpace(pos)) {
      pos++;
    }
    int last = end;
    while (trimmed && last > pos && isSpace(last - 1)) {
      last--;
    }
    if (last > pos) {
      add(Kind.TEXT, last);
    }
    pos = end;
  }

  private void action(int open) {
    if (input.startsWith("/*", pos)) {
      comment();
      return;
    }
    tokens.add(new Token(Kind.OPEN, OPEN, open));
    parens = 0;
    while (!acceptClose()) {
      lexInsideAction();
    }
  }

  private void comment() {
    int end = input.indexOf("*/", pos + 2);
    if (end < 0) {
      throw fault("unclosed comment");
    }
    trimNext = isSpace(end + 2) && input.startsWith("-", end + 3);
    end += trimNext ? 4 : 2;
    if (!input.startsWith(CLOSE, end)) {
      throw fault("comment ends before closing delimiter");
    }
    pos = end + CLOSE.length();
  }

  private boolean acceptClose() {
    boolean trims = isSpace(pos) && input.startsWith("-" + CLOSE, pos + 1);
    if (!trims && !input.startsWith(CLOSE, pos)) {
      return false;
    }
    if (parens > 0) {
      throw fault("unclosed left paren");
    }
    pos += trims ? 2 : 0;
    add(Kind.CLOSE, pos + CLOSE.length());
    trimNext = trims;
    return true;
  }

  private void lexInsideAction() {
    if (pos >= input.length()) {
      throw fault("unclosed action");
    }
    char c = input.charAt(pos);
    if (isSpace(pos)) {
      space();
    } else if (c == '"') {
      quoted(Kind.STRING, "quoted string");
    } else if (c == '`') {
      raw();
    } else if (c == '\'') {
      quoted(Kind.CHARACTER, "character constant");
    } else if (c == '$') {
      requireTerminated(wordEnd(pos + 1));
      add(Kind.VARIABLE, wordEnd(pos + 1));
    } else if (input.startsWith(":=", pos)) {
      add(Kind.OTHER, pos + 2);
    } else if (c == ':') {
      throw fault("expected :=");
    } else if (c == '.' && !isDigit(pos + 1)) {
      field();
    } else if (c == '.' || c == '+' || c == '-' || isDigit(pos)) {
      number();
    } else if (isWord(pos)) {
      name();
    } else {
      punctuation(c);
    }
  }

  private void punctuation(char c) {
    Kind kind =
        switch (c) {
          case '|' -> Kind.PIPE;
          case '(' -> Kind.LEFT_PAREN;
          case ')' -> Kind.RIGHT_PAREN;
          default -> Kind.OTHER;
        };
    parens += c == '(' ? 1 : c == ')' ? -1 : 0;
    if (parens < 0) {
      throw fault("unexpected right paren");
    }
    if (kind == Kind.OTHER && (c > '~' || c < ' ')) {
      throw fault("unrecognized character in action: " + describe(pos));
    }
    add(kind, pos + 1);
  }

  private void space() {
    int end = pos;
    while (isSpace(end) && !(input.startsWith("-" + CLOSE, end + 1) && end > pos)) {
      end++;
    }
    add(Kind.SPACE, end);
  }

  private void quoted(Kind kind, String what) {
    int end = pos + 1;
    while (true) {
      if (end >= input.length() || input.charAt(end) == '\n') {
        throw fault("unterminated " + what);
      }
      if (input.charAt(end) == input.charAt(pos)) {
        break;
      }
      end += input.charAt(end) == '\\' && !input.startsWith("\n", end + 1) ? 2 : 1;
    }
    add(kind, end + 1);
  }

  private void raw() {
    int end = input.indexOf('`', pos + 1);
    if (end < 0) {
      throw fault("unterminated raw quoted string");
    }
    add(Kind.STRING, end + 1);
  }

  private void field() {
    int end = wordEnd(pos + 1);
    requireTerminated(end);
    add(end == pos + 1 ? Kind.DOT : Kind.FIELD, end);
  }

  private void name() {
    int end = wordEnd(pos);
    requireTerminated(end);
    String word = input.substring(pos, end);
    Kind kind =
        switch (word) {
          case "true", "false" -> Kind.BOOL;
          case "nil" -> Kind.NIL;
          default -> KEYWORDS.contains(word) ? Kind.KEYWORD : Kind.NAME;
        };
    add(kind, end);
  }

  private void number() {
    int end = numberEnd(pos);
    if (input.startsWith("+", end) || input.startsWith("-", end)) {
      end = numberEnd(end);
      if (input.charAt(end - 1) != 'i') {
        throw badNumber(end);
      }
    }
    add(Kind.NUMBER, end);
  }

  private int numberEnd(int begin) {
    Matcher number = NUMBER.matcher(input).region(begin, input.length());
    int end = number.lookingAt() ? number.end() : begin;
    if (isWord(end)) {
      throw badNumber(Utf8.after(input, end));
    }
    return end;
  }

  private IllegalArgumentException badNumber(int end) {
    return fault("bad number syntax: " + Escapes.quoted(input.substring(pos, end)));
  }

  private void requireTerminated(int end) {
    boolean terminated =
        end >= input.length()
            || isSpace(end)
            || ".,|:)(".indexOf(input.charAt(end)) >= 0
            || input.startsWith(CLOSE, end);
    if (!terminated) {
      throw fault("bad character " + describe(end));
    }
  }

  private int wordEnd(int begin) {
    int end = begin;
    while (isWord(end)) {
      end = Utf8.after(input, end);
    }
    return end;
  }

  private boolean isWord(int index) {
    return index < input.length()
        && (input.charAt(index) == '_' || Character.isLetterOrDigit(Utf8.runeAt(input, index)));
  }

  private boolean isDigit(int index) {
    return index < input.length() && input.charAt(index) >= '0' && input.charAt(index) <= '9';
  }

  private boolean isSpace(int index) {
    return index < input.length() && " \t\r\n".indexOf(input.charAt(index)) >= 0;
  }

  private void add(Kind kind, int end) {
    work.step(0);
    tokens.add(new Token(kind, input.substring(pos, end), pos));
    pos = end;
  }

  private String describe(int index) {
    int rune = Utf8.runeAt(input, index);
    return Escapes.codePoint(rune == Utf8.INVALID ? 0xfffd : rune, 4, true);
  }

  private static IllegalArgumentException fault(String what) {
    return new IllegalArgumentException(what);
  }
}
