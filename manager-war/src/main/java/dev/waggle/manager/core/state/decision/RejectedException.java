package dev.waggle.manager.core.state.decision;

import dev.waggle.manager.core.state.Rejection;
import dev.waggle.model.stack.Note;
import java.util.List;

/** Carries a {@link Rejection} to the REST layer, which maps it to an HTTP response. */
public final class RejectedException extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private final transient Rejection rejection;
  private final transient List<Note> errors;

  public RejectedException(Rejection rejection) {
    this(rejection, List.of());
  }

  /** Refuses a stack's files because of one or more lines. */
  public RejectedException(List<Note> errors) {
    this(Rejection.badParameter(errors.getFirst().format()), errors);
  }

  private RejectedException(Rejection rejection, List<Note> errors) {
    super(rejection.message(), null, false, false);
    this.rejection = rejection;
    this.errors = errors;
  }

  public static RejectedException badParameter(String message) {
    return new RejectedException(Rejection.badParameter(message));
  }

  public static RejectedException conflict(String message) {
    return new RejectedException(Rejection.conflict(message));
  }

  public static RejectedException unavailable(String message) {
    return new RejectedException(Rejection.unavailable(message));
  }

  public static RejectedException system(String message) {
    return new RejectedException(Rejection.system(message));
  }

  public List<Note> errors() {
    return errors;
  }

  public Rejection rejection() {
    return rejection;
  }
}
