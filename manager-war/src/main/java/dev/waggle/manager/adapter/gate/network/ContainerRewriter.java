package dev.waggle.manager.adapter.gate.network;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.handler.AnswerFilter;
import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.JsonObjects;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.node.SharedSocket;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites the containers in an engine's answer to show the swarm's network names and ids, and
 * applies {@link SocketMountRewriter}. The answer streams; unaffected containers pass byte for
 * byte.
 *
 * @param inLists whether the answer holds lists of containers rather than a single one
 */
public record ContainerRewriter(
    KnownNetworks known, Supplier<Optional<SharedSocket>> socket, boolean inLists)
    implements Handler {
  private static final String TASK = "com.docker.swarm.task.id";

  @Override
  public boolean applies(ApiRequest request) {
    return false;
  }

  @Override
  public CompletableFuture<NextHop> handle(ApiRequest request) {
    return NextHop.unchanged();
  }

  @Override
  public Optional<AnswerFilter> filterAnswer(ApiRequest request) {
    Optional<SharedSocket> shared = socket.get();
    return request.upstreams().swarm().isPresent() || shared.isPresent()
        ? Optional.of(new Filter(known, shared, request, inLists))
        : Optional.empty();
  }

  private static final class Filter implements AnswerFilter {
    private final KnownNetworks known;
    private final KnownNetworks.Lookup lookup;
    private final JsonObjects objects;
    private final Optional<SharedSocket> socket;
    private final boolean inSwarm;

    /** The {@code NetworkMode} that Docker shows for a task, whatever its networks. */
    private final String taskMode;

    Filter(
        KnownNetworks known, Optional<SharedSocket> socket, ApiRequest request, boolean inLists) {
      this.socket = socket;
      this.inSwarm = request.upstreams().swarm().isPresent();
      this.known = known;
      this.lookup = known.lookup(request.upstreams());
      this.objects = new JsonObjects(inLists);
      this.taskMode = request.dialect().highest().isBelow("1.45") ? "default" : "bridge";
    }

    @Override
    public CompletableFuture<byte[]> apply(byte[] bytes, boolean last) {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      CompletableFuture<?> done = completedFuture(out);
      for (JsonObjects.Part part : objects.split(bytes, last)) {
        done =
            done.thenCompose(
                    _ -> part.isObject() ? translate(part.bytes()) : completedFuture(part.bytes()))
                .thenAccept(out::writeBytes);
      }
      return done.thenApply(_ -> out.toByteArray());
    }

    private CompletableFuture<byte[]> translate(byte[] original) {
      Map<String, @Nullable Object> container = JsonTree.parse(original);
      boolean hasLinks = socket.isPresent() && SocketMountRewriter.rewrite(container, socket.get());
      byte[] json = hasLinks ? EngineJson.api().toJsonBytes(container) : original;
      if (!inSwarm) {
        return completedFuture(json);
      }
      Optional<List<SwarmNetwork>> taskNetworks = known.ofTask(task(container));
      Map<String, SwarmNetwork> found = new TreeMap<>();
      CompletableFuture<?> done = completedFuture(found);
      for (String name : endpoints(container).keySet()) {
        String id = JsonTree.text(container, "NetworkSettings", "Networks", name, "NetworkID");
        done =
            done.thenCompose(_ ->
                    // A task may be on another node, whose ids this engine does not know.
                    taskNetworks
                        .map(networks -> completedFuture(SwarmNetwork.byEngineName(name, networks)))
                        .orElseGet(() -> lookup.find(id, name)))
                .thenAccept(match -> match.ifPresent(network -> found.put(name, network)));
      }
      return done.thenApply(_ ->
          found.isEmpty() && !AddedDns.hasLabel(container) ? json : rewritten(container, found));
    }

    private byte[] rewritten(
        Map<String, @Nullable Object> container, Map<String, SwarmNetwork> found) {
      Map<String, @Nullable Object> endpoints = new TreeMap<>(endpoints(container));
      Map<String, @Nullable Object> host = JsonTree.object(container.get("HostConfig"));
      String mode = JsonTree.text(host, "NetworkMode");
      found.forEach((engineName, network) -> {
        Map<String, @Nullable Object> endpoint = JsonTree.object(endpoints.remove(engineName));
        ChosenAddress.unmark(endpoint);
        if (!JsonTree.text(endpoint, "NetworkID").isEmpty()) {
          endpoint.put("NetworkID", network.id());
        }
        // The container may be on a network of the host that has the same name, too.
        String name = endpoints.containsKey(network.name()) ? engineName : network.name();
        endpoints.put(name, endpoint);
        if (mode.equals(engineName)) {
          host.put("NetworkMode", task(container).isEmpty() ? name : taskMode);
        }
      });
      Map<String, @Nullable Object> settings = JsonTree.object(container.get("NetworkSettings"));
      settings.put("Networks", endpoints);
      container.put("NetworkSettings", settings);
      container.replace("HostConfig", host);
      AddedDns.hide(
          container,
          task(container),
          found.values().stream().flatMap(network -> network.gateway().stream()).toList());
      return EngineJson.api().toJsonBytes(container);
    }

    private static Map<String, @Nullable Object> endpoints(Object container) {
      return JsonTree.object(JsonTree.at(container, "NetworkSettings", "Networks"));
    }

    /** Returns the container's task id; "" for a standalone container. */
    private static String task(Object container) {
      String listed = JsonTree.text(container, "Labels", TASK);
      return listed.isEmpty() ? JsonTree.text(container, "Config", "Labels", TASK) : listed;
    }
  }
}
