package dev.waggle.model.template;

/** A word of a template, as Go's lexer cuts it; {@code at} is where it begins. */
record Token(Kind kind, String text, int at) {
  enum Kind {
    TEXT,
    OPEN,
    CLOSE,
    SPACE,
    FIELD,
    DOT,
    NAME,
    KEYWORD,
    BOOL,
    NIL,
    CHARACTER,
    NUMBER,
    STRING,
    VARIABLE,
    PIPE,
    LEFT_PAREN,
    RIGHT_PAREN,
    OTHER,
    /** What comes cannot be cut into words. It is the last one, and its text says why. */
    FAULT,
    END
  }

  private static final int SHOWN = 10;

  /** As Go's parser shows an unexpected one. */
  String shown() {
    if (kind == Kind.END) {
      return "EOF";
    }
    if (kind == Kind.KEYWORD || kind == Kind.DOT || kind == Kind.NIL) {
      return "<" + text + ">";
    }
    return text.length() > SHOWN
        ? Escapes.quoted(Utf8.firstRunes(text, SHOWN)) + "..."
        : Escapes.quoted(text);
  }
}
