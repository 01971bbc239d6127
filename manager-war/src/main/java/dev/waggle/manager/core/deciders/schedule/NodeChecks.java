package dev.waggle.manager.core.deciders.schedule;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.spec.Resources;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Runs the scheduler's filters for many specs against one state, reading each node's load only
 * once. Confined to one thread.
 */
public final class NodeChecks {
  private final ClusterState state;
  private final Predicate<NodeId> takesTasks;
  private final Map<NodeId, NodeView> views = new HashMap<>();

  /** The category of a refusal, which determines the advice to the user. */
  public enum Cause {
    UNAVAILABLE,
    RESOURCES,
    CONSTRAINTS,
    PLATFORM,
    HOST_PORT,
    MAX_REPLICAS,
    OTHER
  }

  /**
   * The first filter that refuses a node.
   *
   * @param detail the requirement and the node's actual value; computed only if shown
   */
  public record Refused(Node node, Cause cause, Supplier<String> detail) {}

  /**
   * @param takesTasks whether the node has a session and reports that it is ready
   */
  public NodeChecks(ClusterState state, Predicate<NodeId> takesTasks) {
    this.state = state;
    this.takesTasks = takesTasks;
  }

  /** Returns a function that explains why a node would refuse another task of the spec. */
  public Function<Node, Optional<Refused>> of(RetainedSpec spec) {
    Requirements requirements = Requirements.of(state, spec);
    return node -> {
      NodeView view = view(node);
      return Pipeline.refusal(view, requirements)
          .map(filter ->
              new Refused(
                  node,
                  cause(filter),
                  () ->
                      filter
                          .hint(view, requirements)
                          .orElseGet(() -> filter.detail(view, requirements))));
    };
  }

  /** The CPU and memory that the node's tasks have not reserved; may be below zero. */
  public Resources free(Node node) {
    FreeResources free = view(node).free();
    return Resources.of(free.nanoCpus(), free.memoryBytes());
  }

  private NodeView view(Node node) {
    return views.computeIfAbsent(node.id(), id -> new NodeView(state, node, takesTasks.test(id)));
  }

  private static Cause cause(PlacementFilter filter) {
    if (filter instanceof ReadyFilter) {
      return Cause.UNAVAILABLE;
    } else if (filter instanceof ResourceFilter) {
      return Cause.RESOURCES;
    } else if (filter instanceof ConstraintFilter) {
      return Cause.CONSTRAINTS;
    } else if (filter instanceof PlatformFilter) {
      return Cause.PLATFORM;
    } else if (filter instanceof HostPortFilter) {
      return Cause.HOST_PORT;
    }
    return filter instanceof MaxReplicasFilter ? Cause.MAX_REPLICAS : Cause.OTHER;
  }
}
