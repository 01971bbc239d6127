package dev.waggle.model.meta;

/** A stored object with fields that API responses must not show. */
public interface AnswerForm<T> {
  /** Returns a copy without the fields that clients must not see. */
  T redacted();
}
