package dev.waggle.manager.core.state.decision;

/** How a proposal ended. */
public sealed interface Outcome {
  /** Committed and applied here. */
  record Committed(long index) implements Outcome {}

  /** Committed without effect: a prior version or the term did not fit. */
  record Void(long index, String why) implements Outcome {}

  /** The proposal was refused before it was appended, or replaced by another term's entry. */
  record NotDone(String why) implements Outcome {}

  /** The proposal may or may not be in the log, so it must not be retried blindly. */
  record Unknown(String why) implements Outcome {}
}
