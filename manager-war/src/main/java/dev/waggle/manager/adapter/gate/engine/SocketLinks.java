package dev.waggle.manager.adapter.gate.engine;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.manager.adapter.gate.upstream.Upstreams;
import dev.waggle.node.SharedSocket;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The links to the node's socket in a new container, made before the client knows of it. */
record SocketLinks(Upstreams upstreams, SharedSocket socket) {

  /**
   * Creates the container with its links, and gives the client's answer.
   *
   * @param target of the client's request, with the name that it gives the container
   */
  CompletableFuture<DockerAnswer> create(String target, ContainerRequest container) {
    return upstreams
        .engine(HttpMethod.POST, target, container.body())
        .thenCompose(
            created ->
                switch (created.status()) {
                  case 201 -> link(container.links(), created);
                  // The engine cannot see the node's directory, or repeats the client's error.
                  case 400 -> upstreams.engine(HttpMethod.POST, target, container.asked());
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
            socket.link(links.get(0)))
        .thenCompose(
            linked ->
                linked.status() == 200
                    ? link(links.subList(1, links.size()), created)
                    // A refused request leaves nothing behind.
                    : upstreams
                        .engine(HttpMethod.DELETE, container + "?force=1&v=1")
                        .thenApply(removed -> linked));
  }
}
