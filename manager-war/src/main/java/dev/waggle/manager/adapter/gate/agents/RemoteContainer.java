package dev.waggle.manager.adapter.gate.agents;

import dev.waggle.dispatch.exec.ContainerOperation;
import dev.waggle.manager.adapter.gate.access.Caller;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.manager.adapter.gate.upstream.BackHandler;
import dev.waggle.manager.adapter.gate.upstream.Target;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.Optional;

/**
 * A task's container on another node, reached through that node's agent.
 *
 * @param exec that engine's id of the exec that the request is about
 * @param place says which container is on which node
 */
record RemoteContainer(
    Reach reach,
    Caller by,
    NodeId node,
    TaskId task,
    ContainerOperation operation,
    Optional<String> exec,
    String place)
    implements Target.RemoteEngine {

  /**
   * What all requests to other nodes' containers share.
   *
   * @param timeout for a node's first answer
   */
  record Reach(NodeCalls calls, BrokenExecs brokenExecs, Duration timeout) {}

  @Override
  public Future<BackHandler> dial(Channel client) {
    return new ContainerDial(this, client).dial();
  }

  /**
   * A worker has fewer rights than the client. By a redirect it would borrow them, and by an
   * unexpected upgrade it would get the client's next requests.
   */
  @Override
  public boolean mayAnswer(HttpRequest request, int status) {
    return status == 101
        ? operation.mayHijack() && request.headers().contains("Upgrade")
        : status / 100 != 3;
  }

  @Override
  public Refusal failure(int status, String reason) {
    return new Refusal(status, place + ", which " + reason);
  }
}
