package dev.waggle.manager.core.commands.payload;

/**
 * The result of a replacement. Its text is what a repeated request is answered from.
 *
 * @param id of the object that has the name
 * @param changed false if it had these bytes before
 */
public record Replaced(String id, boolean changed) {
  private static final String SAME = " same";

  static Replaced parse(String text) {
    return new Replaced(text.replace(SAME, ""), !text.endsWith(SAME));
  }

  @Override
  public String toString() {
    return changed ? id : id + SAME;
  }
}
