package dev.waggle.agent.app;

import dev.waggle.agent.core.node.Effect;
import dev.waggle.agent.core.node.EpochFollower;
import dev.waggle.agent.core.node.NodeTasks;
import dev.waggle.agent.core.node.Tick;
import dev.waggle.model.id.NodeId;
import dev.waggle.node.LastLeader;
import dev.waggle.node.RestoreFiles;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.NodeIdentity;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Connects {@link EpochFollower} to the disk and the session. A new epoch begins when the swarm is
 * restored or recreated. Confined to the loop's thread.
 */
final class EpochChoice {
  private static final Logger LOG = System.getLogger(EpochChoice.class.getName());

  private final Path dataDir;
  private final NodeTasks tasks;
  private final SwarmLink swarm;
  private final EpochFollower follower;

  EpochChoice(Path dataDir, NodeTasks tasks, SwarmLink swarm) {
    this.dataDir = dataDir;
    this.tasks = tasks;
    this.swarm = swarm;
    this.follower = new EpochFollower(tasks);
  }

  void onLaterEpoch(long epoch, ManagerAddress by, Tick now) {
    follower.onLaterEpoch(epoch, by, now);
  }

  /** Whether the message comes from a swarm that this node has refused. */
  boolean rejects(ManagerMessage message, NodeId self) {
    return follower.rejects(message, () -> RestoreFiles.refused(dataDir, self));
  }

  void onLeaderMessage(NodeId self, Tick now) {
    OptionalLong epoch = follower.onLeaderMessage(now);
    if (epoch.isPresent()) {
      try {
        LastLeader.file(dataDir).write(LastLeader.now(self, epoch.getAsLong()));
      } catch (IOException e) {
        LOG.log(Level.DEBUG, "cannot save when the leader was last heard: {0}", e.toString());
      }
    }
  }

  /** Picks the managers to follow. Returns the effects of going back to an earlier epoch. */
  List<Effect> chooseManagers(Optional<NodeIdentity> self, Tick now) {
    if (follower.isReadDue(self.isPresent(), now)) {
      follower.setRestores(
          self.map(node -> RestoreFiles.refused(dataDir, node.nodeId())),
          self.flatMap(
              node -> RestoreFiles.pending(dataDir, node.nodeId(), tasks.work().highest())),
          now);
    }
    EpochFollower.Choice choice =
        follower.chooseManagers(self.map(node -> node.epoch().count()), now);
    swarm.follows(choice.follows());

    choice.switchTo().ifPresent(this::switchTo);
    return choice.effects();
  }

  private void switchTo(ManagerAddress manager) {
    LOG.log(Level.INFO, "this node goes back to the swarm of manager {0}", manager.addr());
    swarm.switchTo(manager);
  }

  /** Returns the status note that tells the leader of a refused restore. */
  Optional<String> remark() {
    return follower.remark(Instant.now());
  }
}
