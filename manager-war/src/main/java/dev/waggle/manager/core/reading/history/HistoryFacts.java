package dev.waggle.manager.core.reading.history;

import dev.waggle.model.meta.Printable;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What a row says of its object after the change, or before it was removed. Texts are cut to what a
 * column takes.
 *
 * @param name of the object; {@code service.slot} of a task
 * @param serviceId of a task
 * @param nodeId where a task runs
 * @param state observed state of a task or node, state of a service's update
 * @param image that a service or task runs
 * @param changed what was changed, in words; values only of replicas, image, role and availability
 * @param message what the one who saw it says about it
 */
@RecordBuilder
public record HistoryFacts(
    Optional<String> name,
    Optional<String> serviceId,
    OptionalLong slot,
    Optional<String> nodeId,
    Optional<String> state,
    Optional<String> desiredState,
    Optional<String> image,
    Optional<String> changed,
    Optional<String> message)
    implements HistoryFactsBuilder.With {
  /** Longest text of any fact. */
  public static final int LONGEST = 1_000;

  public HistoryFacts {
    name = cut(name);
    image = cut(image);
    changed = cut(changed);
    message = cut(message);
  }

  public static final HistoryFacts NONE = HistoryFactsBuilder.builder().build();

  static HistoryFacts named(String name) {
    return NONE.withName(Optional.of(name));
  }

  HistoryFacts withTask(Optional<String> serviceId, long slot, Optional<String> nodeId) {
    return with()
        .serviceId(serviceId)
        .slot(slot == 0 ? OptionalLong.empty() : OptionalLong.of(slot))
        .nodeId(nodeId)
        .build();
  }

  HistoryFacts withState(String state) {
    return withState(Optional.of(state));
  }

  HistoryFacts withDesiredState(String desiredState) {
    return withDesiredState(Optional.of(desiredState));
  }

  HistoryFacts withChanged(String changed) {
    return withChanged(Optional.of(changed).filter(text -> !text.isEmpty()));
  }

  HistoryFacts withMessage(String message) {
    return withMessage(Optional.of(message).filter(text -> !text.isEmpty()));
  }

  private static Optional<String> cut(Optional<String> text) {
    return text.map(t -> Printable.cut(t, LONGEST));
  }
}
