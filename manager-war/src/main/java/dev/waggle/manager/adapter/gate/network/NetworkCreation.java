package dev.waggle.manager.adapter.gate.network;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.manager.core.commands.network.NetworkCommands;
import dev.waggle.model.api.NetworkCreateRequest;
import dev.waggle.model.net.OverlayLabels;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;

/** {@code docker network create}: driver and scope decide between the leader and the engine. */
public final class NetworkCreation implements Handler {
  @Override
  public CompletableFuture<NextHop> handle(ApiRequest request) {
    NextHop toLeader = new NextHop.ToLeader(request.target());
    NetworkCreateRequest spec;
    try {
      spec = EngineJson.api().fromJson(request.body(), NetworkCreateRequest.class);
    } catch (MalformedJsonException _) {
      // Send overlays to the leader: the engine would only say that it is in no swarm.
      boolean overlay =
          new String(request.body(), StandardCharsets.UTF_8)
              .contains('"' + OverlayLabels.DRIVER + '"');
      return request.upstreams().hasEngine() && !overlay
          ? NextHop.unchanged()
          : completedFuture(toLeader);
    }
    String name = spec.name().orElse("");
    boolean swarmScoped =
        !spec.configOnly().orElse(false)
            && (spec.driver().orElse("").equals(OverlayLabels.DRIVER)
                || spec.scope().orElse("").equals("swarm"));
    // Engine and leader each check only their own names, so check the other side here.
    NetworkSearch search = NetworkSearch.of(request);
    return (swarmScoped ? hostHas(search, name) : swarmHas(search, name))
        .thenApply(taken -> {
          if (taken) {
            throw new Refusal(409, NetworkCommands.nameTaken(name).message());
          }
          return swarmScoped ? toLeader : new NextHop.Unchanged();
        });
  }

  private static CompletableFuture<Boolean> hostHas(NetworkSearch search, String name) {
    return search
        .listEngine()
        .thenApply(
            all -> all.stream().anyMatch(n -> n.swarmId().isEmpty() && n.name().equals(name)));
  }

  private static CompletableFuture<Boolean> swarmHas(NetworkSearch search, String name) {
    return search
        .readFromSwarm(name, "")
        .thenApply(found ->
            found.status() == 200 && JsonTree.text(JsonTree.parse(found), "Name").equals(name));
  }
}
