package dev.waggle.dispatch;

import dev.waggle.dispatch.network.MemberRow;
import dev.waggle.dispatch.network.NetworkTable;
import dev.waggle.dispatch.network.TableDigest;
import dev.waggle.dispatch.volume.VolumeOrder;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Copies;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.spec.Role;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What the leader says to an agent. */
public sealed interface ManagerMessage {
  /**
   * A session is open.
   *
   * @param heartbeatPeriod time between two heartbeats of the agent
   * @param managers all managers of the swarm
   * @param nodes how many the swarm has; an older manager does not say
   * @param heartbeatStream whether the leader takes heartbeats on a stream; false from older
   *     versions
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

    /** As an older manager says it. */
    public SessionStarted(
        int format, SessionId sessionId, Duration heartbeatPeriod, List<ManagerAddress> managers) {
      this(format, sessionId, heartbeatPeriod, managers, Optional.empty(), false);
    }
  }

  /** The first message of an assignment stream, and the first after a gap. */
  record Complete(AssignmentSet set) implements ManagerMessage {}

  /** A later one. */
  record Incremental(AssignmentChange change) implements ManagerMessage {}

  /**
   * The network table: first the whole, then changes. Sent only in a session whose heartbeats
   * report on networks.
   *
   * @param whole whether {@code put} takes the place of all that the node holds
   * @param removed ids of rows
   * @param kept buckets that a whole table leaves out, because the digest in the session's {@link
   *     AgentMessage.Hello} shows that the node has them; only in the session's first table
   * @param unhurried whether the node is to confirm it within a second, and not at once; false from
   *     older versions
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

    /** One that leaves nothing out, to be confirmed at once. */
    public Networks(Fence fence, boolean whole, NetworkTable put, List<String> removed) {
      this(fence, whole, put, removed, List.of(), false);
    }

    /**
     * The same with the rows that it leaves out.
     *
     * @param offered the table whose digest opened the session
     */
    public Networks completedFrom(NetworkTable offered) {
      NetworkTable all = TableDigest.rowsIn(offered, kept).changed(put, List.of());
      return new Networks(fence, whole, all, removed, List.of(), unhurried);
    }

    /**
     * The table after this message. For one that keeps buckets, {@code held} is the offered one.
     */
    public NetworkTable appliedTo(NetworkTable held) {
      return (whole ? TableDigest.rowsIn(held, kept) : held).changed(put, removed);
    }

    public Networks withMembers(List<MemberRow> members) {
      return new Networks(fence, whole, put.withMembers(members), removed, kept, unhurried);
    }
  }

  /** Another message, compressed by {@code Packing}. Only on a stream that was asked for so. */
  record Packed(Payload deflated) implements ManagerMessage {}

  /**
   * {@link Networks} in the lean form. Only on a stream that was asked for so.
   *
   * @param deflated the CBOR of a {@code LeanTable}
   * @param random the ids of its members
   */
  record Lean(Payload deflated, Payload random) implements ManagerMessage {}

  /** Sent every second, or less often to a patient agent. No version reads its sequence. */
  record KeepAlive(long sequence) implements ManagerMessage {}

  /** The managers of the swarm changed. */
  record ManagersChanged(List<ManagerAddress> managers) implements ManagerMessage {
    public ManagersChanged {
      managers = Copies.of(managers);
    }
  }

  /**
   * The node's role now: a node with another certificate asks for the next one.
   *
   * @param trust the mark of the credentials that it is to fetch now, in a root rotation
   */
  record RoleAssigned(Role role, Optional<String> trust) implements ManagerMessage {}

  /**
   * Nodes that the agent has named beside itself and that are no longer part of the swarm: what is
   * left of them on its engine is to be stopped and removed.
   */
  record NodesGone(Fence fence, List<NodeId> nodes) implements ManagerMessage {
    public NodesGone {
      nodes = Copies.of(nodes);
    }
  }

  /**
   * Answers the {@link ImageQuestion} of that number.
   *
   * @param after how long an image must have been unused; empty while clean-up is off for the node
   * @param ids the images of the question that no spec names
   */
  record UnusedImages(Fence fence, long number, Optional<Duration> after, List<String> ids)
      implements ManagerMessage {
    public UnusedImages {
      ids = Copies.of(ids);
    }
  }

  /**
   * All orders about cluster volumes, in place of those before. Only for a node with a CSI plugin
   * or an order, so older versions never get it.
   *
   * @param secrets those of the orders, by name
   */
  record Volumes(Fence fence, List<VolumeOrder> orders, Map<String, Payload> secrets)
      implements ManagerMessage {
    public Volumes {
      orders = Copies.of(orders);
      secrets = Copies.of(secrets);
    }
  }

  /**
   * The node is no longer part of the swarm: its tasks are to be stopped and removed.
   *
   * @param fence where that comes from; older managers do not say it
   */
  record NodeRemoved(Optional<Fence> fence) implements ManagerMessage {}

  /**
   * This swarm was made anew, and the node follows the managers from before: it may come once it
   * has found no leader of those for a minute.
   *
   * @param life which one this is
   */
  record LaterLife(long life) implements ManagerMessage {}

  /**
   * The manager that was asked does not lead.
   *
   * @param leader who does
   */
  record NotLeader(ManagerAddress leader) implements ManagerMessage {}
}
