package dev.waggle.manager.adapter.gate.engine;

import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.manager.adapter.gate.upstream.Upstreams;
import dev.waggle.node.SharedSocket;
import dev.waggle.node.SocketLink;
import io.netty.handler.codec.http.HttpMethod;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
  Map<String, Object> inspectVolumeSources(Map<String, @Nullable Object> request) {
    Map<String, Object> sources = new LinkedHashMap<>();
    List<?> names = JsonTree.list(JsonTree.at(request, "HostConfig", "VolumesFrom"));
    for (Object name : names.subList(0, Math.min(names.size(), MAX_VOLUME_SOURCES))) {
      Matcher source = DONOR.matcher(String.valueOf(name));
      if (source.matches()) {
        String target = "/containers/" + source.group(1) + "/json";
        sources.put(source.group(), JsonTree.parse(upstreams.engine(HttpMethod.GET, target)));
      }
    }
    return sources;
  }

  /**
   * Creates the container with its symlinks, and returns the response for the client.
   *
   * @param target the URI of the client's request, which holds the container's name
   */
  DockerAnswer create(String target, ContainerRequest container) {
    DockerAnswer created = upstreams.engine(HttpMethod.POST, target, container.body());
    return switch (created.status()) {
      case 201 -> link(container.links(), created);
      // The engine may not see the node's directory: try the original request.
      case 400 -> upstreams.engine(HttpMethod.POST, target, container.original());
      default -> created;
    };
  }

  private DockerAnswer link(List<String> links, DockerAnswer created) {
    String container = "/containers/" + JsonTree.text(JsonTree.parse(created), "Id");
    for (String link : links) {
      DockerAnswer linked =
          upstreams.engine(
              HttpMethod.PUT,
              container + "/archive?path=/",
              "application/x-tar",
              SocketLink.tar(socket, link));
      if (linked.status() != 200) {
        upstreams.engine(HttpMethod.DELETE, container + "?force=1&v=1");
        return linked;
      }
    }
    return created;
  }
}
