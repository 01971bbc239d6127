package dev.waggle.manager.adapter.gate.agents;

import dev.waggle.manager.adapter.gate.access.Caller;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.manager.adapter.gate.upstream.BackendHandler;
import dev.waggle.manager.adapter.gate.upstream.Target;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.protocol.exec.ContainerOperation;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.Optional;

/**
 * A task's container on another node, reached through that node's agent.
 *
 * @param exec the remote engine's id of the exec that the request is about
 * @param location names the container and its node, for error messages
 */
record RemoteContainer(
    Context context,
    Caller caller,
    NodeId node,
    TaskId task,
    boolean oneOff,
    ContainerOperation operation,
    Optional<String> exec,
    String location)
    implements Target.RemoteEngine {

  /**
   * The state that all requests to other nodes' containers share.
   *
   * @param timeout how long to wait for a node's first response
   */
  record Context(NodeCalls calls, BrokenExecs brokenExecs, Duration timeout) {}

  @Override
  public Future<BackendHandler> dial(Channel client) {
    return new ContainerDial(this, client).dial();
  }

  /**
   * Rejects redirects and unexpected upgrades, because a worker has fewer rights than the client. A
   * redirect would use the client's rights; an upgrade would capture its next requests.
   */
  @Override
  public boolean mayAnswer(HttpRequest request, int status) {
    return status == 101
        ? operation.mayHijack() && request.headers().contains("Upgrade")
        : status / 100 != 3;
  }

  @Override
  public Refusal failure(int status, String reason) {
    return new Refusal(status, location + ", which " + reason);
  }
}
