package dev.waggle.manager.adapter.gate.agents;

import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.handler.Progress;
import dev.waggle.manager.adapter.gate.handler.ProgressAnswer;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.manager.core.membership.cluster.LocalSwarm;
import dev.waggle.model.api.VolumeMovePlan;
import dev.waggle.node.Threads;
import io.netty.handler.codec.http.HttpMethod;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Plans a volume's move on GET, and makes it on POST. Each request has a thread. */
public final class MoveHandler implements Handler {
  /** Blocks until the plan or the move is complete, or throws a {@link Refusal}. */
  public interface Mover {
    VolumeMovePlan move(String name, String node, boolean planOnly, String actor, Progress progress)
        throws InterruptedException;
  }

  private volatile Optional<Mover> mover = Optional.empty();

  public void setMover(Mover source) {
    mover = Optional.of(source);
  }

  @Override
  public CompletableFuture<NextHop> handle(ApiRequest request) {
    Mover ready = mover.orElseThrow(() -> new Refusal(503, LocalSwarm.MANAGER_NOT_READY));
    String name = request.value("name");
    String node = request.value("node");
    if (name.isEmpty() || node.isEmpty()) {
      throw new Refusal(400, "a move needs the parameters name and node");
    }
    boolean planOnly = !request.head().method().equals(HttpMethod.POST);
    return NextHop.takenOver(client ->
        new ProgressAnswer(
            client,
            request,
            Threads.perTask("gate-volume-move"),
            "move the data",
            progress -> ready.move(name, node, planOnly, request.actor(), progress)));
  }
}
