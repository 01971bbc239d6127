package dev.waggle.agent.app;

import dev.waggle.agent.adapter.managerlink.ManagerClient;
import dev.waggle.agent.adapter.managerlink.SessionEvents;
import dev.waggle.agent.core.node.EpochSteering;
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
final class SessionMail implements SessionEvents, AutoCloseable {
  private final SwarmLink link;
  private final Executor loop;

  /** The node's state as frozen by close. The session still needs it to send its farewell. */
  private volatile Optional<Said> last = Optional.empty();

  private record Said(
      Optional<Hello> hello,
      EpochSteering.Follows follows,
      Heartbeat heartbeat,
      List<ManagerAddress> managers) {}

  SessionMail(SwarmLink link, Executor loop) {
    this.link = link;
    this.loop = loop;
  }

  /** Stops delivery and freezes the state that the session reads. Called on the loop's thread. */
  @Override
  public void close() {
    last =
        Optional.of(new Said(link.hello(), link.follows(), link.heartbeat(), link.knownManagers()));
  }

  /** Runs this on the loop's thread, unless the session is closed by then; any thread. */
  void post(Runnable event) {
    loop.execute(
        () -> {
          if (last.isEmpty()) {
            event.run();
          }
        });
  }

  @Override
  public Optional<Hello> hello() {
    return last.map(Said::hello).orElseGet(link::hello);
  }

  @Override
  public OptionalLong follows(ManagerAddress asked) {
    return last.map(Said::follows).orElseGet(link::follows).at(asked);
  }

  @Override
  public NetworkTable heldTable() {
    return link.heldTable();
  }

  @Override
  public Heartbeat heartbeat() {
    return last.map(Said::heartbeat).orElseGet(link::takeHeartbeat);
  }

  @Override
  public List<ManagerAddress> knownManagers() {
    return last.map(Said::managers).orElseGet(link::knownManagers);
  }

  @Override
  public void opened(ManagerClient.Session open, ManagerMessage.SessionStarted started) {
    Optional<Hello> said = link.hello();
    post(() -> link.opened(open, started, said));
  }

  @Override
  public void told(ManagerClient.Session from, ManagerMessage message) {
    post(() -> link.told(from, message));
  }

  @Override
  public void ended(ManagerClient.Session ended, String why) {
    post(() -> link.ended(ended, why));
  }

  @Override
  public boolean isHeard(Optional<Fence> from) {
    return link.isHeard(from);
  }

  @Override
  public void refusedByLaterEpoch(long epoch, ManagerAddress by) {
    post(() -> link.refusedByLaterEpoch(epoch, by));
  }

  @Override
  public void unlisted() {
    post(() -> link.noteUnlisted(true));
  }

  @Override
  public void removed() {
    post(link::removed);
  }
}
