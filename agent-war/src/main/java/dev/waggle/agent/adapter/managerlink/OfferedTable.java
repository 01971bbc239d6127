package dev.waggle.agent.adapter.managerlink;

import dev.waggle.dispatch.ManagerMessage;
import dev.waggle.dispatch.network.NetworkTable;
import dev.waggle.dispatch.network.TableDigest;
import java.util.Optional;

/**
 * The network table whose digest opens a session. It fills in what the leader leaves out of the
 * session's first table, so the rest of the agent sees a whole one. It is the table that the digest
 * was taken of, whatever the node holds by then. Thread-safe.
 */
final class OfferedTable {
  /** A smaller table costs the leader little more than its digest. */
  static final int LEAST_ROWS = 200;

  private Optional<Offer> offer = Optional.empty();

  private record Offer(NetworkTable table, TableDigest digest) {}

  /** The digest for the next attempt. Attempts with the same table compute it once. */
  @SuppressWarnings("ReferenceEquality")
  synchronized Optional<TableDigest> offer(NetworkTable held) {
    if (held.nodes().size() + held.services().size() + held.members().size() < LEAST_ROWS) {
      offer = Optional.empty();
    } else if (offer.filter(last -> last.table() == held).isEmpty()) {
      offer = Optional.of(new Offer(held, TableDigest.of(held)));
    }
    return offer.map(Offer::digest);
  }

  /**
   * The message with all rows that it stands for.
   *
   * @throws ManagerFailure.Unreachable if it leaves out rows that were not offered
   */
  synchronized ManagerMessage complete(ManagerMessage message) {
    if (!(message instanceof ManagerMessage.Networks table)) {
      return message;
    }
    Optional<Offer> offered = offer;
    offer = Optional.empty();
    if (table.kept().isEmpty()) {
      return table;
    }
    return offered
        .map(held -> table.completedFrom(held.table()))
        .orElseThrow(
            () -> new ManagerFailure.Unreachable("a network table that is not complete", null));
  }
}
