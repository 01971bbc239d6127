package dev.waggle.protocol;

/**
 * How far a node is with a {@link PullOrder}.
 *
 * @param text the progress or the error
 */
public record PullReport(String order, State state, String text) {
  public enum State {
    PULLING,
    STALLED,
    PRESENT,
    MISSING
  }

  public PullReport {
    text = ReportLimits.text(text);
  }

  public boolean hasEnded() {
    return state == State.PRESENT || state == State.MISSING;
  }

  public boolean hasImage() {
    return state == State.PRESENT;
  }
}
