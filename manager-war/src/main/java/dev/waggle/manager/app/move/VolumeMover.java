package dev.waggle.manager.app.move;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.agents.MoveHandler;
import dev.waggle.manager.adapter.gate.handler.Progress;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.manager.adapter.rest.RejectionMapper;
import dev.waggle.manager.app.manager.CurrentManager;
import dev.waggle.manager.app.manager.LeaderCalls;
import dev.waggle.manager.app.manager.PeerHttp;
import dev.waggle.manager.core.commands.data.move.MoveChange;
import dev.waggle.manager.core.deciders.data.DataTransport;
import dev.waggle.manager.core.deciders.data.NodeDisks;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.api.VolumeMovePlan;
import dev.waggle.protocol.Paths;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** Connects the driver of each move to this manager. Thread-safe. */
public record VolumeMover(
    CurrentManager manager,
    PeerHttp peers,
    NodeDisks disks,
    DataTransport transport,
    UnaryOperator<String> qualifyActor)
    implements MoveHandler.Mover {
  private static final long POLL_MILLIS = 50;

  @Override
  public VolumeMovePlan move(
      String name, String node, boolean planOnly, String actor, Progress progress)
      throws InterruptedException {
    LeaderCalls leader = new LeaderCalls(manager, peers, Paths.VOLUME_MOVE_CHANGES);
    MoveDriver.Swarm swarm =
        new MoveDriver.Swarm() {
          @Override
          public MoveChange.Committed submit(MoveChange change) {
            MoveChange.RequestBody body =
                new MoveChange.RequestBody(change, qualifyActor.apply(actor));
            return leader.submit(
                body,
                () -> body.commit(manager),
                answer -> EngineJson.api().fromJson(answer, MoveChange.Committed.class));
          }

          @Override
          public ClusterState state() {
            return manager.stale();
          }

          @Override
          public long nowMillis() {
            return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
          }

          @Override
          public void pause() throws InterruptedException {
            Thread.sleep(POLL_MILLIS);
          }
        };
    try {
      manager.stale(); // refuses on a worker, which would wait for a leader in vain
      return new MoveDriver(swarm, disks, transport, progress).run(name, node, planOnly);
    } catch (RejectedException e) {
      throw new Refusal(RejectionMapper.status(e.rejection()), e.rejection().reason());
    }
  }
}
