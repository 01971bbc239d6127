package dev.waggle.manager.core.commands.stackvalues;

import dev.waggle.model.values.ValueSheet;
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
record ThreeWay(
    String mine,
    String stored,
    String effective,
    Optional<String> pending,
    Optional<String> base,
    Optional<String> committed,
    boolean isClean,
    boolean hasSetShell,
    boolean wasReplaced) {
  enum Outcome {
    SAME,
    /** Only the checkout has changed it. */
    TAKE,
    /** The checkout lacks it, or has an old copy. */
    KEEP,
    CONFLICT
  }

  Outcome outcome() {
    boolean isUnchanged = is(base, mine);
    if (mine.equals(effective)) {
      return mine.equals(stored) || isUnchanged ? Outcome.SAME : Outcome.TAKE;
    }
    boolean isLacking = mine.equals(ValueSheet.ABSENT);
    if (is(base, effective)
        || (isClean && is(committed, effective))
        || (!isUnchanged && is(base, stored) && (hasSetShell || isLacking))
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

  /** Whether the failed release came from this checkout, or from its commit. */
  boolean hasSentPending() {
    return pending
        .filter(value -> !value.equals(ValueSheet.ABSENT))
        .filter(value -> is(base, value) || (isClean && is(committed, value)))
        .isPresent();
  }

  private static boolean is(Optional<String> known, String digest) {
    return known.equals(Optional.of(digest));
  }
}
