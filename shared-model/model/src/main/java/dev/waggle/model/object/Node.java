package dev.waggle.model.object;

import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Copies;
import dev.waggle.model.meta.Release;
import dev.waggle.model.meta.Version;
import dev.waggle.model.object.node.DataMove;
import dev.waggle.model.object.node.Impairment;
import dev.waggle.model.object.node.ManagerStatus;
import dev.waggle.model.object.node.NodeDescription;
import dev.waggle.model.object.node.NodeNetwork;
import dev.waggle.model.object.node.NodeStatus;
import dev.waggle.model.object.node.PinNote;
import dev.waggle.model.object.node.RemovedImages;
import dev.waggle.model.spec.NodeSpec;
import dev.waggle.model.spec.Role;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** A machine of the cluster. */
@RecordBuilder
public record Node(
    NodeId id,
    Version version,
    Instant createdAt,
    Instant updatedAt,
    NodeSpec spec,
    NodeDescription description,
    NodeStatus status,
    Optional<ManagerStatus> managerStatus,
    Bookkeeping bookkeeping)
    implements StoredObject, NodeBuilder.With {
  @Override
  public String key() {
    return id.value();
  }

  /** The hostname, or an empty string until the node has reported one. */
  public String hostname() {
    return description.hostname().orElse("");
  }

  /** The hostname, or the id of a node that has not reported one. */
  public String displayName() {
    return hostname().isEmpty() ? id.value() : hostname();
  }

  /** The role that the node has now; {@code spec().wantedRole()} is the one it should have. */
  public Role role() {
    return bookkeeping.observedRole();
  }

  /**
   * The release that the node ran at its last session. Empty if it has not said or shown one, and
   * after a leader of 0.6 has written the node: the next session with a newer leader brings it
   * back.
   */
  public Optional<Release> release() {
    return bookkeeping.release();
  }

  /** Whether the node is a manager, or is being promoted. */
  public boolean mayLead() {
    return role() == Role.MANAGER || spec.wantedRole() == Role.MANAGER;
  }

  /**
   * The managers' internal state of a node.
   *
   * @param membership {@code pending} or {@code accepted}
   * @param certificatePem the certificate last issued, then those of other keys the node may hold
   * @param raftId a manager's Raft member name, {@code <node id>.<n>}
   * @param raftAddr host and port of a manager's Raft port
   * @param clusterAddr host and port of the cluster port, as advertised at the join
   * @param downSinceMillis cluster time at which the node was marked down
   * @param observedRole the node's current role
   * @param bootId the kernel's boot id last reported
   * @param probe where a TCP connect can check that the machine is alive
   * @param certificateEndedMillis cluster time at which the certificate last issued was found
   *     expired; empty while it is valid
   * @param network empty until the node has reported on networks
   * @param trust the {@link TrustMark} last reported
   * @param readsFormat the format that the node has reported. Only a leader of 0.6 reads it
   * @param certifiedEpoch the epoch in which the last certificate was issued
   * @param impairment empty while the node's networking works
   * @param demotedEpoch the epoch in which the node was last demoted
   * @param removedImages empty until the node's clean-up has removed an image
   * @param pins details of the data pinned to the node, by the suffix of each pin's label
   * @param move present while pinned data moves away from the node
   * @param specSince a version since which the spec is unchanged, if one is known
   * @param downAt when the node was last marked down; older versions store none
   * @param release see {@link Node#release}
   */
  @RecordBuilder
  public record Bookkeeping(
      String membership,
      Optional<String> certificatePem,
      Optional<String> raftId,
      Optional<String> raftAddr,
      Optional<String> clusterAddr,
      OptionalLong downSinceMillis,
      Role observedRole,
      Optional<String> bootId,
      Optional<ProbeTarget> probe,
      OptionalLong certificateEndedMillis,
      Optional<NodeNetwork> network,
      Optional<String> trust,
      OptionalLong readsFormat,
      OptionalLong certifiedEpoch,
      Optional<Impairment> impairment,
      OptionalLong demotedEpoch,
      Optional<RemovedImages> removedImages,
      Optional<Map<String, PinNote>> pins,
      Optional<DataMove> move,
      OptionalLong specSince,
      Optional<Instant> downAt,
      Optional<Release> release)
      implements NodeBookkeepingBuilder.With {
    public static final String PENDING = "pending";
    public static final String ACCEPTED = "accepted";

    /** An accepted worker of which nothing else is known. */
    public static final Bookkeeping WORKER =
        new Bookkeeping(
            ACCEPTED,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            OptionalLong.empty(),
            Role.WORKER,
            Optional.empty(),
            Optional.empty(),
            OptionalLong.empty(),
            Optional.empty(),
            Optional.empty(),
            OptionalLong.empty(),
            OptionalLong.empty(),
            Optional.empty(),
            OptionalLong.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            OptionalLong.empty(),
            Optional.empty(),
            Optional.empty());

    public Bookkeeping {
      pins = pins.map(Copies::of);
    }

    public Bookkeeping withCertificatePem(String pem) {
      return withCertificatePem(Optional.of(pem));
    }

    public Bookkeeping withRaft(Optional<String> raftId, Optional<String> raftAddr) {
      return with().raftId(raftId).raftAddr(raftAddr).build();
    }

    public Bookkeeping withClusterAddr(String clusterAddr) {
      return withClusterAddr(Optional.of(clusterAddr));
    }

    public Bookkeeping withBootId(String bootId) {
      return withBootId(Optional.of(bootId));
    }

    public Bookkeeping withProbe(ProbeTarget probe) {
      return withProbe(Optional.of(probe));
    }
  }

  /**
   * The target of the TCP connect that checks whether a node's machine is alive.
   *
   * @param address host and port that the node reported; never its Raft port
   * @param answers whether a connect was ever accepted or refused. If not, a timeout proves nothing
   */
  @RecordBuilder
  public record ProbeTarget(String address, boolean answers)
      implements NodeProbeTargetBuilder.With {
    public ProbeTarget answering() {
      return withAnswers(true);
    }
  }

  /** Whether the spec is known to be unchanged since version {@code seen}. */
  public boolean hasSpecOfVersion(long seen) {
    return seen <= version.index() && bookkeeping.specSince().orElse(Long.MAX_VALUE) <= seen;
  }

  public Node withSpecSince(OptionalLong index) {
    return withBookkeeping(bookkeeping.withSpecSince(index));
  }

  public Optional<DataMove> move() {
    return bookkeeping.move();
  }

  public Node withMove(Optional<DataMove> move) {
    return withBookkeeping(bookkeeping.withMove(move));
  }

  public Node withManagerStatus(ManagerStatus managerStatus) {
    return withManagerStatus(Optional.of(managerStatus));
  }
}
