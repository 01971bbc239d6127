package dev.waggle.manager.core.reading.lists;

import dev.waggle.manager.core.state.decision.RejectedException;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * Matches a client's regular expression against a name. Go's matcher takes linear time; Java's can
 * backtrack for years, so this wrapper limits the number of characters read.
 */
final class BoundedMatch implements CharSequence {
  private static final int MAX_READS = 100_000;

  private final String text;
  private int reads;

  private BoundedMatch(String text) {
    this.text = text;
  }

  /**
   * A malformed expression matches nothing, as in Docker.
   *
   * @throws RejectedException if the expression takes too many steps
   */
  static boolean finds(String regex, String text) {
    try {
      return Pattern.compile(regex).matcher(new BoundedMatch(text)).find();
    } catch (PatternSyntaxException _) {
      return false;
    }
  }

  @Override
  public char charAt(int index) {
    if (++reads > MAX_READS) {
      throw RejectedException.badParameter(
          "invalid filter: the regular expression takes too many steps, use a simpler one");
    }
    return text.charAt(index);
  }

  @Override
  public int length() {
    return text.length();
  }

  @Override
  public CharSequence subSequence(int start, int end) {
    return text.substring(start, end);
  }

  @Override
  public String toString() {
    return text;
  }
}
