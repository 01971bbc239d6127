package dev.waggle.manager.adapter.gate.engine;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.manager.adapter.gate.upstream.Upstreams;
import dev.waggle.model.api.GoBoolean;
import dev.waggle.model.api.VolumeListing;
import dev.waggle.model.meta.Words;
import dev.waggle.protocol.Paths;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.QueryStringEncoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * {@code docker volume}: a manager shows cluster volumes along with its host's volumes. As in
 * Docker, the host's volume wins if both have the same name.
 */
public final class ClusterVolumes {
  private static final String SINCE = "1.42";

  /** How long to wait for the leader. Enough for a follower to replicate a new volume. */
  private static final long WAIT_MILLIS = 250;

  private ClusterVolumes() {}

  public static NextHop create(ApiRequest request) {
    return request.isApiBelow(SINCE)
            || JsonTree.parse(request.body()).get("ClusterVolumeSpec") == null
        ? new NextHop.Unchanged()
        : new NextHop.ToLeader(Paths.VOLUMES);
  }

  public static NextHop update(ApiRequest request) {
    if (request.isApiBelow(SINCE)) {
      return new NextHop.Unchanged();
    }
    if (!request.upstreams().isManager()) {
      throw new Refusal(
          503, "volume update only valid for cluster volumes, but swarm is unavailable");
    }
    return new NextHop.ToLeader(path(request) + query(request));
  }

  public static NextHop list(ApiRequest request) {
    if (!supportsClusterVolumes(request)) {
      return new NextHop.Unchanged();
    }
    DockerAnswer swarm = read(request.upstreams(), Paths.VOLUMES + query(request));
    List<?> volumes = swarm.status() == 200 ? JsonTree.parseList(swarm) : List.of();
    if (volumes.isEmpty()) {
      return new NextHop.Unchanged();
    }
    Map<String, @Nullable Object> listing =
        JsonTree.parse(request.upstreams().engine(HttpMethod.GET, request.target()).requireOk());
    listing.put(
        "Volumes",
        Stream.concat(JsonTree.list(listing.get("Volumes")).stream(), volumes.stream()).toList());
    return NextHop.json(listing);
  }

  public static NextHop inspect(ApiRequest request) {
    return findOnHostOrSwarm(request, NextHop.Answered::new);
  }

  public static NextHop remove(ApiRequest request) {
    return findOnHostOrSwarm(
        request,
        found -> {
          if (found.status() == 200) {
            return new NextHop.ToLeader(path(request) + query(request));
          }
          return GoBoolean.lenient(request.value("force"))
              ? new NextHop.Unchanged()
              : new NextHop.Answered(nameItsNode(request, found));
        });
  }

  /** The volume is neither this host's nor a cluster volume, but another node may have it. */
  private static DockerAnswer nameItsNode(ApiRequest request, DockerAnswer otherwise) {
    DockerAnswer listing = request.upstreams().leader(HttpMethod.GET, Paths.LOCAL_VOLUMES);
    if (listing.status() != 200) {
      return otherwise;
    }
    List<String> nodes =
        EngineJson.api().fromJson(listing.body(), VolumeListing.class).rows().stream()
            .filter(row -> row.name().equals(request.name()))
            .flatMap(row -> row.nodes().names().stream())
            .toList();
    String message =
        "volume %1$s not found on this node, but on %2$s: use \"waggle volume rm %1$s\""
            .formatted(request.name(), Words.names(nodes));
    return nodes.isEmpty() ? otherwise : DockerAnswer.error(404, message);
  }

  /** Asks the engine first, so that local volumes work without a leader. */
  private static NextHop findOnHostOrSwarm(
      ApiRequest request, Function<DockerAnswer, NextHop> onAnswer) {
    if (!supportsClusterVolumes(request)
        || request.name().isEmpty()
        || request.upstreams().engine(HttpMethod.GET, "/volumes/" + name(request)).status()
            != 404) {
      return new NextHop.Unchanged();
    }
    DockerAnswer swarm = read(request.upstreams(), path(request));
    return swarm.status() == 200
            || JsonTree.text(JsonTree.parse(swarm), "message").startsWith("volume ")
        ? onAnswer.apply(swarm)
        : new NextHop.Unchanged();
  }

  /** Reads from the leader, but stops waiting if the local replica has no cluster volume. */
  private static DockerAnswer read(Upstreams upstreams, String target) {
    CompletableFuture<DockerAnswer> answer = upstreams.fork(() -> upstreams.read(target));
    if (answer.thenApply(_ -> false).completeOnTimeout(true, WAIT_MILLIS, MILLISECONDS).join()) {
      DockerAnswer local = upstreams.replica(Paths.VOLUMES);
      if (local.status() == 200 && JsonTree.parseList(local).isEmpty()) {
        answer.complete(DockerAnswer.error(404, "no cluster volumes"));
      }
    }
    return answer.join();
  }

  private static boolean supportsClusterVolumes(ApiRequest request) {
    return !request.isApiBelow(SINCE) && request.upstreams().isManager();
  }

  private static String path(ApiRequest request) {
    return Paths.VOLUMES + "/" + name(request);
  }

  private static String name(ApiRequest request) {
    if (List.of(request.name().split("/")).contains("..")) {
      throw new Refusal(404, "volume " + request.name() + " not found");
    }
    return URLEncoder.encode(request.name(), StandardCharsets.UTF_8)
        .replace("+", "%20")
        .replace("%2F", "/");
  }

  private static String query(ApiRequest request) {
    QueryStringEncoder query = new QueryStringEncoder("");
    Stream.of("filters", "force", "version")
        .forEach(key -> query.addParam(key, request.value(key)));
    return query.toString();
  }
}
