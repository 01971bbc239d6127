package dev.waggle.agent.adapter.csi;

/** A call to a CSI plugin failed. The message is for the operator. */
final class CsiFailure extends RuntimeException {
  private static final long serialVersionUID = 1L;

  CsiFailure(String message) {
    super(message);
  }
}
