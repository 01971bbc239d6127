package dev.waggle.manager.core.reading.history.timeline;

import dev.waggle.manager.core.reading.history.ChangedPart;
import dev.waggle.manager.core.reading.history.PolicyRow;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.policy.Label;
import java.util.List;
import java.util.Optional;

/** Formats the history rows that policies caused. Each method returns empty for other rows. */
final class PolicySentences {
  private PolicySentences() {}

  /** Formats a service's row in which no client changed the spec. */
  static Optional<String> service(PolicyRow policy, String name) {
    String message = policy.message();
    if (FrozenText.WAITS.begins(message)) {
      return Optional.of(name + " " + message);
    }
    if (policy.isBy(Label.REBALANCE)) {
      return Optional.of("Rebalancing " + message);
    }
    return policy.isByPolicy() || policy.isOfCron()
        ? Optional.of(name + (message.isEmpty() ? " is no longer paused" : ": " + message))
        : Optional.empty();
  }

  static Optional<String> task(PolicyRow policy, NodeNameIndex names) {
    if (!policy.beginsMove()) {
      return Optional.empty();
    }
    return policy
        .row()
        .facts()
        .nodeId()
        .map(node ->
            "Rebalancing began to move %s to %s, to spread the tasks evenly"
                .formatted(NodeNameIndex.task(policy.row()), names.of(node)));
  }

  static Optional<String> node(PolicyRow policy, String name) {
    if (FrozenText.MOVE.begins(policy.message())) {
      return Optional.of(name + ": " + policy.message());
    }
    if (!policy.isBy(Label.VOLUMES)) {
      return policy.isBy(Label.CLEANUP)
          ? Optional.of(name + " " + policy.message())
          : Optional.empty();
    }
    List<String> volumes =
        ChangedPart.of(policy.row()).stream()
            .map(ChangedPart::name)
            .filter(part -> part.startsWith(ChangedPart.PINNED))
            .map(part -> part.substring(ChangedPart.PINNED.length()))
            .toList();
    return Optional.of(
        (volumes.size() == 1
                ? "Volume " + volumes.getFirst() + " was"
                : "Volumes " + String.join(", ", volumes) + " were")
            + " pinned to "
            + name
            + (policy.isPinOrCleanup() ? "" : ", which is Down"));
  }
}
