package dev.waggle.manager.core.membership.cluster;

/** Which join tokens get a new secret part, and whether there is to be a new unlock key. */
public record TokenRotation(boolean worker, boolean manager, boolean unlockKey) {
  public static final TokenRotation NONE = new TokenRotation(false, false, false);
}
