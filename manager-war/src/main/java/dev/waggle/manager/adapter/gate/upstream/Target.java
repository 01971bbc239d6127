package dev.waggle.manager.adapter.gate.upstream;

import dev.waggle.manager.adapter.gate.http.Refusal;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.nio.file.Path;

/** A backend to which the gate forwards a request. */
public sealed interface Target {

  /** This node's own server, on loopback. */
  record Server(int port) implements Target {}

  /** The host's container engine. */
  record Engine(Path socket) implements Target {}

  /** The cluster port of the leader. */
  record Leader(InetSocketAddress addr, String nodeId) implements Target {}

  /** The engine of another node, for one request. */
  non-sealed interface RemoteEngine extends Target {
    /** Connects on the client's event loop; fails with a {@link Refusal}. */
    Future<BackendHandler> dial(Channel client);

    /** Whether a response with this status may be relayed from the node to the client. */
    boolean mayAnswer(HttpRequest request, int status);

    /**
     * @param reason continues a sentence about the node, such as "is down"
     */
    Refusal failure(int status, String reason);
  }
}
