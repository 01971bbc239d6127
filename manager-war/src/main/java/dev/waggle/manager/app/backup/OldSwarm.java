package dev.waggle.manager.app.backup;

import dev.waggle.dispatch.Followed;
import dev.waggle.dispatch.ManagerAddress;
import dev.waggle.manager.adapter.security.RestoreClient;
import dev.waggle.manager.adapter.security.RestoreClient.Answered;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.api.RestoreReport;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.Role;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What is left of a backup's swarm, as its nodes tell it before the restore writes anything. */
public final class OldSwarm {
  private final Map<Node, Queries.Result<Followed>> nodes;
  private final List<ManagerAddress> named;
  private final List<Answered> managers;

  /** Queries all nodes but {@code self}, then all managers that the backup or a node names. */
  public OldSwarm(ClusterState backup, NodeId self, RestoreClient client) {
    List<Node> others = backup.nodes().stream().filter(node -> !node.id().equals(self)).toList();
    this.nodes =
        Queries.ofAll(
            others, node -> Queries.ofNode(node, address -> client.followed(node.id(), address)));
    Stream<ManagerAddress> listed =
        others.stream()
            .filter(node -> node.role() == Role.MANAGER)
            .flatMap(
                node ->
                    node
                        .bookkeeping()
                        .clusterAddr()
                        .map(addr -> new ManagerAddress(node.id(), addr))
                        .stream());
    this.named =
        Stream.concat(listed, answers().flatMap(said -> said.managers().stream()))
            .distinct()
            .toList();
    this.managers = Queries.managers(client, named.stream().map(ManagerAddress::addr));
  }

  private Stream<Followed> answers() {
    return nodes.values().stream().flatMap(result -> result.answer().stream());
  }

  /** Why the backup must not be restored: the swarm runs, or a manager still has its data. */
  public Optional<String> refusal() {
    return Stream.concat(
            managers.stream()
                .filter(one -> one.life().hasLeader())
                .map(one -> one.manager().addr()),
            answers().flatMap(said -> said.led().stream()))
        .findFirst()
        .map(
            addr ->
                "the swarm of this backup is running: its manager "
                    + addr
                    + " has a leader. Use that swarm, or stop all its managers first")
        .or(
            () ->
                managers.stream()
                    // An older version tells nothing of its log.
                    .filter(one -> one.life().lastIndex() > 0 || one.life().led().isEmpty())
                    .findFirst()
                    .map(
                        one ->
                            "manager "
                                + one.manager().addr()
                                + " is online, and may have newer data than the backup. Run \"docker swarm init --force-new-cluster\" there, or stop it to give up that data"));
  }

  /** The managers that have not answered; a locked one cannot. */
  public List<ManagerAddress> silentManagers() {
    return named.stream()
        .filter(
            one -> managers.stream().noneMatch(said -> said.manager().addr().equals(one.addr())))
        .toList();
  }

  /** The highest epoch that any node has told. */
  public long highestEpoch() {
    return Stream.concat(
            answers().map(Followed::epoch), managers.stream().map(one -> one.life().count()))
        .reduce(0L, Math::max);
  }

  /** The nodes that have answered. */
  public Set<NodeId> alive() {
    return found().stream()
        .filter(node -> node.problem().isEmpty())
        .map(RestoreReport.Found::id)
        .collect(Collectors.toSet());
  }

  /** All queried nodes, by host name. */
  public List<RestoreReport.Found> found() {
    return nodes.entrySet().stream()
        .map(
            one ->
                new RestoreReport.Found(
                    one.getKey().id(),
                    one.getKey().hostname(),
                    one.getKey().role() == Role.MANAGER,
                    one.getValue().problem()))
        .sorted(Comparator.comparing(RestoreReport.Found::hostname))
        .toList();
  }
}
