package dev.waggle.manager.core.deciders.oneoff;

import dev.waggle.manager.core.deciders.data.DataCopies;
import dev.waggle.manager.core.deciders.data.DataSearch;
import dev.waggle.manager.core.deciders.data.Inventory;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.data.DataClaims;
import dev.waggle.manager.core.state.data.DataGroup;
import dev.waggle.manager.core.state.data.TaskData;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.spec.Availability;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Chooses the node of a run: where its unpinned data is, or else where the service has run, which
 * has its image. Pins need no constraint.
 *
 * @param inventory what the nodes have said about the data, if they were asked
 */
public record OneOffNode(ClusterState state, Service service, Optional<Inventory> inventory) {

  /** Refuses if the data may be on a silent node: elsewhere the run would get an empty volume. */
  public Verdict<Optional<Node>> choose() {
    List<LocalData> data = DataClaims.mounted(service.spec(), 1);
    if (VolumePins.of(state).pinnedData(service, 1).stream().anyMatch(data::contains)) {
      return Verdict.accepted(Optional.empty());
    }
    boolean needsData = !data.isEmpty() && service.dataPolicy().followsPins();
    Predicate<Node> suits =
        DataGroup.allowedFor(List.of(service.spec())).and(node -> needsData || isAvailable(node));
    List<DataCopies> copies =
        inventory.stream()
            .flatMap(answers -> data.stream().map(one -> DataCopies.of(state, answers, one)))
            .toList();
    Predicate<Node> hasData =
        node -> copies.stream().anyMatch(one -> one.filled().containsKey(node.id()));
    Predicate<Node> isSilent =
        node ->
            !data.isEmpty()
                && inventory.filter(all -> !all.reports().containsKey(node.id())).isPresent();
    Optional<Node> chosen =
        Stream.of(
                formerNodes().filter(hasData.or(isSilent)),
                state.nodes().stream().filter(hasData),
                formerNodes())
            .flatMap(nodes -> nodes.filter(suits))
            .findFirst();
    if (chosen.isPresent() || !needsData) {
      return Verdict.accepted(chosen);
    }
    return Verdict.of(
        chosen,
        DataSearch.nodesOf(state).stream()
            .filter(suits.and(isSilent))
            .findFirst()
            .map(node ->
                Rejection.conflict(
                    "%s, and may have %s: bring that node back, or remove it"
                        .formatted(
                            inventory.orElseThrow().whySilent(node),
                            data.getFirst().kindAndName()))));
  }

  private Stream<Node> formerNodes() {
    return state.serviceNamed(service.name()).stream()
        .flatMap(deployed -> state.tasksOf(deployed.id()).stream())
        .filter(task -> new TaskData(state, task).hasRun())
        .sorted(
            Comparator.comparingLong(Task::slot)
                .thenComparingLong(task -> -task.bookkeeping().createdAtMillis()))
        .flatMap(task -> task.nodeId().flatMap(state.nodes()::get).stream());
  }

  private static boolean isAvailable(Node node) {
    return node.status().state() == NodeState.READY
        && node.spec().availabilityOrDefault() == Availability.ACTIVE;
  }
}
