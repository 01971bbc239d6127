package dev.waggle.manager.app.backup;

import dev.waggle.dispatch.Fence;
import dev.waggle.dispatch.Followed;
import dev.waggle.dispatch.ManagerAddress;
import dev.waggle.dispatch.NodeIdentity;
import dev.waggle.manager.core.backup.Outlived;
import dev.waggle.manager.core.decision.RejectedException;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.model.id.NodeId;
import dev.waggle.node.AgentDirectory;
import dev.waggle.node.LastLeader;
import dev.waggle.node.RefusedRestores;
import dev.waggle.node.RefusedRestores.Refusal;
import dev.waggle.node.RefusedRestores.WayBack;
import dev.waggle.node.RestoredManager;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** What a node keeps on its disk about restores. Thread-safe. */
final class RejoinFiles {
  private static final Logger LOG = System.getLogger(RejoinFiles.class.getName());
  private static final Duration AGENT_TURNS = Duration.ofSeconds(20);
  private static final Duration POLL = Duration.ofMillis(100);

  private final Path data;
  private final AgentDirectory agent;

  private interface Write {
    void run() throws IOException;
  }

  RejoinFiles(Path data) {
    this.data = data;
    this.agent = new AgentDirectory(data);
  }

  /** The epoch that the agent follows; 0 before its first session. */
  long heldEpoch() {
    return agent.fence().map(Fence::epoch).orElse(0L);
  }

  /** Blocks until the agent has left that epoch. */
  void awaitEpochBelow(long epoch) {
    long end = System.nanoTime() + AGENT_TURNS.toNanos();
    while (heldEpoch() >= epoch) {
      if (System.nanoTime() - end > 0 || Thread.currentThread().isInterrupted()) {
        throw new RejectedException(
            Rejection.unavailable(
                "this node has begun to go back, but its agent is slow or cannot write to its disk: run the command again"));
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
  }

  List<ManagerAddress> managers(NodeIdentity self) {
    return Stream.concat(agent.managers().stream(), self.managers().stream()).distinct().toList();
  }

  Optional<RestoredManager> called(NodeId self) {
    return RestoredManager.read(data, self, agent.fence());
  }

  RefusedRestores refused(NodeId self) {
    return RefusedRestores.read(data, self);
  }

  /** By when the agent last heard the leader of its epoch; no, if that is not known. */
  Outlived outlived(NodeId self, Followed.Call call) {
    return LastLeader.file(data)
        .read()
        .filter(last -> last.node().equals(self) && last.epoch() == heldEpoch())
        .map(last -> Outlived.of(call, last.at(), !last.isOfThisBoot(), Instant.now()))
        .orElse(Outlived.NO);
  }

  /** Lets the agent try that manager. Of two that call, all nodes choose the same. */
  synchronized void accept(NodeIdentity self, RestoredManager restored) {
    Optional<RestoredManager> known = called(self.nodeId());
    RefusedRestores refused = refused(self.nodeId());
    if (!restored.asked()) {
      if (known.filter(one -> one.asked() && one.epoch() == restored.epoch()).isPresent()) {
        return;
      }
      refused.of(restored.epoch()).ifPresent(RejoinFiles::refuseAgain);
      if (known.filter(one -> one.epoch() > restored.epoch()).isPresent()) {
        throw new RejectedException(
            Rejection.conflict(
                "a manager of a later restore has called this node: use that one, or restore again"));
      }
    } else if (refused.of(restored.epoch()).isPresent()) {
      write(() -> refused.without(restored.epoch()).write(data));
    }
    if (known.equals(Optional.of(restored))) {
      return;
    }
    write(() -> restored.write(data));
    LOG.log(
        Level.INFO,
        "the swarm was restored at "
            + restored.manager().addr()
            + "; this node rejoins it after a minute without a leader in its old swarm");
  }

  static void refuseAgain(Refusal earlier) {
    throw new RejectedException(
        Rejection.conflict(
            "this node has refused this restore, because its own swarm was running. If that swarm is lost now, restore again, or run on this node: waggle rejoin "
                + earlier.addr()));
  }

  /** The agent does not try the manager of that epoch until it calls again. */
  synchronized void forgetCall(NodeId self, long epoch) {
    if (called(self).filter(known -> known.epoch() > epoch).isEmpty()) {
      write(() -> RestoredManager.delete(data));
    }
  }

  /** The node follows that epoch only after {@code waggle rejoin}. */
  synchronized void refuse(NodeId self, long epoch, String addr, Optional<WayBack> back) {
    forgetCall(self, epoch); // first: it needs no free space
    RefusedRestores refused = refused(self);
    if (back.isPresent() || refused.of(epoch).isEmpty()) {
      write(() -> refused.with(new Refusal(epoch, addr, Instant.now(), back)).write(data));
    }
  }

  private void write(Write change) {
    try {
      change.run();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write to " + data, e);
    }
  }
}
