package dev.waggle.manager.core.reading.history.timeline;

import dev.waggle.manager.core.reading.history.ChangedPart;
import dev.waggle.manager.core.reading.history.PolicyRow;
import dev.waggle.model.policy.Label;
import java.util.List;
import java.util.Optional;

/** Formats the history rows that policies caused. Each method returns empty for other rows. */
final class PolicySentences {
  private PolicySentences() {}

  /** Formats a service's row in which no client changed the spec. */
  static Optional<String> service(PolicyRow policy, String name) {
    String message = policy.message();
    if (PolicyRow.isWait(message)) {
      return Optional.of(name + " " + message);
    }
    if (policy.isBy(Label.REBALANCE)) {
      return Optional.of("Rebalancing " + message);
    }
    return Optional.of(name + (message.isEmpty() ? " is no longer paused" : ": " + message))
        .filter(any -> policy.isByPolicy() || policy.isOfCron());
  }

  static Optional<String> task(PolicyRow policy, NodeNameIndex names) {
    return policy
        .row()
        .facts()
        .nodeId()
        .filter(any -> policy.beginsMove())
        .map(
            node ->
                "Rebalancing began to move %s to %s, to spread the tasks evenly"
                    .formatted(NodeNameIndex.task(policy.row()), names.of(node)));
  }

  static Optional<String> node(PolicyRow policy, String name) {
    if (policy.message().startsWith(PolicyRow.MOVE)) {
      return Optional.of(name + ": " + policy.message());
    }
    if (!policy.isBy(Label.VOLUMES)) {
      return Optional.of(name + " " + policy.message()).filter(any -> policy.isBy(Label.CLEANUP));
    }
    List<String> volumes =
        ChangedPart.of(policy.row()).stream()
            .map(ChangedPart::name)
            .filter(part -> part.startsWith(ChangedPart.PINNED))
            .map(part -> part.substring(ChangedPart.PINNED.length()))
            .toList();
    return Optional.of(
        (volumes.size() == 1
                ? "Volume " + volumes.get(0) + " was"
                : "Volumes " + String.join(", ", volumes) + " were")
            + " pinned to "
            + name
            + (policy.isPinOrCleanup() ? "" : ", which is Down"));
  }
}
