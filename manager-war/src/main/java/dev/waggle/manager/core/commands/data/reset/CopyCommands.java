package dev.waggle.manager.core.commands.data.reset;

import dev.waggle.manager.core.deciders.data.CopyAges;
import dev.waggle.manager.core.deciders.data.DataCleaner;
import dev.waggle.manager.core.deciders.data.DataSearch;
import dev.waggle.manager.core.deciders.data.Inventory;
import dev.waggle.manager.core.deciders.data.NodeDisks;
import dev.waggle.manager.core.deciders.update.Successors;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.NewerCopy;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.lookup.References;
import dev.waggle.model.api.VolumeRemoval;
import dev.waggle.model.object.Node;
import dev.waggle.model.policy.LocalData;
import java.util.List;
import java.util.Optional;

/** What an administrator does to one copy of a volume or path. A refusal is thrown. */
public record CopyCommands(Proposals proposals, NodeDisks disks, DataCleaner cleaner) {
  /**
   * @param node a name or an id; empty if only one node has the data
   * @param oldOnly whether to refuse all but an old copy
   */
  public VolumeRemoval remove(
      String name, Optional<String> node, boolean oldOnly, boolean planOnly) {
    ClusterState state = proposals.read();
    LocalData data = KnownData.named(state, name);
    CopyToRemove copy = choose(state, data, node, oldOnly);
    if (planOnly) {
      cleaner.check(copy.node(), data);
    } else {
      Optional<String> chosen = Optional.of(copy.node().key());
      cleaner.remove(copy.node(), data, () -> choose(proposals.read(), data, chosen, oldOnly));
      releasePins();
    }
    return copy.describe();
  }

  private CopyToRemove choose(
      ClusterState state, LocalData data, Optional<String> node, boolean oldOnly) {
    Optional<Node> wanted = node.map(reference -> References.node(state, reference).orThrow());
    return new CopyToRemove(state, ask(state, data), data, wanted, oldOnly);
  }

  /** The data is gone, so a failure here is none of the removal. The leader repeats this search. */
  private void releasePins() {
    try {
      DataSearch.ofUnusedPins(proposals.read())
          .flatMap(search ->
              search.resultCommand(
                  proposals.stale(),
                  disks.ask(search.nodes(), search.query()),
                  Successors::refusalOn))
          .ifPresent(proposals::submit);
    } catch (RejectedException _) {
      return;
    }
  }

  /** Lets tasks start on the old copy that has the pin. */
  public void reuse(String name) {
    ClusterState state = proposals.read();
    LocalData data = KnownData.named(state, name);
    Node holder = KnownData.holder(state, data);
    boolean isMarked = new CopyAges(ask(state, data), data, Optional.of(holder)).isMarked(holder);
    boolean hasNewerCopy = NewerCopy.of(state, holder, data.key()).isPresent();
    if (!isMarked && !hasNewerCopy) {
      throw KnownData.refusal(
          "%s is pinned to %s, which reports no old copy of it: see \"waggle volume ls\""
              .formatted(data.kindAndName(), holder.displayName()));
    }
    if (isMarked) {
      cleaner.unmark(holder, data);
    }
    if (hasNewerCopy) {
      proposals.submit((draft, context) -> {
        NewerCopy.note(draft, context.wallClock(), holder.id(), data.key(), Optional.empty());
        return Verdict.accepted(true);
      });
    }
  }

  private Inventory ask(ClusterState state, LocalData data) {
    return disks.ask(state.nodes().values(), DataSearch.queryFor(List.of(data)));
  }
}
