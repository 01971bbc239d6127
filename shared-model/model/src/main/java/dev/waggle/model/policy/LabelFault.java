package dev.waggle.model.policy;

import dev.waggle.model.meta.Printable;

/** An error in one label. {@code value} is never shown; it reveals whether an error is new. */
public record LabelFault(String key, String value, String reason, Label meant) {
  private static final int MAX_KEY_LENGTH = 100;

  /** Creates an error that depends on the swarm's state, not on the label's value alone. */
  public static LabelFault of(Label label, String reason) {
    return new LabelFault(label.key(), "", reason, label);
  }

  public String text() {
    return "invalid label %s: %s. Example: %s"
        .formatted(printableKey(key), Printable.line(reason), meant.example());
  }

  public static String printableKey(String key) {
    return Printable.line(Printable.cut(key, MAX_KEY_LENGTH));
  }
}
