package dev.waggle.agent.adapter.managerlink;

import dev.waggle.node.Packing;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.TableDigest;
import java.util.Optional;

/**
 * The network table whose digest opens a session. It fills in what the leader leaves out of the
 * session's first table, so the rest of the agent sees a whole one. It is the table that the digest
 * was taken of, whatever the node holds by then. From there it follows the stream, because a lean
 * message refers to all that was sent, even if the agent has refused it. Thread-safe.
 */
final class OfferedTable {
  /** A smaller table costs the leader little more than its digest. */
  static final int LEAST_ROWS = 200;

  private Optional<Offer> offer = Optional.empty();
  private NetworkTable streamed = NetworkTable.EMPTY;

  private record Offer(NetworkTable table, TableDigest digest) {}

  /** The digest for the next attempt. Attempts with the same table compute it once. */
  @SuppressWarnings("ReferenceEquality")
  synchronized Optional<TableDigest> offer(NetworkTable held) {
    if (held.nodes().size() + held.services().size() + held.members().size() < LEAST_ROWS) {
      offer = Optional.empty();
    } else if (offer.filter(last -> last.table() == held).isEmpty()) {
      offer = Optional.of(new Offer(held, TableDigest.of(held)));
    }
    streamed = offer.map(Offer::table).orElse(NetworkTable.EMPTY);
    return offer.map(Offer::digest);
  }

  /**
   * The message with all rows that it stands for.
   *
   * @throws ManagerFailure.Unreachable if it leaves out rows that were not offered or sent
   */
  synchronized ManagerMessage complete(ManagerMessage message) {
    if (!(expanded(message) instanceof ManagerMessage.Networks table)) {
      return message;
    }
    if (!table.kept().isEmpty() && offer.isEmpty()) {
      throw new ManagerFailure.Unreachable("a network table that is not complete", null);
    }
    offer = Optional.empty();
    ManagerMessage.Networks complete =
        table.kept().isEmpty() ? table : table.completedFrom(streamed);
    streamed = complete.whole() ? complete.put() : complete.appliedTo(streamed);
    return complete;
  }

  private ManagerMessage expanded(ManagerMessage message) {
    try {
      return Packing.expand(message, streamed);
    } catch (IllegalArgumentException e) {
      throw new ManagerFailure.Unreachable(
          "a network table that cannot be read: " + e.getMessage(), e);
    }
  }
}
