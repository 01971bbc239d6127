package dev.waggle.model.values;

import java.util.Optional;

/**
 * Compares one value of a checkout with the stack's, as git would. All texts are digests, and that
 * of an absent value is empty.
 *
 * @param stored the stack's value in the same file
 * @param effective the same, or the variable from a shell that hides it
 * @param base what the checkout has last sent or pulled; empty if it has no record of the file
 * @param committed the line when its tracked file was last deployed; empty if it never was
 * @param isClean whether git tracks the file, and it has no local change
 * @param hasSetShell whether the hiding variable came from this checkout
 * @param wasReplaced whether somebody has replaced this very value on purpose
 */
public record ThreeWay(
    String mine,
    String stored,
    String effective,
    Optional<String> pending,
    Optional<String> base,
    Optional<String> committed,
    boolean isClean,
    boolean hasSetShell,
    boolean wasReplaced) {
  public enum Outcome {
    SAME,
    /** Only the checkout has changed it. */
    TAKE,
    /** The checkout lacks it, or has an old copy. */
    KEEP,
    CONFLICT
  }

  public Outcome outcome() {
    boolean isUnchanged = is(base, mine);
    if (mine.equals(effective)) {
      return mine.equals(stored) || isUnchanged ? Outcome.SAME : Outcome.TAKE;
    }
    boolean isLacking = mine.equals(ValueSheet.ABSENT);
    if (isOwnEdit()
        || (isClean && is(committed, effective))
        || (!isUnchanged && isLacking && is(base, stored))
        || (!isLacking && is(pending, mine))) {
      return Outcome.TAKE;
    }
    if (isUnchanged || is(committed, mine) || mine.equals(stored)) {
      return Outcome.KEEP;
    }
    if (isLacking) {
      return base.isEmpty() ? Outcome.KEEP : Outcome.CONFLICT;
    }
    if (hasSentPending() || is(committed, effective)) {
      return Outcome.TAKE;
    }
    return wasReplaced || base.isPresent() || (isClean && committed.isPresent())
        ? Outcome.CONFLICT
        : Outcome.TAKE;
  }

  /** Whether the checkout has changed the value since its record, and nobody else has. */
  boolean isOwnEdit() {
    return !is(base, mine) && (is(base, effective) || (hasSetShell && is(base, stored)));
  }

  /** Whether the failed release came from this checkout, or from its commit. */
  public boolean hasSentPending() {
    return pending
        .filter(value -> !value.equals(ValueSheet.ABSENT))
        .filter(value -> is(base, value) || (isClean && is(committed, value)))
        .isPresent();
  }

  private static boolean is(Optional<String> known, String digest) {
    return known.equals(Optional.of(digest));
  }
}
