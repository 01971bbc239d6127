package dev.waggle.protocol.data;

import dev.waggle.model.id.NodeId;
import dev.waggle.model.policy.LocalData;
import java.time.Instant;
import java.util.List;

/**
 * A node that a machine was before it joined again.
 *
 * @param proofs signatures by that node's keys. Whoever has one can take its pins
 * @param servedUntil when the machine last ran as that node
 * @param data the queried volumes and paths that have existed since then
 * @param oldCopies those of them that a move has marked
 */
public record FormerNode(
    NodeId id,
    List<String> proofs,
    Instant servedUntil,
    List<String> data,
    List<String> oldCopies) {
  /** The most that a report may have of former nodes, and of proofs for each. */
  public static final int MAX = 8;

  public boolean has(LocalData one) {
    return data.contains(one.location());
  }

  public boolean hasMovedAway(LocalData one) {
    return oldCopies.stream().anyMatch(old -> LocalData.overlap(old, one.source()));
  }

  @Override
  public String toString() {
    return "FormerNode[" + id + "]";
  }
}
