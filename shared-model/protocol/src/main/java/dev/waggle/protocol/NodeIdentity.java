package dev.waggle.protocol;

import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Copies;
import dev.waggle.model.spec.Role;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;

/**
 * This node's identity, stored in {@code <data>/node/node.json}. The manager WAR writes it, and the
 * agent WAR reads it. Without the file the node is in no swarm.
 *
 * @param format the version of the file format
 * @param managers the managers to contact; may be stale, but one of them usually answers
 * @param raftMember a manager's Raft membership; empty for a worker
 * @param foreignEpochs foreign {@link Epoch}s, which started while this one had a leader. The node
 *     never switches to them. Absent in files of older versions
 * @param rehearsal whether the swarm is a rehearsal of a restore, in which the agent is idle
 */
@RecordBuilder
public record NodeIdentity(
    int format,
    NodeId nodeId,
    ClusterId clusterId,
    Role role,
    Stage stage,
    Epoch epoch,
    List<ManagerAddress> managers,
    Optional<RaftMembership> raftMember,
    Listeners listeners,
    DiskIdentity diskIdentity,
    List<Epoch> foreignEpochs,
    boolean rehearsal)
    implements NodeIdentityBuilder.With {
  /** The newest file format that this version reads. */
  public static final int FORMAT = 1;

  /** The stage of the node's membership. */
  public enum Stage {
    /** The node has its certificate, but the remaining steps of init or join are not finished. */
    ISSUED,
    MEMBER,
    /** The node was promoted to manager, and is not a voter yet. */
    SEATING,
    /** The manager is recreating the swarm from its own data. The epoch is already the new one. */
    FORCING,
    /** The node is leaving, and must not resume its membership after a restart. */
    LEAVING;

    /** Whether the node is in the swarm, so that its tasks keep running. */
    public boolean isMember() {
      return this == MEMBER || this == SEATING || this == FORCING;
    }
  }

  /**
   * The node's addresses. The first three are host and port.
   *
   * @param listen the address that the cluster port binds to
   * @param advertise the advertised address of the cluster port
   * @param raft the advertised address of the Raft port
   * @param dataPath the host for container traffic; empty if it is the advertised host
   * @param asked the value of {@code --advertise-addr}, or else the auto-detected interface or
   *     address. It is resolved again if the host's addresses change. Absent in older files
   * @param elsewhere whether the advertised address belongs to another machine, as with NAT
   */
  public record Listeners(
      String listen,
      String advertise,
      String raft,
      Optional<String> dataPath,
      Optional<String> asked,
      boolean elsewhere) {

    /** The host and port at which this machine reaches its own cluster port. */
    public String localAddress() {
      int colon = listen.lastIndexOf(':');
      String host = listen.substring(0, colon);
      return switch (host) {
            case "0.0.0.0" -> "127.0.0.1";
            case "[::]" -> "[::1]";
            default -> host;
          }
          + listen.substring(colon);
    }
  }

  /**
   * Identifies the data directory on disk, to distinguish a cloned disk from the original.
   *
   * @param machine the machine id; empty if there is none
   * @param device only older versions compare it
   */
  public record DiskIdentity(String machine, long device, long inode) {
    /** Not known yet. */
    public static final DiskIdentity NONE = new DiskIdentity("", 0, 0);
  }

  public NodeIdentity {
    managers = Copies.of(managers);
    foreignEpochs = Copies.of(foreignEpochs);
  }

  /** Creates an identity without foreign epochs, outside a rehearsal. */
  public NodeIdentity(
      int format,
      NodeId nodeId,
      ClusterId clusterId,
      Role role,
      Stage stage,
      Epoch epoch,
      List<ManagerAddress> managers,
      Optional<RaftMembership> raftMember,
      Listeners listeners,
      DiskIdentity diskIdentity) {
    this(
        format,
        nodeId,
        clusterId,
        role,
        stage,
        epoch,
        managers,
        raftMember,
        listeners,
        diskIdentity,
        List.of(),
        false);
  }

  public List<ManagerAddress> otherManagers() {
    return managers.stream().filter(manager -> !manager.nodeId().equals(nodeId)).toList();
  }

  public NodeIdentity withRole(Role next, Optional<RaftMembership> member) {
    return with().role(next).raftMember(member).build();
  }

  public NodeIdentity withRaftMember(RaftMembership next) {
    return withRaftMember(Optional.of(next));
  }
}
