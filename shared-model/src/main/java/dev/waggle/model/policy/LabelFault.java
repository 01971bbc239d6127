package dev.waggle.model.policy;

import dev.waggle.model.meta.Printable;

/** What is wrong with one label. The value is not shown: it tells a stored fault from a new one. */
public record LabelFault(String key, String value, String reason, Label meant) {
  private static final int LONGEST_KEY = 100;

  /** A fault that only the swarm's state shows. */
  public static LabelFault of(Label label, String reason) {
    return new LabelFault(label.key(), "", reason, label);
  }

  public String text() {
    return "invalid label %s: %s. Example: %s"
        .formatted(shown(key), Printable.line(reason), meant.example());
  }

  public static String shown(String key) {
    return Printable.line(Printable.cut(key, LONGEST_KEY));
  }
}
