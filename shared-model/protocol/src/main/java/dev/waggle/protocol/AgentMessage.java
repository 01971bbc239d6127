package dev.waggle.protocol;

import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Copies;
import dev.waggle.model.meta.Release;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.node.NodeDescription;
import dev.waggle.model.usage.UsageReport;
import dev.waggle.protocol.network.NetworkReport;
import dev.waggle.protocol.network.TableDigest;
import dev.waggle.protocol.volume.VolumeOutcome;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** A message from an agent to the leader. */
public sealed interface AgentMessage {
  /** The protocol version. A manager refuses a session with an unknown one. */
  int FORMAT = 1;

  /**
   * Opens a session.
   *
   * @param processId random, generated at each start of the agent's process
   * @param bootId the kernel's boot id, if it has one
   * @param probeAddress host and port where the node's kernel accepts or refuses a TCP connect
   * @param epoch the only {@link Epoch} whose managers the agent follows now; empty for any
   * @param trust the digest of the CA certificates on the node's disk, for root rotations
   * @param readsFormat the newest state format that the node's version reads
   * @param table the digest of the network table that the agent holds; empty to get the whole table
   * @param version the release that the node runs; 0.6 says none
   */
  @RecordBuilder
  record Hello(
      int format,
      NodeId nodeId,
      String processId,
      Optional<String> bootId,
      Optional<String> probeAddress,
      NodeDescription description,
      OptionalLong epoch,
      Optional<String> trust,
      OptionalLong readsFormat,
      Optional<TableDigest> table,
      Optional<Release> version)
      implements AgentMessage, AgentMessageHelloBuilder.With {

    /** Creates the hello of a current agent that follows a leader of any epoch. */
    public Hello(
        int format,
        NodeId nodeId,
        String processId,
        Optional<String> bootId,
        Optional<String> probeAddress,
        NodeDescription description) {
      this(
          format,
          nodeId,
          processId,
          bootId,
          probeAddress,
          description,
          OptionalLong.empty(),
          Optional.empty(),
          OptionalLong.of(Cluster.FORMAT),
          Optional.empty(),
          Optional.of(Release.CURRENT));
    }
  }

  /**
   * Keeps a session alive.
   *
   * @param sequence the number of the last assignment message that the agent accepted
   * @param refused the agent's fence, if it refused a message with a lower one
   * @param notReady why the node cannot accept tasks now; empty if it can
   * @param beside other nodes that have containers on the same engine, sorted by id
   * @param remark a warning for the operator that does not keep the node from accepting tasks
   * @param network empty until the agent has checked its host
   * @param faults empty if there are none
   * @param images the pending query for unused images, if any
   * @param usage empty unless there is a new sample
   * @param patience the agent's idle timeout on the assignment stream; empty means 3 s
   * @param volumes new outcomes of cluster volume orders, if any
   * @param pulls the progress and results of pull orders, if any
   */
  @RecordBuilder
  record Heartbeat(
      long sequence,
      Optional<Fence> refused,
      Optional<String> notReady,
      List<NodeId> beside,
      Optional<String> remark,
      Optional<NetworkReport> network,
      Optional<NodeFaults> faults,
      Optional<ImageQuestion> images,
      Optional<UsageReport> usage,
      Optional<Duration> patience,
      Optional<List<VolumeOutcome>> volumes,
      Optional<List<PullReport>> pulls)
      implements AgentMessage, AgentMessageHeartbeatBuilder.With {
    /** Limits the size, because a manager parses heartbeats on a thread shared by connections. */
    public static final int MAX_BYTES = 256 << 10;

    public Heartbeat {
      beside = Copies.of(beside);
    }

    public Heartbeat(
        long sequence,
        Optional<Fence> refused,
        Optional<String> notReady,
        List<NodeId> beside,
        Optional<String> remark,
        Optional<NetworkReport> network) {
      this(
          sequence,
          refused,
          notReady,
          beside,
          remark,
          network,
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty());
    }

    public Heartbeat withFaults(NodeFaults found) {
      return withFaults(Optional.of(found).filter(some -> !some.equals(NodeFaults.NONE)));
    }

    public Heartbeat withTimeout(Optional<Duration> limit) {
      return withPatience(limit);
    }

    public Heartbeat withVolumes(List<VolumeOutcome> outcomes) {
      return withVolumes(Optional.of(outcomes).filter(all -> !all.isEmpty()));
    }

    public Heartbeat withPulls(List<PullReport> reports) {
      return withPulls(Optional.of(reports).filter(all -> !all.isEmpty()));
    }

    public Heartbeat(
        long sequence,
        Optional<Fence> refused,
        Optional<String> notReady,
        List<NodeId> beside,
        Optional<String> remark) {
      this(sequence, refused, notReady, beside, remark, Optional.empty());
    }

    public Heartbeat(
        long sequence, Optional<Fence> refused, Optional<String> notReady, List<NodeId> beside) {
      this(sequence, refused, notReady, beside, Optional.empty());
    }
  }

  /**
   * Reports task statuses. The first report of a session lists all of the agent's tasks.
   *
   * @param full whether all tasks are listed. Unused, but part of the released format
   * @param stopNotice why the agent is about to go away, if it is
   * @param shutdown whether the agent stops because its machine shuts down. More reports follow
   */
  record Statuses(
      boolean full,
      List<TaskStatusUpdate> updates,
      Optional<StopNotice> stopNotice,
      Optional<Boolean> shutdown)
      implements AgentMessage {
    public Statuses {
      updates = Copies.of(updates);
    }

    public Statuses(boolean full, List<TaskStatusUpdate> updates, Optional<StopNotice> stopNotice) {
      this(full, updates, stopNotice, Optional.empty());
    }

    public Statuses(boolean full, List<TaskStatusUpdate> updates) {
      this(full, updates, Optional.empty());
    }

    public Statuses announcingShutdown() {
      return new Statuses(full, updates, Optional.of(StopNotice.STOPPING), Optional.of(true));
    }
  }
}
