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
  private final Work work;
  private final List<Token> tokens = new ArrayList<>();
  private int at;
  private int parens;
  private boolean trimNext;

  private Lexer(String input, Work work) {
    this.input = input;
    this.work = work;
  }

  /** A lexical error becomes the last token, so that earlier parse errors are reported first. */
  static List<Token> tokenize(String input, Work work) {
    work.step(input.length());
    Lexer lexer = new Lexer(input, work);
    try {
      lexer.all();
    } catch (IllegalArgumentException e) {
      lexer.tokens.add(new Token(Kind.FAULT, String.valueOf(e.getMessage()), lexer.at));
    }
    return lexer.tokens;
  }

  private void all() {
    while (true) {
      int open = input.indexOf(OPEN, at);
      text(open < 0 ? input.length() : open, open >= 0 && trimsBefore(open));
      if (open < 0) {
        tokens.add(new Token(Kind.END, "", input.length()));
        return;
      }
      at = open + OPEN.length();
      if (trimsBefore(open)) {
        at += 2;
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
    while (trimNext && isSpace(at)) {
      at++;
    }
    int last = end;
    while (trimmed && last > at && isSpace(last - 1)) {
      last--;
    }
    if (last > at) {
      add(Kind.TEXT, last);
    }
    at = end;
  }

  private void action(int open) {
    if (input.startsWith("/*", at)) {
      comment();
      return;
    }
    tokens.add(new Token(Kind.OPEN, OPEN, open));
    parens = 0;
    while (!closes()) {
      inside();
    }
  }

  private void comment() {
    int end = input.indexOf("*/", at + 2);
    if (end < 0) {
      throw fault("unclosed comment");
    }
    trimNext = isSpace(end + 2) && input.startsWith("-", end + 3);
    end += trimNext ? 4 : 2;
    if (!input.startsWith(CLOSE, end)) {
      throw fault("comment ends before closing delimiter");
    }
    at = end + CLOSE.length();
  }

  private boolean closes() {
    boolean trims = isSpace(at) && input.startsWith("-" + CLOSE, at + 1);
    if (!trims && !input.startsWith(CLOSE, at)) {
      return false;
    }
    if (parens > 0) {
      throw fault("unclosed left paren");
    }
    at += trims ? 2 : 0;
    add(Kind.CLOSE, at + CLOSE.length());
    trimNext = trims;
    return true;
  }

  private void inside() {
    if (at >= input.length()) {
      throw fault("unclosed action");
    }
    char c = input.charAt(at);
    if (isSpace(at)) {
      space();
    } else if (c == '"') {
      quoted(Kind.STRING, "quoted string");
    } else if (c == '`') {
      raw();
    } else if (c == '\'') {
      quoted(Kind.CHARACTER, "character constant");
    } else if (c == '$') {
      requireTerminated(wordEnd(at + 1));
      add(Kind.VARIABLE, wordEnd(at + 1));
    } else if (input.startsWith(":=", at)) {
      add(Kind.OTHER, at + 2);
    } else if (c == ':') {
      throw fault("expected :=");
    } else if (c == '.' && !isDigit(at + 1)) {
      field();
    } else if (c == '.' || c == '+' || c == '-' || isDigit(at)) {
      number();
    } else if (isWord(at)) {
      name();
    } else {
      sign(c);
    }
  }

  private void sign(char c) {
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
      throw fault("unrecognized character in action: " + shown(at));
    }
    add(kind, at + 1);
  }

  private void space() {
    int end = at;
    while (isSpace(end) && !(input.startsWith("-" + CLOSE, end + 1) && end > at)) {
      end++;
    }
    add(Kind.SPACE, end);
  }

  private void quoted(Kind kind, String what) {
    int end = at + 1;
    while (true) {
      if (end >= input.length() || input.charAt(end) == '\n') {
        throw fault("unterminated " + what);
      }
      if (input.charAt(end) == input.charAt(at)) {
        break;
      }
      end += input.charAt(end) == '\\' && !input.startsWith("\n", end + 1) ? 2 : 1;
    }
    add(kind, end + 1);
  }

  private void raw() {
    int end = input.indexOf('`', at + 1);
    if (end < 0) {
      throw fault("unterminated raw quoted string");
    }
    add(Kind.STRING, end + 1);
  }

  private void field() {
    int end = wordEnd(at + 1);
    requireTerminated(end);
    add(end == at + 1 ? Kind.DOT : Kind.FIELD, end);
  }

  private void name() {
    int end = wordEnd(at);
    requireTerminated(end);
    String word = input.substring(at, end);
    Kind kind =
        switch (word) {
          case "true", "false" -> Kind.BOOL;
          case "nil" -> Kind.NIL;
          default -> KEYWORDS.contains(word) ? Kind.KEYWORD : Kind.NAME;
        };
    add(kind, end);
  }

  private void number() {
    int end = numberEnd(at);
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
    return fault("bad number syntax: " + Escapes.quoted(input.substring(at, end)));
  }

  private void requireTerminated(int end) {
    boolean fine =
        end >= input.length()
            || isSpace(end)
            || ".,|:)(".indexOf(input.charAt(end)) >= 0
            || input.startsWith(CLOSE, end);
    if (!fine) {
      throw fault("bad character " + shown(end));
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
    tokens.add(new Token(kind, input.substring(at, end), at));
    at = end;
  }

  private String shown(int index) {
    int rune = Utf8.runeAt(input, index);
    return Escapes.codePoint(rune == Utf8.INVALID ? 0xfffd : rune, 4, true);
  }

  private static IllegalArgumentException fault(String what) {
    return new IllegalArgumentException(what);
  }
}
