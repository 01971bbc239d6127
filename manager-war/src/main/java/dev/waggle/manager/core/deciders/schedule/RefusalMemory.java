package dev.waggle.manager.core.deciders.schedule;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.NodeContent;
import dev.waggle.manager.core.state.Table;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.VolumeId;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Volume;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Caches which nodes refused the pending tasks. A node is checked again only after a change that
 * may affect its refusal, and a pending task only when a node's result changes. The cache always
 * equals a fresh check, so clearing it only costs time. Confined to the control thread.
 */
final class RefusalMemory {
  /** The most cached refusals. Groups beyond it are checked again in every round. */
  private static final int MAX = 500_000;

  /** After this many rounds all tasks are checked, to evict groups with no pending tasks. */
  private static final int MAX_ROUNDS = 1_000;

  private final Map<NodeId, NodeInputs> lastInputs = new HashMap<>();
  private final Map<String, Group> groups = new HashMap<>();
  private final int max;
  private Table<NetworkId, Network> networks = Table.empty();
  private Table<VolumeId, Volume> volumes = Table.empty();
  private Table<NodeId, Node> nodes = Table.empty();
  private boolean complete;
  private int partialRounds;

  /** The inputs on which a node's result depends. */
  private record NodeInputs(NodeContent content, boolean hasSession) {
    boolean isSameAs(NodeInputs other) {
      return isSameNode(other) && content.isSameAs(other.content);
    }

    /** Compares the node and its session, ignoring its tasks. */
    boolean isSameNode(NodeInputs other) {
      return hasSession == other.hasSession && content.node() == other.content.node();
    }
  }

  /** The requirements of one spec, and the nodes that refused them. */
  static final class Group {
    private final String spec;
    private final Requirements requirements;
    private final SortedMap<NodeId, PlacementFilter> refusals = new TreeMap<>();

    private final SortedMap<NodeId, String> hints = new TreeMap<>();

    /** Invalidated refusals that the cached text still includes. */
    private final Map<NodeId, PlacementFilter> invalidated = new HashMap<>();

    private Optional<String> text = Optional.empty();
    private Optional<String> published = Optional.empty();
    private boolean pinned;

    private Group(String spec, Requirements requirements) {
      this.spec = spec;
      this.requirements = requirements;
    }

    String spec() {
      return spec;
    }

    boolean isPinned() {
      return pinned;
    }

    void markPinned() {
      pinned = true;
    }

    Requirements requirements() {
      return requirements;
    }

    /** Returns the filter that refuses the node. Runs the filters only on a cache miss. */
    Optional<PlacementFilter> check(NodeView view) {
      NodeId node = view.node().id();
      Optional<PlacementFilter> cached = Optional.ofNullable(refusals.get(node));
      if (cached.isPresent()) {
        return cached;
      }
      Optional<PlacementFilter> refusal = Pipeline.refusal(view, requirements);
      refusal.ifPresent(filter -> refusals.put(node, filter));
      Optional<String> hint =
          refusal
              .flatMap(filter -> filter.hint(view, requirements))
              .map(reason -> reason + " (" + view.node().hostname() + "): ");
      boolean sameHint = hint.equals(Optional.ofNullable(hints.remove(node)));
      hint.ifPresent(reason -> hints.put(node, reason));
      if (!refusal.equals(Optional.ofNullable(invalidated.remove(node))) || !sameHint) {
        text = Optional.empty();
      }
      return refusal;
    }

    /** Returns the hint that precedes the reason for a refused node, or "". */
    String hintOf(NodeId node) {
      return hints.getOrDefault(node, "");
    }

    boolean isRefusedBy(NodeId node) {
      return refusals.containsKey(node);
    }

    private void invalidate(NodeId node, boolean onlyTasksChanged) {
      Optional.ofNullable(refusals.get(node))
          .filter(filter -> !onlyTasksChanged || filter.dependsOnTasks())
          .ifPresent(filter -> {
            refusals.remove(node);
            invalidated.put(node, filter);
          });
    }

