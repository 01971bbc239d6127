package dev.waggle.model.policy;

/** A label's value cannot be used. The message says why, in the user's terms. */
final class BadValue extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  BadValue(String reason) {
    super(reason);
  }

  static void unless(boolean holds, String reason) {
    if (!holds) {
      throw new BadValue(reason);
    }
  }
}
