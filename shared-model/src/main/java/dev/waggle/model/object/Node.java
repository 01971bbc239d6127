package dev.waggle.model.object;

import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Copies;
import dev.waggle.model.meta.Feature;
import dev.waggle.model.meta.Version;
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

  /** Name by which people know it; empty until it has reported. */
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

  /** Whether it is a manager, or is to become one. */
  public boolean mayLead() {
    return role() == Role.MANAGER || spec.wantedRole() == Role.MANAGER;
  }

  /** Whether the version that it last reported has the feature. */
  public boolean supports(Feature feature) {
    // The features without a format came with the version that reports its trust.
    return feature.hasFormat()
        ? bookkeeping.readsFormat().orElse(0) >= feature.format()
        : bookkeeping.trust().isPresent();
  }

  /**
   * What only managers know of a node.
   *
   * @param membership {@code pending} or {@code accepted}
   * @param certificatePem the certificate last issued, then those of other keys that it may hold
   * @param raftId member of the log, {@code <node id>.<n>}
   * @param raftAddr address with port of that member
   * @param clusterAddr address with port of its cluster port, as it advertised it when it joined
   * @param downSinceMillis cluster time at which it was found down
   * @param observedRole the role it has now
   * @param bootId the kernel's boot id last reported
   * @param probe where its kernel can be asked for a sign of life
   * @param certificateEndedMillis cluster time at which the certificate last issued was found
   *     ended; empty as long as it is valid
   * @param network empty until it has reported on networks
   * @param trust the {@link TrustMark} last reported; older versions report none
   * @param readsFormat the newest format of the state that it last reported to read; older versions
   *     report none
   * @param certifiedEpoch the epoch in which the last certificate was issued; older versions drop
   *     it, which only makes the check of keys more lenient
   * @param impairment empty while nothing is wrong with its part in networks
   * @param demotedEpoch the epoch in which it was last demoted; older versions drop it, and then an
   *     old manager keeps its log until it leaves
   * @param removedImages empty until its clean-up has removed one
   * @param pins by the end of their labels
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
      Optional<Map<String, PinNote>> pins)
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
   * Where a bare connect asks the node's kernel for a sign of life.
   *
   * @param address host and port that the node reported; never its Raft port
   * @param answers whether it has ever answered, accepting or refusing; one that never did says
   *     nothing by being silent
   */
  @RecordBuilder
  public record ProbeTarget(String address, boolean answers)
      implements NodeProbeTargetBuilder.With {
    public ProbeTarget answering() {
      return withAnswers(true);
    }
  }

  public Node withManagerStatus(ManagerStatus managerStatus) {
    return withManagerStatus(Optional.of(managerStatus));
  }
}
