package dev.waggle.agent.app;

import dev.waggle.agent.core.node.Effect;
import dev.waggle.agent.core.node.NodeTasks;
import dev.waggle.agent.core.node.Tick;
import dev.waggle.dispatch.Fence;
import dev.waggle.dispatch.NodeIdentity;
import dev.waggle.model.id.NodeId;
import dev.waggle.node.BootId;
import dev.waggle.node.LastLeader;
import dev.waggle.node.RefusedRestores;
import dev.waggle.node.RefusedRestores.Refusal;
import dev.waggle.node.RestoredManager;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Which epoch the agent follows, given what the node's manager part has decided about restores.
 * Confined to the loop's thread.
 */
final class EpochChoice {
  private static final Logger LOG = System.getLogger(EpochChoice.class.getName());
  private static final long READ_MILLIS = 1_000;
  private static final long NOTE_MILLIS = 10_000;

  private final Path data;
  private final NodeTasks tasks;
  private final SwarmLink swarm;
  private Optional<RefusedRestores> refused = Optional.empty();
  private Optional<RestoredManager> called = Optional.empty();
  private OptionalLong offered = OptionalLong.empty();
  private long readAtMillis = Long.MIN_VALUE;
  private long noteAtMillis = Long.MIN_VALUE;

  EpochChoice(Path data, NodeTasks tasks, SwarmLink swarm) {
    this.data = data;
    this.tasks = tasks;
    this.swarm = swarm;
  }

  /** A manager of that later epoch answers. */
  void offered(long epoch, Tick now) {
    if (refusal(epoch).isEmpty()) {
      offered = OptionalLong.of(epoch);
      tasks.refusedByLaterEpoch(now);
    }
  }

  /** The leader of the session has spoken. */
  void heard(NodeId self, Tick now) {
    Optional<Fence> held = tasks.work().highest().filter(any -> tasks.sequence() > 0);
    if (held.isPresent() && now.millis() >= noteAtMillis) {
      noteAtMillis = now.millis() + NOTE_MILLIS;
      try {
        LastLeader.file(data)
            .write(
                new LastLeader(
                    LastLeader.FORMAT, self, held.get().epoch(), Instant.now(), BootId.read()));
      } catch (IOException e) {
        LOG.log(Level.DEBUG, "cannot save when the leader was last heard: {0}", e.toString());
      }
    }
  }

  /** Tells the session whom to ask. Returns what is to be stored if the node goes back. */
  List<Effect> steer(Optional<NodeIdentity> self, Tick now) {
    if (now.millis() >= readAtMillis || self.isPresent() != refused.isPresent()) {
      readAtMillis = now.millis() + READ_MILLIS;
      refused = self.map(node -> RefusedRestores.read(data, node.nodeId()));
      called =
          self.flatMap(node -> RestoredManager.read(data, node.nodeId(), tasks.work().highest()));
    }
    if (offered.isPresent() && refusal(offered.getAsLong()).isPresent()) {
      offered = OptionalLong.empty();
      tasks.stayInEpoch();
    }
    Optional<RefusedRestores.WayBack> back =
        tasks.work().highest().flatMap(held -> refusal(held.epoch())).flatMap(Refusal::back);
    List<Effect> effects = back.map(way -> tasks.goBack(way.epoch())).orElse(List.of());
    OptionalLong only = followed(self, now);
    swarm.follows(only.isPresent() ? only : named());
    // Without a limit the agent would also take a refused restore at an old manager's address.
    swarm.shun(only.isEmpty() && called.isPresent() ? refusedAddresses() : Set.of());
    back.ifPresent(
        way -> {
          LOG.log(
              Level.INFO, "this node goes back to the swarm of manager {0}", way.manager().addr());
          swarm.turnTo(way.manager());
        });
    return effects;
  }

  /** A swarm that was made anew on this node is followed at once, unless the node goes back. */
  private OptionalLong followed(Optional<NodeIdentity> self, Tick now) {
    OptionalLong only = tasks.follows(now);
    boolean madeHere =
        self.map(node -> node.epoch().count())
            .filter(own -> own > only.orElse(Long.MAX_VALUE) && refusal(own).isEmpty())
            .isPresent();
    return madeHere ? OptionalLong.empty() : only;
  }

  /** A restored manager that has seen the original swarm takes only nodes that name its epoch. */
  private OptionalLong named() {
    return called.filter(RestoredManager::asked).stream()
        .mapToLong(RestoredManager::epoch)
        .findFirst();
  }

  private Set<String> refusedAddresses() {
    return refused.stream()
        .flatMap(all -> all.refusals().stream())
        .map(Refusal::addr)
        .collect(Collectors.toSet());
  }

  private Optional<Refusal> refusal(long epoch) {
    return refused.flatMap(all -> all.of(epoch));
  }

  /** What the leader is told of a refused restore. */
  Optional<String> remark() {
    return refused.flatMap(all -> all.remark(Instant.now()));
  }
}
