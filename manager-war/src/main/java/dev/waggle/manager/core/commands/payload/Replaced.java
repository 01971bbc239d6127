package dev.waggle.manager.core.commands.payload;

/**
 * The result of replacing a secret or config. Its string form is stored to answer retries.
 *
 * @param id the id of the object that now has the name
 * @param changed false if the data was already the same, also in all services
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
