package dev.waggle.manager.adapter.gate;

import dev.waggle.dispatch.exec.ContainerOperation;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import io.netty.handler.codec.http.HttpRequest;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Optional;

/** The other end of a back connection. */
sealed interface Target {

  /** This node's own server, on loopback. */
  record Server(int port) implements Target {}

  /** The host's container engine. */
  record Engine(Path socket) implements Target {}

  /**
   * The engine of a task's node, through its agent, for one request.
   *
   * @param exec that engine's id of the exec that the request is about
   * @param place says which container is on which node
   */
  record Container(
      NodeId node, TaskId task, ContainerOperation operation, Optional<String> exec, String place)
      implements Target {
    /**
     * A worker has fewer rights than the client. By a redirect it would borrow them, and by an
     * upgrade that nobody expects it would get the client's next requests.
     */
    boolean mayAnswer(HttpRequest request, int status) {
      return status == 101
          ? operation.mayHijack() && request.headers().contains("Upgrade")
          : status / 100 != 3;
    }

    /** The answer to the client, from words that follow the node's name. */
    Onward.Stop failure(int status, String reason) {
      return new Onward.Stop(status, place + ", which " + reason);
    }
  }

  /** The cluster port of the manager that leads. */
  record Leader(InetSocketAddress addr, String nodeId) implements Target {}
}
