package dev.waggle.model.meta;

/** Quotes a text as one shell word. The methods differ only in what they leave bare. */
public final class ShellWord {
  private ShellWord() {}

  /** Leaves a path or an address bare. */
  public static String quoted(String text) {
    return quoted(text, "./:@+-");
  }

  /** Also leaves a list or a {@code key=value} bare. */
  public static String argument(Object value) {
    return quoted(value.toString(), "./:@%+=,-");
  }

  /** Leaves the text bare if it has only word characters and those of a regex character class. */
  public static String quoted(String text, String bare) {
    return text.matches("[\\w" + bare + "]+") ? text : alwaysQuoted(text);
  }

  public static String alwaysQuoted(String text) {
    return "'" + text.replace("'", "'\\''") + "'";
  }
}
