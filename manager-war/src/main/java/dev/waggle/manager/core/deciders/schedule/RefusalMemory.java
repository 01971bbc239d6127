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
 * Which nodes have refused tasks that still wait, so that a node is asked again only after
 * something there has changed that it refused for, and a waiting task is checked only when an
 * answer is another one. What is remembered never differs from what asking would give; forgetting
 * it costs time and nothing else. Confined to the control thread.
 */
final class RefusalMemory {
  /** Beyond so many, groups are asked for anew in each round. */
  private static final int MOST = 500_000;

  /** After so many rounds all tasks are checked, to forget of what none waits any more. */
  private static final int MOST_ROUNDS = 1_000;

  private final Map<NodeId, Seen> seen = new HashMap<>();
  private final Map<String, Group> groups = new HashMap<>();
  private final int most;
  private Table<NetworkId, Network> networks = Table.empty();
  private Table<VolumeId, Volume> volumes = Table.empty();
  private Table<NodeId, Node> nodes = Table.empty();
  private boolean complete;
  private int roundsSinceAll;

  /** What a node's answer depends on. */
  private record Seen(NodeContent content, boolean hasSession) {
    boolean isSameAs(Seen other) {
      return isSameNode(other) && content.isSameAs(other.content);
    }

    /** But for the tasks there. */
    boolean isSameNode(Seen other) {
      return hasSession == other.hasSession && content.node() == other.content.node();
    }
  }

  /** What tasks of one spec ask for, and who has refused it. */
  static final class Group {
    private final String spec;
    private final Demand demand;
    private final SortedMap<NodeId, PlacementFilter> refusals = new TreeMap<>();

    private final SortedMap<NodeId, String> hints = new TreeMap<>();

    /** Refusals that may not hold any more; the text still tells them. */
    private final Map<NodeId, PlacementFilter> doubtful = new HashMap<>();

    private Optional<String> text = Optional.empty();
    private Optional<String> told = Optional.empty();
    private boolean tiedToData;

    private Group(String spec, Demand demand) {
      this.spec = spec;
      this.demand = demand;
    }

    String spec() {
      return spec;
    }

    boolean isTiedToData() {
      return tiedToData;
    }

    void markTiedToData() {
      tiedToData = true;
    }

    Demand demand() {
      return demand;
    }

    /** The filter that refuses the node; the node is asked only if its answer is not known. */
    Optional<PlacementFilter> ask(NodeView view) {
      NodeId node = view.node().id();
      Optional<PlacementFilter> known = Optional.ofNullable(refusals.get(node));
      if (known.isPresent()) {
        return known;
      }
      Optional<PlacementFilter> refusal = Pipeline.refusal(view, demand);
      refusal.ifPresent(filter -> refusals.put(node, filter));
      Optional<String> hint =
          refusal
              .flatMap(filter -> filter.hint(view, demand))
              .map(said -> said + " (" + view.node().hostname() + "): ");
      boolean sameHint = hint.equals(Optional.ofNullable(hints.remove(node)));
      hint.ifPresent(said -> hints.put(node, said));
      if (!refusal.equals(Optional.ofNullable(doubtful.remove(node))) || !sameHint) {
        text = Optional.empty();
      }
      return refusal;
    }

    /** What precedes the reason of a node that has refused; empty text for nothing. */
    String hintOf(NodeId node) {
      return hints.getOrDefault(node, "");
    }

    /** Whether the node is known to refuse. */
    boolean isRefusedBy(NodeId node) {
      return refusals.containsKey(node);
    }

    private void forget(NodeId node, boolean onlyTasksChanged) {
      Optional.ofNullable(refusals.get(node))
          .filter(filter -> !onlyTasksChanged || filter.countsTasks())
          .ifPresent(
              filter -> {
                refusals.remove(node);
                doubtful.put(node, filter);
              });
    }

