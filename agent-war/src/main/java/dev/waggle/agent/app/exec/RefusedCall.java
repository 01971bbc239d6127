package dev.waggle.agent.app.exec;

import dev.waggle.protocol.exec.ExecFrame;

/** What a manager wants does not reach the engine. */
final class RefusedCall extends Exception {
  private static final long serialVersionUID = 1L;

  private final int status;

  /**
   * @param reason words that follow this node's name
   */
  RefusedCall(int status, String reason) {
    super(reason, null, false, false);
    this.status = status;
  }

  ExecFrame.Refusal refusal() {
    return new ExecFrame.Refusal(status, String.valueOf(getMessage()));
  }
}
