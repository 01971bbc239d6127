package dev.waggle.model.template;

/** A template token, as Go's lexer defines it. {@code at} is its start offset. */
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
    /** A lexical error. It is the last token, and its text is the message. */
    FAULT,
    END
  }

  private static final int MAX_SHOWN = 10;

  /** Formats the token as Go's parser does in errors. */
  String sourceText() {
    if (kind == Kind.END) {
      return "EOF";
    }
    if (kind == Kind.KEYWORD || kind == Kind.DOT || kind == Kind.NIL) {
      return "<" + text + ">";
    }
    return text.length() > MAX_SHOWN
        ? Escapes.quoted(Utf8.firstRunes(text, MAX_SHOWN)) + "..."
        : Escapes.quoted(text);
  }
}
