package dev.waggle.model.template;

/**
 * Bounds what the templates of one spec or payload do: with loops they could hold up the leader.
 */
final class Work {
  private static final long MOST_CHARACTERS = 16 << 20;
  private static final int CHARACTERS_PER_STEP = 32;

  private long spent;

  /**
   * Counts a step that goes through so many characters.
   *
   * @throws TemplateException beyond the limit
   */
  void step(long characters) {
    spent += CHARACTERS_PER_STEP + characters;
    if (spent > MOST_CHARACTERS) {
      throw TemplateException.invalid(" it takes too much work: use fewer loops or shorter values");
    }
  }
}
