package dev.waggle.manager.adapter.gate.agents;

import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.manager.adapter.gate.upstream.BackendHandler;
import dev.waggle.manager.adapter.gate.upstream.Dialer;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.exec.ContainerOperation;
import dev.waggle.protocol.exec.ExecFrame;
import io.netty.channel.Channel;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.util.concurrent.TimeUnit;

/**
 * Turns a node's idle reverse connection into the backend connection of one request. Confined to
 * the client connection's event loop.
 */
final class ContainerDial {
  private static final int POLL_MILLIS = 10;

  /** How long to wait for a node to connect: twice the agent's reconnect delay. */
  private static final int CONNECT_MILLIS = 2_000;

  /** How long to wait for a busy node, because clients queue for its one idle connection. */
  private static final int QUEUE_MILLIS = 30_000;

  /** Generous, because the engine's description of an exec includes the command line. */
  private static final int MAX_EXEC_BYTES = 4 << 20;

  private final NodeCalls calls;
  private final RemoteContainer target;
  private final Channel client;

  private final Promise<BackendHandler> ready;
  private int waitedMillis;
  private boolean retried;

  ContainerDial(RemoteContainer target, Channel client) {
    this.calls = target.context().calls();
    this.target = target;
    this.client = client;

    this.ready = client.eventLoop().newPromise();
  }

  /** Succeeds when the agent has found the container; fails with a {@link Refusal}. */
  Future<BackendHandler> dial() {
    if (target.operation() == ContainerOperation.EXEC_INSPECT
        && target.exec().filter(target.context().brokenExecs()::consume).isPresent()) {
      fail("was lost while the command ran: its output may be cut short, and it may still run");
    } else if (target.operation() == ContainerOperation.INSPECT
        && target.context().brokenExecs().consume(target.task().value())) {
      ready.tryFailure(
          target.failure(502, "lost the stream of this run: its input or output may be cut short"));
    } else {
      poll();
    }
    return ready;
  }

  private void poll() {
    NodeId node = target.node();
    if (calls.isDown(node)) {
      fail("is down: docker service ps shows where its tasks run now");
    } else if (calls.hasNoRoom(node, target.caller())) {
      fail(
          "was not contacted, because too many exec, attach and log streams are open through this manager: close some, or use another manager");
    } else if (!client.isActive()) {
      fail("was not contacted, because the client has disconnected");
    } else {
      calls.take(node, target.caller()).ifPresentOrElse(this::open, this::pollAgain);
    }
  }

  private void pollAgain() {
    waitedMillis += POLL_MILLIS;
    if (waitedMillis > (calls.expectsConnection(target.node()) ? QUEUE_MILLIS : CONNECT_MILLIS)) {
      fail(
          "is not connected to this manager: it is stopped, frozen or unreachable; use the docker command on that node");
    } else {
      client.eventLoop().schedule(this::poll, POLL_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void open(NodeCall call) {
    call.moveTo(client.eventLoop(), this::setUpPipeline, this::onClosed);
  }

  private void setUpPipeline(Channel call) {
    BackendHandler backend = new BackendHandler(target);
    Promise<BackendHandler> opened = client.eventLoop().newPromise();
    opened.addListener(done -> {
      if (done.isSuccess()) {
        ready.trySuccess(backend);
      } else if (done.cause() instanceof Refusal) {
        ready.tryFailure(done.cause());
      } else {
        onClosed();
      }
    });
    ContainerStream stream = new ContainerStream(target, client, backend, opened);
    ContainerOperation operation = target.operation();
    call.pipeline()
        .addLast(
            new LengthFieldBasedFrameDecoder(ExecFrame.HEADER_BYTES + ExecFrame.MAX_BYTES, 1, 2),
            stream,
            new HttpResponseDecoder(Dialer.answerLimits()) {
              @Override
              protected boolean isContentAlwaysEmpty(HttpMessage answer) {
                return operation.method().equals("HEAD") || super.isContentAlwaysEmpty(answer);
              }
            });
    if (operation == ContainerOperation.EXEC_CREATE
        || operation == ContainerOperation.EXEC_INSPECT) {
      call.pipeline().addLast(new HttpObjectAggregator(MAX_EXEC_BYTES), new ExecId.Writer(target));
    }
    call.pipeline().addLast(backend);
    call.read();
  }

  /** Retries once: a node closes its idle connection when it gets a new certificate. */
  private void onClosed() {
    if (retried) {
      fail("has closed the connection: try again");
    } else {
      retried = true;
      pollAgain();
    }
  }

  private void fail(String reason) {
    ready.tryFailure(target.failure(503, reason));
  }
}
