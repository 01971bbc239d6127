package dev.waggle.model.values;

import java.util.Optional;

/**
 * A value beside the current one: what a revision has replaced, or what a failed one has brought.
 *
 * @param value empty for its absence
 */
public record RevisedValue(ValueKey key, Optional<StackValue> value, long revision) {}
