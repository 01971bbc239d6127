package dev.waggle.manager.core.state.slot;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.policy.LocalVolumes;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.service.RestartCondition;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.spec.volume.MountType;
import java.util.Optional;

/**
 * What becomes of the tasks on a node. Only what is written in the state counts: a node that merely
 * has no session keeps its tasks.
 */
public final class NodeStanding {
  /**
   * Message of a node that is Down by its own word. The stored state says it by this text alone,
   * also that of released versions: it never changes.
   */
  public static final String LEFT = "the node has left the swarm";

  /** Stored, too: by it any leader knows that the wait for this start has begun. */
  public static final String STARTING = "the node is starting, its tasks run on";

  /** Stored, too: the node has had no session since the swarm was restored from a backup. */
  public static final String AWAITED = "the swarm was restored, and waits for this node to rejoin";

  /** Stored, too: the node has announced a reboot or a poweroff, and still reports. */
  public static final String SHUTTING_DOWN = "the machine is shutting down";

  private NodeStanding() {}

  /** It may run tasks, and use addresses, that the restored swarm does not know. */
  public static boolean isAwaited(Node node) {
    return node.status().message().filter(AWAITED::equals).isPresent();
  }

  /**
   * The swarm was restored, and the node has not been part of it since. One that is Down has been
   * if it has a certificate of this epoch.
   */
  public static boolean missesRestore(ClusterState state, Node node) {
    Optional<Cluster.Bookkeeping> restored =
        state.cluster().map(Cluster::bookkeeping).filter(kept -> kept.restoration().isPresent());
    return restored.isPresent()
        && (isAwaited(node)
            || node.status().state() == NodeState.DOWN
                && !hasLeft(state, node.id())
                && node.bookkeeping().certifiedEpoch().orElse(0) != restored.get().epoch());
  }

  /** It has not left, and has followed the last restore. */
  public static boolean isMember(ClusterState state, Node node) {
    return !hasLeft(state, node.id()) && !missesRestore(state, node);
  }

  /** It was killed, and has announced its next start. */
  public static boolean isStarting(Node node) {
    return node.status().message().filter(STARTING::equals).isPresent();
  }

  /** Nobody can tell what runs there: the node is Down or was removed. */
  public static boolean isLost(ClusterState state, NodeId node) {
    Optional<Node> found = state.nodes().get(node);
    return found.isEmpty() || found.get().status().state() == NodeState.DOWN;
  }

  /** It stops what it runs, and tells nobody when that has ended. */
  public static boolean hasLeft(ClusterState state, NodeId node) {
    return state
        .nodes()
        .get(node)
        .filter(found -> found.status().state() == NodeState.DOWN)
        .filter(found -> found.status().message().filter(LEFT::equals).isPresent())
        .isPresent();
  }

  /** Its tasks must be replaced: it is lost or drained. A paused node keeps them. */
  public static boolean losesTasks(ClusterState state, NodeId node) {
    return isLost(state, node)
        || state
            .nodes()
            .get(node)
            .filter(found -> found.spec().availabilityOrDefault() == Availability.DRAIN)
            .isPresent();
  }

  public static boolean shutsDown(ClusterState state, NodeId node) {
    return state
        .nodes()
        .get(node)
        .flatMap(found -> found.status().message())
        .filter(SHUTTING_DOWN::equals)
        .isPresent();
  }

  /** Whether the task must be replaced because of its node. */
  public static boolean mustLeave(ClusterState state, Task task) {
    return task.nodeId().filter(node -> losesTasks(state, node)).isPresent()
        || isHandedOver(state, task);
  }

  /**
   * Whether its machine shuts down, and it can run elsewhere. One with local data stays, pinned or
   * not: the machine may be back before it is Down, as when it is the only manager. So does one
   * that would get no successor.
   */
  public static boolean isHandedOver(ClusterState state, Task task) {
    if (task.nodeId().filter(node -> shutsDown(state, node)).isEmpty()) {
      return false;
    }
    TaskData data = new TaskData(state, task);
    TaskSpec spec = state.specOf(task).map(RetainedSpec::taskTemplate).orElse(TaskSpec.EMPTY);
    // With its container a node reports the image's volumes.
    boolean knowsVolumes =
        task.status().containerStatus().filter(own -> !own.containerId().isEmpty()).isPresent();
    boolean hasData =
        (!knowsVolumes && data.isSoleWriter())
            || !data.mounted().isEmpty()
            || spec.containerOrEmpty().mountsOrEmpty().stream().anyMatch(NodeStanding::mayHoldData);
    return data.service().filter(Place::isOnNodes).isEmpty()
        && spec.restartOrDefault().conditionOrDefault() != RestartCondition.NONE
        && (!hasData || TaskData.ignoresPins(data.policies()));
  }

  /** Also of the kinds that cannot be pinned. */
  private static boolean mayHoldData(Mount mount) {
    String source = mount.source().orElse("");
    return mount.kind().equals(Optional.of(MountType.BIND))
        ? !mount.readOnly().orElse(false) && !source.endsWith(".sock")
        : LocalVolumes.isOfPlugin(mount) || (LocalVolumes.isLocal(mount) && source.contains("{{"));
  }
}
