package dev.waggle.manager.app.backup;

import dev.waggle.manager.core.membership.backup.LeaderAfterRestore;
import dev.waggle.manager.core.membership.backup.RejoinRule;
import dev.waggle.manager.core.membership.backup.RejoinRule.Decision;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.id.NodeId;
import dev.waggle.node.AgentDirectory;
import dev.waggle.node.LastLeader;
import dev.waggle.node.RestoreFiles;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.Followed;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.RefusedRestores;
import dev.waggle.protocol.RestoredManager;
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
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Stores which restored swarms have called on this node to rejoin, and which it has refused. Each
 * restore from a backup raises the swarm's epoch. Thread-safe.
 */
final class RejoinFiles {
  private static final Logger LOG = System.getLogger(RejoinFiles.class.getName());
  private static final Duration AGENT_TIMEOUT = Duration.ofSeconds(20);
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
  long agentEpoch() {
    return agent.fence().map(Fence::epoch).orElse(0L);
  }

  void awaitEpochBelow(long epoch) {
    long end = System.nanoTime() + AGENT_TIMEOUT.toNanos();
    while (agentEpoch() >= epoch) {
      if (System.nanoTime() - end > 0 || Thread.currentThread().isInterrupted()) {
        throw RejectedException.unavailable(
            "this node has begun to go back, but its agent is slow or cannot write to its disk: run the command again");
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
  }

  List<ManagerAddress> managers(NodeIdentity self) {
    return Stream.concat(agent.managers().stream(), self.managers().stream()).distinct().toList();
  }

  Optional<RestoredManager> pendingRestore(NodeId self) {
    return RestoreFiles.pending(data, self, agent.fence());
  }

  RefusedRestores refusedRestores(NodeId self) {
    return RestoreFiles.refused(data, self);
  }

  /** Judges by the last leader contact whether the old swarm ran on after the restore. */
  LeaderAfterRestore outlived(NodeId self, Followed.Call call) {
    Instant now = Instant.now();
    return LastLeader.file(data)
        .read()
        .filter(last -> last.node().equals(self) && last.epoch() == agentEpoch())
        .map(last -> LeaderAfterRestore.of(call, last.corrected(now), !last.isOfThisBoot(), now))
        .orElse(LeaderAfterRestore.NO);
  }

  RejoinRule rule(NodeId self) {
    return new RejoinRule(agentEpoch(), pendingRestore(self), refusedRestores(self));
  }

  /** Returns whether the local files alone decide the call. Throws if it is rejected. */
  synchronized boolean decideLocally(RestoredManager restored, LeaderAfterRestore outlived) {
    Optional<Decision> decision = rule(restored.node()).precheck(restored, outlived, Instant.now());
    decision.ifPresent(this::perform);
    return decision.isPresent();
  }

  /** Reads, decides and writes under one lock. Throws the decision's rejection. */
  synchronized void apply(NodeId self, Function<RejoinRule, Decision> step) {
    perform(step.apply(rule(self)));
  }

  private void perform(Decision decision) {
    if (decision.forgetCall()) {
      write(() -> RestoreFiles.deletePending(data));
    }
    decision.refused().ifPresent(next -> write(() -> RestoreFiles.write(data, next)));
    decision.acceptedCall().ifPresent(this::store);
    if (decision.rejection().isPresent()) {
      throw new RejectedException(decision.rejection().get());
    }
  }

  private void store(RestoredManager restored) {
    write(() -> RestoreFiles.write(data, restored));
    LOG.log(
        Level.INFO,
        "the swarm was restored at "
            + restored.manager().addr()
            + "; this node rejoins it after a minute without a leader in its old swarm");
  }

  private void write(Write change) {
    try {
      change.run();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write to " + data, e);
    }
  }
}
