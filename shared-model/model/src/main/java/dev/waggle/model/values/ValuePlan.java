package dev.waggle.model.values;

import dev.waggle.model.stack.StackPlan;
import java.util.List;

/**
 * What becomes of a stack's values. It has only names.
 *
 * @param kept those that are used, and that the request has not given
 * @param unused those that it has changed, and that no service uses
 */
public record ValuePlan(List<Change> changes, List<String> kept, List<String> unused) {
  /**
   * @param source where the change comes from, such as {@code from .env}
   */
  public record Change(String name, StackPlan.Action action, String source) {}
}
