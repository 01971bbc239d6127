package dev.waggle.manager.core.state;

import dev.waggle.model.object.StoredObject;
import dev.waggle.model.policy.Label;
import java.util.Optional;

/**
 * What an applied entry did to one object. An event says <em>check again</em>; decisions are made
 * on the state, never on the event.
 *
 * @param index log index of the entry
 * @param before the object as it was, empty when created
 * @param after the object as it is, empty when removed
 * @param by the change's author, if any
 */
public record ClusterEvent(
    long index,
    ObjectRef ref,
    Optional<StoredObject> before,
    Optional<StoredObject> after,
    Optional<String> by) {
  /** Returns whether a user or node requested the change, not a decider or a policy. */
  public boolean isRequested() {
    return by.filter(author -> !Label.isKey(author)).isPresent();
  }
}
