package dev.waggle.manager.adapter.gate.agents;

import dev.waggle.manager.adapter.gate.access.Caller;
import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.adapter.gate.http.RequestPath;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.Service;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Keeps a stack's key from all containers but those of its own runs, by their full names. */
public record OwnRun(Supplier<Optional<ClusterState>> state) implements Handler {
  @Override
  public boolean applies(ApiRequest request) {
    return request.origin() instanceof Caller.Key;
  }

  @Override
  public boolean needsBody() {
    return false;
  }

  @Override
  public CompletableFuture<NextHop> handle(ApiRequest request) {
    String container = RequestPath.ofRouted(request.target()).segments().get(1);
    return state
            .get()
            .filter(now -> isOwn(now, (Caller.Key) request.origin(), container))
            .isPresent()
        ? NextHop.unchanged()
        : CompletableFuture.completedFuture(
            new NextHop.Answered(DockerAnswer.error(404, "No such container: " + container)));
  }

  private static boolean isOwn(ClusterState state, Caller.Key key, String container) {
    Optional<Service> run =
        state
            .serviceNamed(container.split("\\.", 2)[0])
            .filter(found -> key.scope().hasMade(state, found.spec().labelsOrEmpty()));
    return run.isPresent()
        && state
            .streamTasksOf(run.get().id())
            .anyMatch(task -> task.fullName(run.get().name()).equals(container));
  }
}
