package dev.waggle.model.values;

import dev.waggle.model.object.StackValues;
import java.util.List;
import java.util.Map;

/** A stack's values with their content, for {@code waggle stack env get} and {@code pull}. */
public record ValueContents(
    String stack,
    String id,
    long serial,
    List<StackValue> values,
    Map<String, EnvLayout> layouts,
    List<RevisedValue> pending) {
  /** Leaves out the replaced values. */
  public static ValueContents of(StackValues all) {
    return new ValueContents(
        all.stack(), all.id(), all.serial(), all.values(), all.layouts(), all.pending());
  }

  public ValueSheet sheet() {
    return new ValueSheet(
        StackValues.none(stack)
            .withId(id)
            .withSerial(serial)
            .withValues(values)
            .withLayouts(layouts)
            .withPending(pending));
  }
}
