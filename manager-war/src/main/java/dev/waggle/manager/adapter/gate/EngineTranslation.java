package dev.waggle.manager.adapter.gate;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.waggle.json.EngineJson;
import dev.waggle.node.SharedSocket;
import io.netty.handler.codec.http.HttpMethod;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the meaning of a request that reaches the engine in another version than the client's. Used
 * on the request's event loop only.
 *
 * @param socket the node's socket for containers, if it is open
 */
record EngineTranslation(EngineRequest request, SideCalls calls, @Nullable SharedSocket socket) {
  private static final String CLUSTER_VOLUMES =
      "cluster volumes are not supported: use a volume driver that every node has";

  /** Whether the request must be here as a whole for {@link #translate}. All others stream. */
  static boolean concerns(EngineRequest request) {
    return switch (request.call()) {
      case "POST /volumes/create", "POST /volumes/prune", "POST /build/prune", "GET /system/df" ->
          true;
      default -> updatesVolume(request) || NewerOptions.concernBody(request);
    };
  }

  private static boolean updatesVolume(EngineRequest request) {
    return request.call().startsWith("PUT /volumes/") && !request.isBelow("1.42");
  }

  /** Gives an answer, or what the engine is to get, still in the client's version. Never fails. */
  CompletableFuture<Onward> translate(byte[] body) {
    return completedFuture(body).thenCompose(this::dispatch).exceptionally(Onward::failed);
  }

  private CompletableFuture<Onward> dispatch(byte[] body) {
    if (updatesVolume(request)) {
      throw new Onward.Stop(501, CLUSTER_VOLUMES);
    }
    Map<String, @Nullable Object> fields = Tree.parse(body);
    NewerOptions.checkBody(request, fields);
    return switch (request.call()) {
      case "POST /containers/create" -> container(fields, body);
      case "POST /networks/create" -> network(fields, body);
      case "POST /volumes/create" -> volume(fields, body);
      case "POST /volumes/prune" -> new VolumePrune(request, calls).prune();
      case "POST /build/prune" -> buildCache(body);
      case "GET /system/df" ->
          request.lacks(DiskUsage.TYPES) || request.lacks(DiskUsage.SUMS) || !calls.hasEngine()
              ? new DiskUsage(request).ask(calls)
              : pass(body);
      default -> pass(body);
    };
  }

  private CompletableFuture<Onward> pass(byte[] body) {
    return completedFuture(new Onward.ToEngine(request.target(), body));
  }

  private CompletableFuture<Onward> container(Map<String, @Nullable Object> fields, byte[] body) {
    if (request.lacks("1.44") && ContainerEndpoints.areNew(fields)) {
      ContainerEndpoints endpoints = new ContainerEndpoints(fields, calls);
      byte[] first = endpoints.withFirstOnly();
      return withSocket(first)
          .orElseGet(() -> calls.engine(HttpMethod.POST, request.target(), first))
          .thenCompose(endpoints::connectOthers)
          .thenApply(Onward.Answered::new);
    }
    return withSocket(body)
        .map(made -> made.<Onward>thenApply(Onward.Answered::new))
        .orElseGet(() -> pass(body));
  }

  /** Makes the container if it asks for the engine's socket. */
  private Optional<CompletableFuture<DockerAnswer>> withSocket(byte[] body) {
    SharedSocket ours = socket;
    if (ours == null) {
      return Optional.empty();
    }
    return ContainerRequest.of(body, ours)
        .map(
            container -> {
              CompletableFuture<DockerAnswer> made = new CompletableFuture<>();
              new ContainerMaking(calls.loop(), ours, made::complete)
                  .make(request.dialect().target(request.target()), container);
              return made;
            });
  }

  private CompletableFuture<Onward> network(Map<String, @Nullable Object> fields, byte[] body) {
    if (request.lacks("1.48") && Boolean.FALSE.equals(fields.get("EnableIPv4"))) {
      throw NewerOptions.refusal(request, "a network without IPv4", "1.48");
    }
    if (!request.lacks("1.44") || fields.isEmpty()) {
      return pass(body);
    }
    // Unless it is told this, an older engine makes a second network of the same name.
    fields.put("CheckDuplicate", true);
    return pass(EngineJson.api().toJsonBytes(fields));
  }

  /** An older engine would make a local volume, a newer one would ask a swarm of its own. */
  private CompletableFuture<Onward> volume(Map<String, @Nullable Object> fields, byte[] body) {
    if (fields.get("ClusterVolumeSpec") != null && !request.isBelow("1.42")) {
      throw new Onward.Stop(501, CLUSTER_VOLUMES);
    }
    return pass(body);
  }

  private CompletableFuture<Onward> buildCache(byte[] body) {
    String kept = request.value("reserved-space");
    return request.lacks("1.48") && !kept.isEmpty()
        ? completedFuture(new Onward.ToEngine(request.with("keep-storage", kept), body))
        : pass(body);
  }
}
