package dev.waggle.manager.core.reading.history;

import dev.waggle.model.meta.Printable;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * An object's details in a history row: after the change, or before a removal. Texts are truncated
 * to the column width.
 *
 * @param name the object's name; {@code service.slot} for a task
 * @param serviceId a task's service
 * @param nodeId a task's node
 * @param state the observed state of a task or node, or the state of a service's update
 * @param image the image of a service or task
 * @param changed the changed parts; with values only for replicas, image, role and availability
 * @param message the status message, or other details of the change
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
  public static final int MAX_LENGTH = 1_000;

  public HistoryFacts {
    name = truncate(name);
    image = truncate(image);
    changed = truncate(changed);
    message = truncate(message);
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

  private static Optional<String> truncate(Optional<String> text) {
    return text.map(t -> Printable.cut(t, MAX_LENGTH));
  }
}
