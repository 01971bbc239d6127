package dev.waggle.manager.core.commands.data.deploy;

import dev.waggle.manager.core.commands.data.DataScan;
import dev.waggle.manager.core.deciders.data.DataCopies;
import dev.waggle.manager.core.deciders.data.DataSearch;
import dev.waggle.manager.core.deciders.data.Locator;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.DataClaims;
import dev.waggle.manager.core.state.data.DataGroup;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Node;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.ClientDirectory;
import dev.waggle.model.stack.DirectoryUse;
import dev.waggle.model.stack.WrittenBind;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Refuses a new relative bind if a task could start on a node that lacks its files. The engine
 * would create an empty directory there, also in place of a file.
 */
record MissingFiles(
    ClusterState state, DataScan dataScan, WrittenBind bind, ClientDirectory found) {
  void refuse(ServiceSpec spec, LocalData data, boolean pinned) {
    if (!found.file() && (found.empty() || bind.use().filter(DirectoryUse::saysRw).isPresent())) {
      return;
    }
    Predicate<Node> allowed = DataGroup.allowedFor(List.of(spec));
    DataCopies copies = DataCopies.of(state, dataScan.inventory(), data, allowed);
    List<NodeId> nodes = DataSearch.nodesOf(state).stream().filter(allowed).map(Node::id).toList();
    Set<NodeId> holders = new HashSet<>(copies.filled().keySet());
    if (found.file() && (found.empty() || data.writable())) {
      nodes.stream().filter(copies::isOn).forEach(holders::add);
    }
    if (holders.isEmpty()) {
      // DirectoryChoice has judged a directory that no node has.
      if (found.file() && !dataScan.cannotSee(copies)) {
        throw refusal(data, pinned ? "the service's node" : "each node", copies);
      }
      return;
    }
    List<NodeId> lacking =
        nodes.stream()
            .filter(node -> !holders.contains(node) && !copies.silent().containsKey(node))
            .filter(node -> !NodeConditions.losesTasks(state, node))
            .filter(besideItsData(state, dataScan, spec))
            .toList();
    if (!pinned && !lacking.isEmpty()) {
      throw refusal(data, Locator.names(state, lacking) + ", where tasks may run", copies);
    }
  }

  /** The nodes on which the pinned data of some slot lets its task run. */
  static Predicate<NodeId> besideItsData(ClusterState state, DataScan dataScan, ServiceSpec spec) {
    VolumePins pins = VolumePins.of(state);
    Function<LocalData, Set<NodeId>> known =
        data ->
            pins.holder(data)
                .map(holder -> Set.of(holder.id()))
                .orElseGet(() -> dataScan.of(state, data).filled().keySet());
    List<List<Set<NodeId>>> slots =
        DataClaims.slots(spec)
            .map(slot -> DataClaims.of(spec, Labels.policies(spec), slot))
            .map(claims -> claims.stream().map(known).filter(nodes -> !nodes.isEmpty()).toList())
            .toList();
    return node ->
        slots.stream().anyMatch(claims -> claims.stream().allMatch(nodes -> nodes.contains(node)));
  }

  private RejectedException refusal(LocalData data, String where, DataCopies copies) {
    boolean mayBeData = found.problem().isEmpty();
    return SentDirectories.refusal(
        bind,
        "is not sent: it %s. Copy it to %s on %s. %s%s%s"
            .formatted(
                mayBeData ? "may be data" : found.problem(),
                data.source(),
                where,
                mayBeData
                    ? "If tasks only read it, write :ro on all its mounts"
                    : "Or remove this mount",
                found.file() || !data.writable() ? "" : ". To start empty there, write :rw",
                silentNodes(copies)));
  }

  /** A last sentence for a refusal; empty if all nodes have answered. */
  static String silentNodes(DataCopies copies) {
    return copies.silent().isEmpty()
        ? ""
        : ". If it is on a node that cannot tell (%s), deploy when it can"
            .formatted(Words.names(List.copyOf(copies.silent().values())));
  }
}
