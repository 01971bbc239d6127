package dev.waggle.agent.app.exec;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.TaskContainers;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.agent.adapter.managerlink.IdleConnections;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.exec.ContainerOperation;
import dev.waggle.protocol.exec.ExecFrame;
import java.io.IOException;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Answers calls about containers, and decides what reaches the engine: a {@link ContainerOperation}
 * on the container of one of this node's tasks. Shared between threads.
 */
public final class ContainerCalls implements IdleConnections.Callee {
  private static final Pattern EXEC_ID = Pattern.compile("[0-9a-f]{64}");

  /** On the words "not supported", {@code docker inspect} falls back to the task of that name. */
  private static final String NO_ENGINE =
      "runs tasks as plain processes, where this is not supported: docker service logs shows their output";

  private final Optional<TaskContainers> engine;

  /**
   * @param engine empty if tasks run as plain processes
   */
  public ContainerCalls(Optional<TaskContainers> engine) {
    this.engine = engine;
  }

  @Override
  public void answer(NodeId self, Socket call) throws IOException {
    Frames manager = new Frames(call);
    try {
      serve(self, manager);
    } catch (RefusedCall e) {
      manager.refuse(e.refusal());
    } catch (EngineFailure e) {
      manager.refuse(new ExecFrame.Refusal(502, "cannot reach its engine: " + e.text()));
    }
  }

  private void serve(NodeId self, Frames manager) throws IOException, RefusedCall {
    ExecFrame.Open open = manager.read(ExecFrame.OPEN, ExecFrame.Open.class);
    TaskContainers containers = engine.orElseThrow(() -> new RefusedCall(501, NO_ENGINE));
    ContainerOperation operation =
        ContainerOperation.named(open.operation())
            .orElseThrow(() -> new RefusedCall(501, "does not know this operation: upgrade it"));
    String container =
        containers
            .containerOf(new TaskRef(self, open.task()))
            .orElseThrow(() -> new RefusedCall(404, "has no such container"));
    String id = operation.isOfExec() ? execIn(container, open, containers) : container;
    manager.write(ExecFrame.READY, containers.apiVersions());
    RelayedRequest request =
        RelayedRequest.of(operation, id, manager.read(ExecFrame.HEAD, ExecFrame.Head.class));
    try (SocketChannel connection = connect(containers)) {
      new EngineRelay(manager, connection, request).run();
    }
  }

  private static String execIn(String container, ExecFrame.Open open, TaskContainers containers)
      throws RefusedCall {
    return open.exec()
        .filter(EXEC_ID.asMatchPredicate())
        .filter(exec -> containers.containerOfExec(exec).equals(Optional.of(container)))
        .orElseThrow(() -> new RefusedCall(404, "has no such exec instance"));
  }

  private static SocketChannel connect(TaskContainers containers) {
    try {
      return containers.connect();
    } catch (IOException e) {
      throw EngineFailure.temporary(String.valueOf(e.getMessage()), e);
    }
  }
}
