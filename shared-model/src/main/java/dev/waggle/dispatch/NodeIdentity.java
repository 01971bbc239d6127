package dev.waggle.dispatch;

import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Copies;
import dev.waggle.model.spec.Role;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;

/**
 * Who this node is, as {@code <data>/node/node.json} keeps it. The manager WAR writes it, the agent
 * WAR reads it; without the file the node is in no swarm.
 *
 * @param format number of the file's form
 * @param epoch which life of the swarm
 * @param managers where to go; may be out of date, but one of them usually answers
 * @param seat of a manager; empty for a worker
 * @param notOurs lives of the swarm that were begun apart from this one, while it had a leader: it
 *     never gives way to them. Absent in directories of older versions
 * @param rehearsal whether its swarm is a rehearsal of a restore, in which the agent takes no part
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
    Optional<RaftSeat> seat,
    Listeners listeners,
    Place place,
    List<Epoch> notOurs,
    boolean rehearsal)
    implements NodeIdentityBuilder.With {
  /** The highest form that is understood. */
  public static final int FORMAT = 1;

  /** How far the node has come. */
  public enum Stage {
    /** The certificate is here; what follows from it is not all done. */
    ISSUED,
    MEMBER,
    /** A member that became a manager; it has no seat among the voters yet. */
    SEATING,
    /** A manager whose data alone become the next life of the swarm; the epoch is that one's. */
    FORCING,
    /** Nothing of the membership is to be taken up again. */
    LEAVING;

    /** Whether the node takes part in the swarm: its tasks run on, whatever it is about to be. */
    public boolean isMember() {
      return this == MEMBER || this == SEATING || this == FORCING;
    }
  }

  /**
   * Where the node is reached, each as host and port, the last one as a host.
   *
   * @param listen what the cluster port is bound to
   * @param advertise what others are told
   * @param raft the Raft port that others are told
   * @param dataPath for containers' traffic; empty if it is the advertised host
   * @param asked what is to be advertised whenever this machine has it, an address or an interface:
   *     what the operator asked for, else where this machine's own choice was found. Absent in
   *     directories of older versions
   * @param elsewhere whether the advertised address never was one of this machine's: another
   *     machine forwards its traffic
   */
  public record Listeners(
      String listen,
      String advertise,
      String raft,
      Optional<String> dataPath,
      Optional<String> asked,
      boolean elsewhere) {

    /** As an older version wrote them down. */
    public Listeners(String listen, String advertise, String raft, Optional<String> dataPath) {
      this(listen, advertise, raft, dataPath, Optional.empty(), false);
    }

    /**
     * The cluster port as this machine itself reaches it, whatever others are told: host and port.
     */
    public String fromHere() {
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
   * The place of the data directory. A copy of it has another one, which tells a cloned disk from
   * the node itself.
   *
   * @param machine the machine's id; empty where there is none
   * @param device only released versions compare it
   */
  public record Place(String machine, long device, long inode) {
    /** Not known yet. */
    public static final Place NONE = new Place("", 0, 0);
  }

  public NodeIdentity {
    managers = Copies.of(managers);
    notOurs = Copies.of(notOurs);
  }

  /** One that has heard of no other life. */
  public NodeIdentity(
      int format,
      NodeId nodeId,
      ClusterId clusterId,
      Role role,
      Stage stage,
      Epoch epoch,
      List<ManagerAddress> managers,
      Optional<RaftSeat> seat,
      Listeners listeners,
      Place place) {
    this(
        format, nodeId, clusterId, role, stage, epoch, managers, seat, listeners, place, List.of(),
        false);
  }

  /** The managers known to this node, without itself. */
  public List<ManagerAddress> otherManagers() {
    return managers.stream().filter(manager -> !manager.nodeId().equals(nodeId)).toList();
  }

  public NodeIdentity withRole(Role next, Optional<RaftSeat> nextSeat) {
    return with().role(next).seat(nextSeat).build();
  }

  public NodeIdentity withSeat(RaftSeat next) {
    return withSeat(Optional.of(next));
  }
}
