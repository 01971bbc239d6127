package dev.waggle.manager.adapter.raft.library;

import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.jgroups.Address;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.util.ExtendedUUID;

/** JGroups addresses that carry a raft id, as the library reads it. */
public final class RaftAddresses {
  private RaftAddresses() {}

  /** Returns a new address for a channel, so that a restarted member is new to the view. */
  public static Address random(String raftId) {
    ExtendedUUID.setPrintFunction(RAFT.print_function);
    return ExtendedUUID.randomUUID(raftId).put(RAFT.raft_id_key, bytes(raftId));
  }

  /** Returns an address for the library's tables. It survives restarts and is never sent. */
  static Address fixed(String raftId) {
    UUID bits = UUID.nameUUIDFromBytes(bytes(raftId));
    return new ExtendedUUID(bits.getMostSignificantBits(), bits.getLeastSignificantBits())
        .put(RAFT.raft_id_key, bytes(raftId));
  }

  private static byte[] bytes(String raftId) {
    return raftId.getBytes(StandardCharsets.UTF_8);
  }
}
