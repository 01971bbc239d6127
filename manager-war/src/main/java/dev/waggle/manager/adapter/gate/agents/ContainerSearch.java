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
import dev.waggle.model.policy.OneOff;
import dev.waggle.protocol.exec.ContainerOperation;
import io.netty.handler.codec.http.HttpMethod;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The search for a container among the tasks on other nodes, for {@code docker exec}, {@code cp}
 * and the like. A container of this host's engine with that name takes precedence.
 */
public final class ContainerSearch implements Handler {
  private static final int SHORT_ID = 12;
  private static final long ENGINE_WAIT_SECONDS = 3;

  private final RemoteContainer.Context context;

  /**
   * @param timeout how long to wait for a node's first response
   */
  public ContainerSearch(NodeCalls calls, Duration timeout) {
    this.context = new RemoteContainer.Context(calls, new BrokenExecs(), timeout);
  }

  @Override
  public boolean needsBody() {
    return false;
  }

  @Override
  public CompletableFuture<NextHop> handle(ApiRequest request) {
    List<String> path = RequestPath.ofRouted(request.target()).segments();
    Optional<ClusterState> state = context.calls().state();
    Optional<ContainerOperation> operation =
        ContainerOperation.of(request.head().method().name(), path);
    if (state.isEmpty() || operation.isEmpty()) {
      return NextHop.unchanged();
    }
    return operation.get().isOfExec()
        ? completedFuture(routeExec(request, state.get(), operation.get(), path.get(1)))
        : routeContainer(request, state.get(), operation.get(), path.get(1));
  }

  private NextHop routeExec(
      ApiRequest request, ClusterState state, ContainerOperation operation, String id) {
    return ExecId.parse(id)
        .map(exec ->
            state
                .tasks()
                .get(exec.task())
                .filter(task -> task.nodeId().isPresent())
                .map(task ->
                    toNode(request.origin(), state, task, operation, Optional.of(exec.engineId())))
                .orElseGet(() -> refused(404, "No such exec instance: " + id)))
        .orElseGet(NextHop.Unchanged::new);
  }

  private CompletableFuture<NextHop> routeContainer(
      ApiRequest request, ClusterState state, ContainerOperation operation, String reference) {
    List<Task> tasks = ContainerLookup.tasksOf(state, reference);
    if (tasks.isEmpty()) {
      return NextHop.unchanged();
    }
    NextHop remoteHop =
        tasks.size() == 1
            ? toNode(request.origin(), state, tasks.getFirst(), operation, Optional.empty())
            : refused(400, "multiple IDs found with provided prefix: " + reference);
    return isUnknownHere(reference, request.upstreams())
        .thenApply(unknown -> unknown ? remoteHop : new NextHop.Unchanged());
  }

  /** Asks the local engine. If it is down, a reference of 12+ characters counts as unknown. */
  private static CompletableFuture<Boolean> isUnknownHere(String reference, Upstreams upstreams) {
    boolean isLong = reference.length() >= SHORT_ID;
    String path = ContainerOperation.INSPECT.path(reference.replace("/", ""));
    CompletableFuture<Boolean> unknown =
        upstreams
            .fork(() -> upstreams.engine(HttpMethod.GET, path).status())
            .thenApply(status -> status == 404 || isLong && status == 502);
    return isLong
        ? unknown.completeOnTimeout(true, ENGINE_WAIT_SECONDS, TimeUnit.SECONDS)
        : unknown;
  }

  private NextHop toNode(
      Caller caller,
      ClusterState state,
      Task task,
      ContainerOperation operation,
      Optional<String> exec) {
    NodeId node = task.nodeId().orElseThrow();
    String host = state.nodes().get(node).map(it -> it.hostname()).orElse(node.value());
    String location = "container " + TaskNames.of(state, task) + " belongs to node " + host;
    boolean oneOff = state.specOf(task).filter(spec -> OneOff.is(spec.serviceLabels())).isPresent();
    return new NextHop.ToNode(
        new RemoteContainer(context, caller, node, task.id(), oneOff, operation, exec, location));
  }

  private static NextHop refused(int status, String message) {
    return new NextHop.Answered(DockerAnswer.error(status, message));
  }
}
