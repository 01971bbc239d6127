package dev.waggle.manager.adapter.gate.network;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.BlockingHandler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.manager.core.commands.network.NetworkCommands;
import dev.waggle.model.api.NetworkCreateRequest;
import dev.waggle.model.net.OverlayLabels;
import java.nio.charset.StandardCharsets;

/** {@code docker network create}: driver and scope decide between the leader and the engine. */
public final class NetworkCreation implements BlockingHandler {
  @Override
  public NextHop decide(ApiRequest request) {
    NextHop toLeader = new NextHop.ToLeader(request.target());
    NetworkCreateRequest spec;
    try {
      spec = EngineJson.api().fromJson(request.body(), NetworkCreateRequest.class);
    } catch (MalformedJsonException _) {
      // Send overlays to the leader: the engine would only say that it is in no swarm.
      boolean overlay =
          new String(request.body(), StandardCharsets.UTF_8)
              .contains('"' + OverlayLabels.DRIVER + '"');
      return request.upstreams().hasEngine() && !overlay ? new NextHop.Unchanged() : toLeader;
    }
    String name = spec.name().orElse("");
    boolean swarmScoped =
        !spec.configOnly().orElse(false)
            && (spec.driver().orElse("").equals(OverlayLabels.DRIVER)
                || spec.scope().orElse("").equals("swarm"));
    // Engine and leader each check only their own names, so check the other side here.
    NetworkSearch search = NetworkSearch.of(request);
    if (swarmScoped ? hostHas(search, name) : swarmHas(search, name)) {
      throw new Refusal(409, NetworkCommands.nameTaken(name).message());
    }
    return swarmScoped ? toLeader : new NextHop.Unchanged();
  }

  private static boolean hostHas(NetworkSearch search, String name) {
    return search.listEngine().stream()
        .anyMatch(n -> n.swarmId().isEmpty() && n.name().equals(name));
  }

  private static boolean swarmHas(NetworkSearch search, String name) {
    DockerAnswer found = search.readFromSwarm(name, "");
    return found.status() == 200 && JsonTree.text(JsonTree.parse(found), "Name").equals(name);
  }
}
