package dev.waggle.manager.adapter.gate;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.waggle.dispatch.exec.ContainerOperation;
import dev.waggle.manager.core.query.ContainerLookup;
import dev.waggle.manager.core.query.TaskNames;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Task;
import io.netty.handler.codec.http.HttpMethod;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Decides whether a request of the engine's is about a task's container on another node. What this
 * host's engine knows by a name stays this host's.
 */
record ContainerSearch(ClusterState state, NetworkSources sources) {
  private static final int SHORT_ID = 12;
  private static final Duration OWN_ENGINE = Duration.ofSeconds(3);

  /**
   * Completes on the request's event loop, at once if no task is named.
   *
   * @param target a request's, which was routed
   * @return empty if the request is for this host's engine
   */
  CompletableFuture<Optional<Onward>> decide(String method, String target) {
    List<String> path;
    try {
      path = RequestPath.of(target).segments();
    } catch (RequestPath.MalformedTarget e) {
      throw new AssertionError("it was routed: " + target, e);
    }
    return ContainerOperation.of(method, path)
        .map(
            it ->
                it.isOfExec()
                    ? completedFuture(ofExec(it, path.get(1)))
                    : ofContainer(it, path.get(1)))
        .orElseGet(() -> completedFuture(Optional.empty()));
  }

  private Optional<Onward> ofExec(ContainerOperation operation, String id) {
    return ExecId.parse(id)
        .map(
            exec ->
                state
                    .tasks()
                    .get(exec.task())
                    .filter(task -> task.nodeId().isPresent())
                    .map(task -> toNode(task, operation, Optional.of(exec.ofEngine())))
                    .orElseGet(() -> refused(404, "No such exec instance: " + id)));
  }

  private CompletableFuture<Optional<Onward>> ofContainer(
      ContainerOperation operation, String reference) {
    List<Task> tasks = ContainerLookup.tasksOf(state, reference);
    if (tasks.isEmpty()) {
      return completedFuture(Optional.empty());
    }
    Onward elsewhere =
        tasks.size() == 1
            ? toNode(tasks.get(0), operation, Optional.empty())
            : refused(400, "multiple IDs found with provided prefix: " + reference);
    return isUnknownHere(reference)
        .thenApply(unknown -> unknown ? Optional.of(elsewhere) : Optional.empty());
  }

  /** A manager whose own engine is stopped or frozen still reaches the others. */
  private CompletableFuture<Boolean> isUnknownHere(String reference) {
    boolean unmistakable = reference.length() >= SHORT_ID;
    CompletableFuture<Boolean> unknown =
        sources
            .engine(HttpMethod.GET, ContainerOperation.INSPECT.path(reference.replace("/", "")))
            .thenApply(own -> own.status() == 404 || unmistakable && own.status() == 502);
    return unmistakable
        ? unknown.applyToEither(sources.pause(OWN_ENGINE).thenApply(over -> true), first -> first)
        : unknown;
  }

  private Onward toNode(Task task, ContainerOperation operation, Optional<String> exec) {
    NodeId node = task.nodeId().orElseThrow();
    String host = state.nodes().get(node).map(known -> known.hostname()).orElse(node.value());
    String place = "container " + TaskNames.of(state, task) + " belongs to node " + host;
    return new Onward.ToNode(new Target.Container(node, task.id(), operation, exec, place));
  }

  private static Onward refused(int status, String message) {
    return new Onward.Answered(DockerAnswer.error(status, message));
  }
}
