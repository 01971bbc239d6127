package dev.waggle.agent.app.exec;

import dev.waggle.protocol.exec.ExecFrame;

/** The agent refuses a manager's request instead of passing it to the engine. */
final class RefusedCall extends Exception {
  private static final long serialVersionUID = 1L;

  private final int status;

  /**
   * @param reason the rest of a sentence that starts with this node's name
   */
  RefusedCall(int status, String reason) {
    super(reason, null, false, false);
    this.status = status;
  }

  ExecFrame.Refusal refusal() {
    return new ExecFrame.Refusal(status, String.valueOf(getMessage()));
  }
}
