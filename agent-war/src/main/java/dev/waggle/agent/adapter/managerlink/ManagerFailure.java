package dev.waggle.agent.adapter.managerlink;

import dev.waggle.protocol.Fence;
import dev.waggle.protocol.ManagerAddress;
import org.jspecify.annotations.Nullable;

/** A manager could not do what it was asked. */
public abstract sealed class ManagerFailure extends RuntimeException {
  private ManagerFailure(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /** The manager does not respond, or is unavailable for now. Another manager may work. */
  public static final class Unreachable extends ManagerFailure {
    public Unreachable(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }

  public static final class NotLeader extends ManagerFailure {
    private final transient ManagerAddress leader;

    public NotLeader(ManagerAddress leader) {
      super("the leader is " + leader.nodeId() + " at " + leader.addr(), null);
      this.leader = leader;
    }

    public ManagerAddress leader() {
      return leader;
    }
  }

  public static final class NoSession extends ManagerFailure {
    public NoSession(String message) {
      super(message, null);
    }
  }

  /** The manager refuses this node. An operator must act. */
  public static final class Refused extends ManagerFailure {
    public Refused(String message) {
      super(message, null);
    }
  }

  /** The swarm was recreated (restore, {@code --force-new-cluster}) without this node. */
  public static final class LaterEpoch extends ManagerFailure {
    private final long epoch;

    public LaterEpoch(long epoch) {
      super(
          "the swarm was recreated with --force-new-cluster or from a backup (epoch "
              + epoch
              + "): this node joins it after a minute without a leader in its old swarm, unless it has refused that restore",
          null);
      this.epoch = epoch;
    }

    long epoch() {
      return epoch;
    }
  }

  /** This node is no longer part of the swarm. */
  public static final class Removed extends ManagerFailure {
    private final transient Fence fence;

    /**
     * @param fence the manager's Raft log position
     */
    public Removed(Fence fence) {
      super("this node was removed from the swarm", null);
      this.fence = fence;
    }

    Fence fence() {
      return fence;
    }
  }
}
