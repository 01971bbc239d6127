package dev.waggle.dispatch;

import dev.waggle.dispatch.network.NetworkReport;
import dev.waggle.dispatch.network.TableDigest;
import dev.waggle.dispatch.volume.VolumeOutcome;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Copies;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.node.NodeDescription;
import dev.waggle.model.usage.UsageReport;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** What an agent says to the leader. */
public sealed interface AgentMessage {
  /** Number of the form of all messages; a manager that does not know it refuses the session. */
  int FORMAT = 1;

  /**
   * Opens a session.
   *
   * @param processId random, made at each start of the agent's process
   * @param bootId the kernel's; empty where there is none
   * @param probeAddress host and port where the node's kernel answers a connect, accepted or not
   * @param life the only life of the swarm whose managers it follows now, as the number of its
   *     epoch; empty if it follows any, as older versions do
   * @param trust the mark of the credentials on its disk; empty from older versions
   * @param readsFormat the newest format of the state that its version reads; empty from older
   *     versions
   * @param table of the network table that it holds; empty if it wants the whole, and from older
   *     versions
   */
  @RecordBuilder
  record Hello(
      int format,
      NodeId nodeId,
      String processId,
      Optional<String> bootId,
      Optional<String> probeAddress,
      NodeDescription description,
      OptionalLong life,
      Optional<String> trust,
      OptionalLong readsFormat,
      Optional<TableDigest> table)
      implements AgentMessage, AgentMessageHelloBuilder.With {

    /** One of this version that follows whoever leads. */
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
          Optional.empty());
    }

    /** The same from a node that follows that life only. */
    public Hello following(OptionalLong only) {
      return withLife(only);
    }
  }

  /**
   * Keeps a session alive.
   *
   * @param sequence of the last assignment message that was taken
   * @param refused what was held when a message from below it was refused; empty if none was
   * @param notReady why the node can take no task now; empty if it can
   * @param beside other nodes of which the engine has containers, in the order of their ids
   * @param remark what the operator is to know though the node can take tasks; empty for nothing,
   *     and from older versions
   * @param network empty from older versions, and until the agent has checked its host
   * @param faults empty for none, and from older versions
   * @param images empty while it has no question, and from older versions
   * @param usage empty unless there is a new sample, and from older versions
   * @param patience how long the agent waits for a silent assignment stream; empty for 3 s, and
   *     from older versions
   * @param volumes empty without news of them, and from older versions
   */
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
      Optional<List<VolumeOutcome>> volumes)
      implements AgentMessage {
    /** A manager refuses more: it parses on a thread that other connections need. */
    public static final int MOST_BYTES = 256 << 10;

    public Heartbeat {
      beside = Copies.of(beside);
    }

    /** One without faults. */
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
          Optional.empty());
    }

    /** The same with what keeps the node from serving. */
    public Heartbeat with(NodeFaults found) {
      Optional<NodeFaults> any = Optional.of(found).filter(some -> !some.equals(NodeFaults.NONE));
      return new Heartbeat(
          sequence, refused, notReady, beside, remark, network, any, images, usage, patience,
          volumes);
    }

    public Heartbeat asking(Optional<ImageQuestion> question) {
      return new Heartbeat(
          sequence, refused, notReady, beside, remark, network, faults, question, usage, patience,
          volumes);
    }

    public Heartbeat reporting(Optional<UsageReport> sample) {
      return new Heartbeat(
          sequence, refused, notReady, beside, remark, network, faults, images, sample, patience,
          volumes);
    }

    public Heartbeat waiting(Optional<Duration> limit) {
      return new Heartbeat(
          sequence, refused, notReady, beside, remark, network, faults, images, usage, limit,
          volumes);
    }

    public Heartbeat answering(List<VolumeOutcome> outcomes) {
      return new Heartbeat(
          sequence,
          refused,
          notReady,
          beside,
          remark,
          network,
          faults,
          images,
          usage,
          patience,
          Optional.of(outcomes).filter(all -> !all.isEmpty()));
    }

    /** One that says nothing of networks. */
    public Heartbeat(
        long sequence,
        Optional<Fence> refused,
        Optional<String> notReady,
        List<NodeId> beside,
        Optional<String> remark) {
      this(sequence, refused, notReady, beside, remark, Optional.empty());
    }

    /** One without a remark. */
    public Heartbeat(
        long sequence, Optional<Fence> refused, Optional<String> notReady, List<NodeId> beside) {
      this(sequence, refused, notReady, beside, Optional.empty());
    }
  }

  /**
   * Newest statuses. Each session begins with one that names every task the agent has.
   *
   * @param full whether it does. No manager reads it; it stays in the form that released managers
   *     know.
   * @param farewell why this is the last that is heard of the agent; empty if it is not. Older
   *     managers pass over it.
   * @param shutdown whether it stops because its machine does. More reports follow. Older managers
   *     see only the farewell
   */
  record Statuses(
      boolean full,
      List<TaskStatusUpdate> updates,
      Optional<Farewell> farewell,
      Optional<Boolean> shutdown)
      implements AgentMessage {
    public Statuses {
      updates = Copies.of(updates);
    }

    public Statuses(boolean full, List<TaskStatusUpdate> updates, Optional<Farewell> farewell) {
      this(full, updates, farewell, Optional.empty());
    }

    /** Not the last. */
    public Statuses(boolean full, List<TaskStatusUpdate> updates) {
      this(full, updates, Optional.empty());
    }

    public Statuses announcingShutdown() {
      return new Statuses(full, updates, Optional.of(Farewell.STOPPING), Optional.of(true));
    }
  }
}
