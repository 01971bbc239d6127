package dev.waggle.manager.core.state.decision;

import dev.waggle.manager.core.state.Rejection;

/** Carries a {@link Rejection} to the REST layer, which maps it to an HTTP response. */
public final class RejectedException extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private final transient Rejection rejection;

  public RejectedException(Rejection rejection) {
    super(rejection.message(), null, false, false);
    this.rejection = rejection;
  }

  public Rejection rejection() {
    return rejection;
  }
}
