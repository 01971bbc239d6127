package dev.waggle.agent.app;

import dev.waggle.agent.adapter.managerlink.ManagerClient;
import dev.waggle.agent.adapter.managerlink.SessionEvents;
import dev.waggle.agent.core.node.EpochFollower;
import dev.waggle.protocol.AgentMessage.Heartbeat;
import dev.waggle.protocol.AgentMessage.Hello;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.network.NetworkTable;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executor;

/**
 * Passes events from one session's threads to the loop. Events still queued when it is closed are
 * dropped: the node may have left that swarm, and would mistake them for the next swarm's.
 */
final class SessionMailbox implements SessionEvents, AutoCloseable {
  private final SwarmLink link;
  private final Executor loop;

  /** The node's state at close. The session still needs it to report that it stops or leaves. */
  private volatile Optional<FrozenState> frozen = Optional.empty();

  private record FrozenState(
      Optional<Hello> hello,
      EpochFollower.EpochFilter follows,
      Heartbeat heartbeat,
      List<ManagerAddress> managers) {}

  SessionMailbox(SwarmLink link, Executor loop) {
    this.link = link;
    this.loop = loop;
  }

  /** Stops delivery and freezes the state that the session reads. Called on the loop's thread. */
  @Override
  public void close() {
    frozen =
        Optional.of(
            new FrozenState(link.hello(), link.follows(), link.heartbeat(), link.knownManagers()));
  }

  /** Runs this on the loop's thread, unless the session is closed by then; any thread. */
  void post(Runnable event) {
    loop.execute(() -> {
      if (frozen.isEmpty()) {
        event.run();
      }
    });
  }

  @Override
  public Optional<Hello> hello() {
    return frozen.map(FrozenState::hello).orElseGet(link::hello);
  }

  @Override
  public OptionalLong maxEpoch(ManagerAddress manager) {
    return frozen.map(FrozenState::follows).orElseGet(link::follows).at(manager);
  }

  @Override
  public NetworkTable networkTable() {
    return link.heldTable();
  }

  @Override
  public Heartbeat heartbeat() {
    return frozen.map(FrozenState::heartbeat).orElseGet(link::takeHeartbeat);
  }

  @Override
  public List<ManagerAddress> knownManagers() {
    return frozen.map(FrozenState::managers).orElseGet(link::knownManagers);
  }

  @Override
  public void onOpened(ManagerClient.Session open, ManagerMessage.SessionStarted started) {
    Optional<Hello> sent = link.hello();
    post(() -> link.onOpened(open, started, sent));
  }

  @Override
  public void onMessage(ManagerClient.Session from, ManagerMessage message) {
    post(() -> link.onMessage(from, message));
  }

  @Override
  public void onEnded(ManagerClient.Session ended, String why) {
    post(() -> link.onEnded(ended, why));
  }

  @Override
  public boolean isCurrent(Fence from) {
    return link.isCurrent(from);
  }

  @Override
  public void refusedByLaterEpoch(long epoch, ManagerAddress by) {
    post(() -> link.refusedByLaterEpoch(epoch, by));
  }

  @Override
  public void onKeyUnlisted() {
    post(() -> link.saveKeyRefused(true));
  }

  @Override
  public void onRemoved() {
    post(link::onRemoved);
  }
}
