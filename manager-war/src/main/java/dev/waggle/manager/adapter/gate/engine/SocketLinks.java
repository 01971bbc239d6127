package dev.waggle.manager.adapter.gate.engine;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.manager.adapter.gate.upstream.Upstreams;
import dev.waggle.node.SharedSocket;
import io.netty.handler.codec.http.HttpMethod;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Creates a container with symlinks to the node's socket, before the client gets its id. */
record SocketLinks(Upstreams upstreams, SharedSocket socket) {
  /** The most {@code VolumesFrom} entries to inspect. The rest go to the engine unchanged. */
  private static final int MAX_VOLUME_SOURCES = 32;

  /** A {@code VolumesFrom} entry: a container's id or name, and an optional mode. */
  private static final Pattern DONOR = Pattern.compile("/?([a-zA-Z0-9][\\w.-]*)(:.*)?");

  /**
   * Inspects the containers in the request's {@code VolumesFrom}. If one is missing, the engine
   * will refuse the request itself.
   */
  CompletableFuture<Map<String, Object>> inspectVolumeSources(
      Map<String, @Nullable Object> request) {
    CompletableFuture<Map<String, Object>> result = completedFuture(new LinkedHashMap<>());
    List<?> names = JsonTree.list(JsonTree.at(request, "HostConfig", "VolumesFrom"));
    for (Object name : names.subList(0, Math.min(names.size(), MAX_VOLUME_SOURCES))) {
      Matcher volumeSource = DONOR.matcher(String.valueOf(name));
      if (volumeSource.matches()) {
        result = result.thenCompose(others -> add(volumeSource, others));
      }
    }
    return result;
  }

  private CompletableFuture<Map<String, Object>> add(
      Matcher volumeSource, Map<String, Object> others) {
    return upstreams
        .engine(HttpMethod.GET, "/containers/" + volumeSource.group(1) + "/json")
        .thenApply(result -> {
          others.put(volumeSource.group(), JsonTree.parse(result));
          return others;
        });
  }

  /**
   * Creates the container with its symlinks, and returns the response for the client.
   *
   * @param target the URI of the client's request, which holds the container's name
   */
  CompletableFuture<DockerAnswer> create(String target, ContainerRequest container) {
    return upstreams
        .engine(HttpMethod.POST, target, container.body())
        .thenCompose(created ->
            switch (created.status()) {
              case 201 -> link(container.links(), created);
              // The engine may not see the node's directory: try the original request.
              case 400 -> upstreams.engine(HttpMethod.POST, target, container.original());
              default -> completedFuture(created);
            });
  }

  private CompletableFuture<DockerAnswer> link(List<String> links, DockerAnswer created) {
    if (links.isEmpty()) {
      return completedFuture(created);
    }
    String container = "/containers/" + JsonTree.text(JsonTree.parse(created), "Id");
    return upstreams
        .engine(
            HttpMethod.PUT,
            container + "/archive?path=/",
            "application/x-tar",
            socket.linkTar(links.getFirst()))
        .thenCompose(linked ->
            linked.status() == 200
                ? link(links.subList(1, links.size()), created)
                // The symlink failed, so remove the container again.
                : upstreams
                    .engine(HttpMethod.DELETE, container + "?force=1&v=1")
                    .thenApply(_ -> linked));
  }
}