    /** Returns the error text for the group's pending tasks. */
    String explanation() {
      if (!invalidated.isEmpty()) {
        invalidated.keySet().forEach(hints::remove);
        invalidated.clear();
        text = Optional.empty();
      }
      String explained =
          text.orElseGet(() ->
              hints.values().stream().findFirst().orElse("") + new Explanation(refusals).text());
      text = Optional.of(explained);
      return explained;
    }

    /** Returns the {@link #explanation}, and records that the pending tasks now show it. */
    String publishExplanation() {
      published = Optional.of(explanation());
      return explanation();
    }

    /** Whether the explanation differs from the one that the pending tasks show. */
    boolean hasNewExplanation() {
      return published.isPresent() && !published.equals(Optional.of(explanation()));
    }

    /** Whether the group's tasks wait for any node, rather than for preassigned ones. */
    boolean isForAnyNode() {
      return published.isPresent();
    }
  }

  RefusalMemory() {
    this(MAX);
  }

  RefusalMemory(int max) {
    this.max = max;
  }

  /** Starts a round and invalidates stale refusals. Returns the nodes that changed. */
  List<NodeId> begin(ClusterState state, Predicate<NodeId> hasSession) {
    complete &= networks.equals(state.networks()); // the plugin filter reads networks' drivers
    networks = state.networks();
    // The availability of a cluster volume also depends on other nodes.
    if (volumes != state.volumes() || nodes != state.nodes()) {
      complete &=
          !groups.values().removeIf(group -> !group.requirements.clusterVolumes().isEmpty());
    }
    volumes = state.volumes();
    nodes = state.nodes();
    Map<NodeId, NodeInputs> inputs = new HashMap<>();
    List<NodeId> changed = new ArrayList<>();
    for (Node node : state.nodes()) {
      Optional<NodeContent> content = state.contentOf(node.id());
      content.ifPresent(c -> inputs.put(node.id(), new NodeInputs(c, hasSession.test(node.id()))));
      if (!lastInputs.containsKey(node.id())) {
        changed.add(node.id());
      }
    }
    lastInputs.forEach((node, old) -> {
      Optional<NodeInputs> found = Optional.ofNullable(inputs.get(node));
      if (found.filter(old::isSameAs).isEmpty()) {
        boolean onlyTasksChanged = found.filter(old::isSameNode).isPresent();
        groups.values().forEach(group -> group.invalidate(node, onlyTasksChanged));
        changed.add(node);
      }
    });
    lastInputs.clear();
    lastInputs.putAll(inputs);
    return changed;
  }

  /** Returns the spec's cached group, or a new one if its requirements have changed. */
  Group of(String spec, Requirements requirements) {
    return groups.compute(
        spec,
        (key, cached) ->
            cached == null || !cached.requirements.equals(requirements)
                ? new Group(key, requirements)
                : cached);
  }

  /** Whether every pending task was refused by all its possible nodes, and shows the reason. */
  boolean isComplete() {
    return complete;
  }

  List<Group> groups() {
    return List.copyOf(groups.values());
  }

  void clear() {
    lastInputs.clear();
    groups.clear();
    complete = false;
  }

  /**
   * Ends a round, and evicts the checked specs that have no pending tasks left.
   *
   * @param checkedSpecs the specs that were checked; empty if all were
   * @param isComplete whether the round has left no task to be checked again
   */
  void end(Optional<Set<String>> checkedSpecs, Collection<String> waiting, boolean isComplete) {
    checkedSpecs.orElseGet(() -> Set.copyOf(groups.keySet())).stream()
        .filter(spec -> !waiting.contains(spec))
        .forEach(groups::remove);
    partialRounds = checkedSpecs.isEmpty() ? 0 : partialRounds + 1;
    complete = isComplete && partialRounds < MAX_ROUNDS;
    if ((long) groups.size() * lastInputs.size() > max) {
      evictOverLimit();
    }
  }

  private void evictOverLimit() {
    int total = 0;
    for (String spec : List.copyOf(groups.keySet())) {
      total += Optional.ofNullable(groups.get(spec)).map(g -> g.refusals.size()).orElse(0);
      if (total > max) {
        groups.remove(spec);
        complete = false;
      }
    }
  }
}
