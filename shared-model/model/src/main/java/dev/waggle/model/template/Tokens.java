package dev.waggle.model.template;

import dev.waggle.model.template.Token.Kind;
import java.util.List;
import java.util.function.Function;

/** A cursor over the tokens of a template. */
final class Tokens {
  private final String input;
  private final List<Token> tokens;
  private int next;

  /** The start offset of the current action; negative between actions. */
  private int actionStart = -1;

  Tokens(String input, WorkBudget work) {
    this.input = input;
    this.tokens = Lexer.tokenize(input, work);
  }

  Token peek() {
    return tokens.get(Math.min(next, tokens.size() - 1));
  }

  /** Skips spaces, and returns the next token without consuming it. */
  Token peekWord() {
    while (peek().kind() == Kind.SPACE) {
      next++;
    }
    return peek();
  }

  /** Returns the non-space token after the next one, which must not be the last. */
  Token peekSecondWord() {
    Token second = tokens.get(next + 1);
    return second.kind() == Kind.SPACE ? tokens.get(next + 2) : second;
  }

  Token take() {
    Token token = peekWord();
    next++;
    if (token.kind() == Kind.OPEN || token.kind() == Kind.CLOSE) {
      actionStart = token.kind() == Kind.OPEN ? token.at() : -1;
    }
    return token;
  }

  Token expect(Kind kind, String context) {
    if (peekWord().kind() != kind) {
      throw unexpected(context);
    }
    return take();
  }

  boolean accept(String keyword) {
    boolean matches = peekWord().kind() == Kind.KEYWORD && peek().text().equals(keyword);
    if (matches) {
      take();
    }
    return matches;
  }

  TemplateException unexpected(String context) {
    Token token = peek();
    int line = Position.line(input, token.at());
    if (token.kind() != Kind.FAULT) {
      return TemplateException.invalid(
          line + ": unexpected " + token.sourceText() + " in " + context);
    }
    String message = token.text();
    int startLine = actionStart < 0 ? line : Position.line(input, actionStart);
    if (startLine != line) {
      message +=
          (message.endsWith(" action") ? "" : " in action")
              + " started at "
              + Template.NAME
              + ":"
              + startLine;
    }
    return TemplateException.invalid(line + ": " + message);
  }

  /** Returns an error at the last consumed token. */
  TemplateException fault(String message) {
    return TemplateException.invalid(
        Position.line(input, tokens.get(next - 1).at()) + ": " + message);
  }

  /** Parses a literal that was just consumed. */
  <T> T literal(Token token, Function<String, T> reader) {
    try {
      return reader.apply(token.text());
    } catch (IllegalArgumentException e) {
      throw fault(String.valueOf(e.getMessage()));
    }
  }
}
