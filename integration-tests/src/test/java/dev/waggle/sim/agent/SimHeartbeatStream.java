package dev.waggle.sim.agent;

import dev.waggle.node.HeartbeatCodec;
import dev.waggle.protocol.AgentMessage.Heartbeat;
import dev.waggle.protocol.SessionId;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A session's heartbeat stream. As in TCP its lines keep their order, and are retransmitted during
 * a partition. So they may arrive together, and after the end of their session or their process.
 */
final class SimHeartbeatStream {
  private static final long FIRST_RETRY = 200;
  private static final long LAST_RETRY = 30_000;

  private final Simulation world;
  private final SimHost host;
  private final SimHost manager;
  private final SessionId session;
  private final String bootId;
  private final long managerIncarnation;
  private final HeartbeatCodec writer = new HeartbeatCodec();
  private final HeartbeatCodec reader = new HeartbeatCodec();
  private final List<byte[]> unsent = new ArrayList<>();
  private boolean reset;

  SimHeartbeatStream(Simulation world, SimHost host, SimHost manager, SessionId session) {
    this.world = world;
    this.host = host;
    this.manager = manager;
    this.session = session;
    this.bootId = host.bootId();
    this.managerIncarnation = manager.incarnation();
  }

  /** Returns false if the stream is reset, so the heartbeat must be sent as a request. */
  boolean send(Heartbeat heartbeat) {
    if (!reset) {
      unsent.add(writer.write(heartbeat));
      if (unsent.size() == 1) {
        world.queue().after(world.network().delay(), () -> transmit(FIRST_RETRY));
      }
    }
    return !reset;
  }

  private void transmit(long retry) {
    if (retry > LAST_RETRY
        || manager.incarnation() != managerIncarnation
        || !host.bootId().equals(bootId)) {
      reset = true;
    } else if (world.network().answersProbe(manager, host)) {
      unsent.forEach(line -> manager.process(() -> arrive(line)));
      unsent.clear();
    } else {
      world.queue().after(retry, () -> transmit(2 * retry));
    }
  }

  private void arrive(byte[] line) {
    HeartbeatCodec.Read read = reader.read(Arrays.copyOf(line, line.length - 1));
    reset = reset || !manager.manager().map(to -> to.note(host, session, read)).orElse(false);
  }
}