    /** What a task of the group that waits for a node shows. */
    String explanation() {
      if (!doubtful.isEmpty()) {
        doubtful.keySet().forEach(hints::remove);
        doubtful.clear();
        text = Optional.empty();
      }
      String explained =
          text.orElseGet(
              () ->
                  hints.values().stream().findFirst().orElse("")
                      + new Explanation(refusals).text());
      text = Optional.of(explained);
      return explained;
    }

    /** The same, for all tasks of the group that wait. */
    String tell() {
      told = Optional.of(explanation());
      return explanation();
    }

    /** Whether its tasks show something else than they would now. */
    boolean isNews() {
      return told.isPresent() && !told.equals(Optional.of(explanation()));
    }

    /** Whether its tasks wait for any node, and not each for its own. */
    boolean isForAnyNode() {
      return told.isPresent();
    }
  }

  RefusalMemory() {
    this(MOST);
  }

  RefusalMemory(int most) {
    this.most = most;
  }

  /**
   * A round begins: forgets the answers that may be others now.
   *
   * @return the nodes that are not what they were in the last round
   */
  List<NodeId> begin(ClusterState state, Predicate<NodeId> hasSession) {
    complete &= networks.equals(state.networks()); // a network's driver is a plugin of the node
    networks = state.networks();
    // Who may have a cluster volume, and why not, also depends on other nodes.
    if (volumes != state.volumes() || nodes != state.nodes()) {
      complete &= !groups.values().removeIf(group -> !group.demand.clusterVolumes().isEmpty());
    }
    volumes = state.volumes();
    nodes = state.nodes();
    Map<NodeId, Seen> now = new HashMap<>();
    List<NodeId> changed = new ArrayList<>();
    for (Node node : state.nodes()) {
      Optional<NodeContent> content = state.contentOf(node.id());
      content.ifPresent(c -> now.put(node.id(), new Seen(c, hasSession.test(node.id()))));
      if (!seen.containsKey(node.id())) {
        changed.add(node.id());
      }
    }
    seen.forEach(
        (node, then) -> {
          Optional<Seen> found = Optional.ofNullable(now.get(node));
          if (found.filter(then::isSameAs).isEmpty()) {
            boolean onlyTasksChanged = found.filter(then::isSameNode).isPresent();
            groups.values().forEach(group -> group.forget(node, onlyTasksChanged));
            changed.add(node);
          }
        });
    seen.clear();
    seen.putAll(now);
    return changed;
  }

  /** What is known of tasks of this spec, empty if they ask for something else than before. */
  Group of(String spec, Demand demand) {
    return groups.compute(
        spec,
        (key, known) ->
            known == null || !known.demand.equals(demand) ? new Group(key, demand) : known);
  }

  /** Whether every task that waits was refused by all nodes that it may run on, and says so. */
  boolean isComplete() {
    return complete;
  }

  /** What is remembered of tasks that wait. */
  List<Group> groups() {
    return List.copyOf(groups.values());
  }

  void clear() {
    seen.clear();
    groups.clear();
    complete = false;
  }

  /**
   * The round is over: of the specs that it has checked, only what those were refused is remembered
   * of which tasks still wait.
   *
   * @param checkedAt specs; empty for all there are
   * @param isComplete whether the round has left no task to be checked again
   */
  void end(Optional<Set<String>> checkedAt, Collection<String> waiting, boolean isComplete) {
    checkedAt.orElseGet(() -> Set.copyOf(groups.keySet())).stream()
        .filter(spec -> !waiting.contains(spec))
        .forEach(groups::remove);
    roundsSinceAll = checkedAt.isEmpty() ? 0 : roundsSinceAll + 1;
    complete = isComplete && roundsSinceAll < MOST_ROUNDS;
    if ((long) groups.size() * seen.size() > most) {
      forgetBeyondTheMost();
    }
  }

  private void forgetBeyondTheMost() {
    int kept = 0;
    for (String spec : List.copyOf(groups.keySet())) {
      kept += Optional.ofNullable(groups.get(spec)).map(g -> g.refusals.size()).orElse(0);
      if (kept > most) {
        groups.remove(spec);
        complete = false;
      }
    }
  }
}
