package dev.waggle.protocol;

import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Copies;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.spec.Role;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.TableDigest;
import dev.waggle.protocol.volume.VolumeOrder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A message from the leader to an agent. */
public sealed interface ManagerMessage {
  /**
   * A session is open.
   *
   * @param heartbeatPeriod time between two heartbeats of the agent
   * @param managers all managers of the swarm
   * @param nodes the number of nodes in the swarm
   * @param heartbeatStream whether the leader takes heartbeats on a stream
   */
  record SessionStarted(
      int format,
      SessionId sessionId,
      Duration heartbeatPeriod,
      List<ManagerAddress> managers,
      Optional<Integer> nodes,
      boolean heartbeatStream)
      implements ManagerMessage {
    public SessionStarted {
      managers = Copies.of(managers);
    }
  }

  /** The first message of an assignment stream, and the first after a gap. */
  record Complete(AssignmentSet set) implements ManagerMessage {}

  /** The assignment changes since the previous message. */
  record Incremental(AssignmentChange change) implements ManagerMessage {}

  /**
   * The network table: first the whole, then changes. Sent only in a session whose heartbeats
   * report on networks.
   *
   * @param whole whether {@code put} replaces the node's entire table
   * @param removed ids of rows
   * @param kept hash buckets of rows that a whole table omits, because the digest in the session's
   *     {@link AgentMessage.Hello} shows that the node has them; only in the session's first table
   * @param unhurried whether the node may take a second to confirm
   */
  record Networks(
      Fence fence,
      boolean whole,
      NetworkTable put,
      List<String> removed,
      List<Integer> kept,
      boolean unhurried)
      implements ManagerMessage {
    public Networks {
      removed = Copies.of(removed);
      kept = Copies.of(kept);
    }

    /** Creates a message that omits no buckets and must be confirmed at once. */
    public Networks(Fence fence, boolean whole, NetworkTable put, List<String> removed) {
      this(fence, whole, put, removed, List.of(), false);
    }

    /**
     * Returns a copy that includes the rows of the omitted buckets.
     *
     * @param offered the table whose digest the agent sent when it opened the session
     */
    public Networks completedFrom(NetworkTable offered) {
      NetworkTable all = TableDigest.rowsIn(offered, kept).apply(put, List.of());
      return new Networks(fence, whole, all, removed, List.of(), unhurried);
    }

    /** Returns the updated table. Omitted buckets keep the rows that they have in {@code table}. */
    public NetworkTable appliedTo(NetworkTable table) {
      return (whole ? TableDigest.rowsIn(table, kept) : table).apply(put, removed);
    }

    public Networks withMembers(List<MemberRow> members) {
      return new Networks(fence, whole, put.withMembers(members), removed, kept, unhurried);
    }
  }

  /** Another message, compressed by {@code Packing}. Sent only if the agent asked for this. */
  record Packed(Payload deflated) implements ManagerMessage {}

  /**
   * {@link Networks} in the compact column encoding. Sent only if the agent asked for this.
   *
   * @param deflated the CBOR of a {@code CompactTable}
   * @param random the ids of its members
   */
  record Lean(Payload deflated, Payload random) implements ManagerMessage {}

  /** Sent every second, or less often if the agent's timeout allows. The sequence is unused. */
  record KeepAlive(long sequence) implements ManagerMessage {}

  /** The managers of the swarm changed. */
  record ManagersChanged(List<ManagerAddress> managers) implements ManagerMessage {
    public ManagersChanged {
      managers = Copies.of(managers);
    }
  }

  /**
   * The node's current role. A node whose certificate does not match renews it.
   *
   * @param trust during a root rotation, the digest of the CA certificates to switch to
   */
  record RoleAssigned(Role role, Optional<String> trust) implements ManagerMessage {}

  /**
   * Nodes that share the agent's engine and are no longer in the swarm. The agent must stop and
   * remove their remaining containers.
   */
  record NodesGone(Fence fence, List<NodeId> nodes) implements ManagerMessage {
    public NodesGone {
      nodes = Copies.of(nodes);
    }
  }

  /**
   * Answers the {@link ImageQuestion} of that number.
   *
   * @param after how long an image must have been unused; empty if the node may remove none
   * @param ids the images of the question that no spec names
   */
  record UnusedImages(Fence fence, long number, Optional<Duration> after, List<String> ids)
      implements ManagerMessage {
    public UnusedImages {
      ids = Copies.of(ids);
    }
  }

  /**
   * All orders for cluster volumes, replacing the previous ones. Sent only to a node with a CSI
   * plugin or an order.
   *
   * @param secrets the secrets that the orders use, by name
   */
  record Volumes(Fence fence, List<VolumeOrder> orders, Map<String, Payload> secrets)
      implements ManagerMessage {
    public Volumes {
      orders = Copies.of(orders);
      secrets = Copies.of(secrets);
    }
  }

  /** All orders to pull ahead, replacing the previous ones. */
  record Pulls(Fence fence, List<PullOrder> orders) implements ManagerMessage {
    public Pulls {
      orders = Copies.of(orders);
    }
  }

  /** The node is no longer in the swarm, and must stop and remove its tasks. */
  record NodeRemoved(Fence fence) implements ManagerMessage {}

  /**
   * The swarm was recreated, and the node still follows the managers of an earlier epoch. It may
   * switch once it has found no leader among those for a minute.
   *
   * @param epoch the number of the sender's epoch
   */
  record LaterLife(long epoch) implements ManagerMessage {}

  /** Redirects the agent from a follower to the leader. */
  record NotLeader(ManagerAddress leader) implements ManagerMessage {}
}
