package dev.waggle.agent.adapter.managerlink;

import dev.waggle.node.Packing;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.TableDigest;
import java.util.Optional;

/**
 * Restores full network tables from the leader's abridged messages. The node sends a digest of its
 * table when it opens a session, and the leader omits the unchanged rows. This class fills them in
 * from the digested table, even if the node holds another by then. It keeps a copy of the table
 * with all updates, even those that the agent rejects, because the leader encodes each update
 * against all that it has sent. Thread-safe.
 */
final class OfferedTable {
  /** Smaller tables get no digest: sending them whole costs the leader little more. */
  static final int MIN_ROWS = 200;

  private Optional<Offer> offer = Optional.empty();
  private NetworkTable base = NetworkTable.EMPTY;

  private record Offer(NetworkTable table, TableDigest digest) {}

  /** The digest for the next attempt. Attempts with the same table compute it once. */
  @SuppressWarnings("ReferenceEquality")
  synchronized Optional<TableDigest> offer(NetworkTable current) {
    if (current.nodes().size() + current.services().size() + current.members().size() < MIN_ROWS) {
      offer = Optional.empty();
    } else if (offer.filter(last -> last.table() == current).isEmpty()) {
      offer = Optional.of(new Offer(current, TableDigest.of(current)));
    }
    base = offer.map(Offer::table).orElse(NetworkTable.EMPTY);
    return offer.map(Offer::digest);
  }

  /**
   * Returns the message with its omitted rows filled in.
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
    ManagerMessage.Networks complete = table.kept().isEmpty() ? table : table.completedFrom(base);
    base = complete.whole() ? complete.put() : complete.appliedTo(base);
    return complete;
  }

  private ManagerMessage expanded(ManagerMessage message) {
    try {
      return Packing.expand(message, base);
    } catch (IllegalArgumentException e) {
      throw new ManagerFailure.Unreachable(
          "a network table that cannot be read: " + e.getMessage(), e);
    }
  }
}
