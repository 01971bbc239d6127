package dev.waggle.manager.adapter.gate.agents;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.waggle.manager.adapter.gate.access.Caller;
import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.adapter.gate.http.RequestPath;
import dev.waggle.manager.adapter.gate.upstream.Upstreams;
import dev.waggle.manager.core.reading.lists.ContainerLookup;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.lookup.TaskNames;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Task;
import dev.waggle.protocol.exec.ContainerOperation;
import io.netty.handler.codec.http.HttpMethod;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The search for a container among the tasks on other nodes, for {@code docker exec}, {@code cp}
 * and the like. A container of this host's engine with that name takes precedence.
 */
public final class ContainerSearch implements Handler {
  private static final int SHORT_ID = 12;
  private static final Duration OWN_ENGINE = Duration.ofSeconds(3);

  private final RemoteContainer.Reach reach;

  /**
   * @param timeout how long to wait for a node's first response
   */
  public ContainerSearch(NodeCalls calls, Duration timeout) {
    this.reach = new RemoteContainer.Reach(calls, new BrokenExecs(), timeout);
  }

  @Override
  public boolean needsBody() {
    return false;
  }

  @Override
  public CompletableFuture<NextHop> handle(ApiRequest request) {
    List<String> path = RequestPath.ofRouted(request.target()).segments();
    Optional<ClusterState> state = reach.calls().state();
    Optional<ContainerOperation> operation =
        ContainerOperation.of(request.head().method().name(), path);
    if (state.isEmpty() || operation.isEmpty()) {
      return NextHop.unchanged();
    }
    return operation.get().isOfExec()
        ? completedFuture(ofExec(request, state.get(), operation.get(), path.get(1)))
        : ofContainer(request, state.get(), operation.get(), path.get(1));
  }

  private NextHop ofExec(
      ApiRequest request, ClusterState state, ContainerOperation operation, String id) {
    return ExecId.parse(id)
        .map(
            exec ->
                state
                    .tasks()
                    .get(exec.task())
                    .filter(task -> task.nodeId().isPresent())
                    .map(
                        task ->
                            toNode(
                                request.origin(),
                                state,
                                task,
                                operation,
                                Optional.of(exec.ofEngine())))
                    .orElseGet(() -> refused(404, "No such exec instance: " + id)))
        .orElseGet(NextHop.Unchanged::new);
  }

  private CompletableFuture<NextHop> ofContainer(
      ApiRequest request, ClusterState state, ContainerOperation operation, String reference) {
    List<Task> tasks = ContainerLookup.tasksOf(state, reference);
    if (tasks.isEmpty()) {
      return NextHop.unchanged();
    }
    NextHop elsewhere =
        tasks.size() == 1
            ? toNode(request.origin(), state, tasks.get(0), operation, Optional.empty())
            : refused(400, "multiple IDs found with provided prefix: " + reference);
    return isUnknownHere(reference, request.upstreams())
        .thenApply(unknown -> unknown ? elsewhere : new NextHop.Unchanged());
  }

  /** Asks the local engine. If it is down, a reference of 12+ characters counts as unknown. */
  private static CompletableFuture<Boolean> isUnknownHere(String reference, Upstreams upstreams) {
    boolean unmistakable = reference.length() >= SHORT_ID;
    CompletableFuture<Boolean> unknown =
        upstreams
            .engine(HttpMethod.GET, ContainerOperation.INSPECT.path(reference.replace("/", "")))
            .thenApply(own -> own.status() == 404 || unmistakable && own.status() == 502);
    return unmistakable
        ? unknown.applyToEither(upstreams.pause(OWN_ENGINE).thenApply(over -> true), first -> first)
        : unknown;
  }

  private NextHop toNode(
      Caller by,
      ClusterState state,
      Task task,
      ContainerOperation operation,
      Optional<String> exec) {
    NodeId node = task.nodeId().orElseThrow();
    String host = state.nodes().get(node).map(known -> known.hostname()).orElse(node.value());
    String place = "container " + TaskNames.of(state, task) + " belongs to node " + host;
    return new NextHop.ToNode(
        new RemoteContainer(reach, by, node, task.id(), operation, exec, place));
  }

  private static NextHop refused(int status, String message) {
    return new NextHop.Answered(DockerAnswer.error(status, message));
  }
}
