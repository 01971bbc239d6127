package dev.waggle.protocol.compact;

import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.protocol.ManagerMessage.Networks;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.MemberRow.TrafficState;
import dev.waggle.protocol.network.MeshPort;
import java.util.List;
import java.util.Optional;

/**
 * The compact encoding of a network table message. Members are stored in delta-encoded columns,
 * except for their random ids ({@link PackedIds}). Rows are sorted by address, which is mostly
 * their order of creation, so the deltas repeat and compress well.
 *
 * @param rest the message without the members that are in the columns
 * @param check a checksum of the encoded ids, which fails if the receiver holds another table
 */
public record CompactTable(Networks rest, List<Rows> rows, List<Patches> patches, long check) {
  /** A task has the container's name, its host name and its short id. */
  static final int MAX_NAMES = 3;

  static final int MAX_NAME_LENGTH = 253;

  /**
   * Whole rows of one shape.
   *
   * @param nodes positions among the table's nodes
   * @param addresses a column for each network of the shape
   */
  public record Rows(Shape shape, List<Long> nodes, List<Long> slots, List<List<Long>> addresses) {}

  /** What the tasks of a service have in common. */
  public record Shape(
      Optional<ServiceId> service,
      TrafficState trafficState,
      List<NetworkId> networks,
      List<Name> names,
      List<String> nameservers,
      List<MeshPort> ports) {}

  public record Name(String beginning, Ending ending) {}

  /** The per-row suffix that follows a name's shared prefix. */
  public enum Ending {
    NONE,
    SLOT_AND_ID,
    NODE_AND_ID,
    SHORT_ID
  }

  /** Rows that the receiver has and that change alike, identified by their first address. */
  public record Patches(Patch patch, List<Long> addresses) {}

  /**
   * @param network of the row's first address
   * @param addsShortId whether the row gets its container's short id as a further name
   */
  public record Patch(NetworkId network, TrafficState trafficState, boolean addsShortId) {}

  static long checksum(long before, MemberRow row) {
    return (before * 31 + row.id().hashCode()) * 31 + row.node().value().hashCode();
  }
}
