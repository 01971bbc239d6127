package dev.waggle.cli.command;

/** For commands that the user pastes. */
public final class ShellWord {
  private ShellWord() {}

  /** Quotes the text as one shell word. */
  public static String quoted(String text) {
    return text.matches("[\\w./:@+-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
  }
}
