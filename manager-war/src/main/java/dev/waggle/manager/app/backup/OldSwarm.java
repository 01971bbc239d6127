package dev.waggle.manager.app.backup;

import dev.waggle.manager.adapter.node.Addressing;
import dev.waggle.manager.adapter.security.RestoreClient;
import dev.waggle.manager.adapter.security.RestoreClient.ManagerEpoch;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.api.RestoreReport;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.Role;
import dev.waggle.protocol.Followed;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.ReportLimits;
import java.io.IOException;
import java.net.Proxy;
import java.net.Socket;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds out which nodes of a backup's swarm still run, before the restore writes anything. */
public final class OldSwarm {
  private static final int CONNECT_MILLIS = 2_000;

  private final Map<Node, Queries.Result<Followed>> nodes;
  private final List<ManagerAddress> knownManagers;
  private final List<ManagerAddress> listening;
  private final List<ManagerEpoch> managers;

  /** Queries all nodes but {@code self}, then all managers that the backup or a node names. */
  public OldSwarm(ClusterState backup, NodeId self, RestoreClient client) {
    List<Node> others = backup.nodes().stream().filter(node -> !node.id().equals(self)).toList();
    this.nodes =
        Queries.queryAll(
            others,
            node -> Queries.queryNode(node, address -> client.queryFollowed(node.id(), address)));
    Stream<ManagerAddress> listed =
        others.stream().filter(node -> node.role() == Role.MANAGER).flatMap(OldSwarm::address);
    this.knownManagers =
        Stream.concat(listed, answers().flatMap(reply -> reply.managers().stream()))
            .distinct()
            .toList();
    this.managers = Queries.managers(client, knownManagers.stream().map(ManagerAddress::addr));
    this.listening = Queries.answers(unanswered(), OldSwarm::connect).toList();
  }

  /** Returns the silent nodes, workers too, because one may have been promoted since the backup. */
  private List<ManagerAddress> unanswered() {
    Stream<ManagerAddress> listed = nodes.keySet().stream().flatMap(OldSwarm::address);
    Set<NodeId> alive = alive();
    return Stream.concat(knownManagers.stream(), listed)
        .distinct()
        .filter(one -> !alive.contains(one.nodeId()))
        .filter(
            one -> managers.stream().noneMatch(reply -> reply.manager().addr().equals(one.addr())))
        .toList();
  }

  private static Stream<ManagerAddress> address(Node node) {
    return node
        .bookkeeping()
        .clusterAddr()
        .map(addr -> new ManagerAddress(node.id(), addr))
        .stream();
  }

  private static ManagerAddress connect(ManagerAddress node) throws IOException {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(Addressing.socketAddress(node.addr()), CONNECT_MILLIS);
      return node;
    }
  }

  private Stream<Followed> answers() {
    return nodes.values().stream().flatMap(result -> result.answer().stream());
  }

  /** Why the backup must not be restored: the swarm runs, or a manager still has its data. */
  public Optional<String> refusal() {
    return managers.stream()
        .filter(one -> one.status().hasLeader())
        .map(one -> one.manager().addr())
        .findFirst()
        .map(addr ->
            "the swarm of this backup is running: its manager "
                + addr
                + " has a leader. Use that swarm, or stop all its managers first")
        .or(() ->
            managers.stream()
                // Older versions do not report their last log index.
                .filter(one -> one.status().lastIndex() > 0 || one.status().knowsLeader().isEmpty())
                .findFirst()
                .map(one ->
                    "manager "
                        + one.manager().addr()
                        + " is online, and may have newer data than the backup. Run \"docker swarm init --force-new-cluster\" there, or stop it to give up that data"));
  }

  /** Why the swarm may be running, although no manager says so. The operator can overrule it. */
  public Optional<String> whyMayBeRunning() {
    Stream<String> leaderReports =
        nodes.entrySet().stream()
            .flatMap(one ->
                one
                    .getValue()
                    .answer()
                    .flatMap(Followed::led)
                    .map(addr ->
                        "node "
                            + one.getKey().id()
                            + " says that its manager "
                            + ReportLimits.text(addr)
                            + " has a leader")
                    .stream());
    Stream<String> openPorts =
        listening.stream()
            .filter(knownManagers::contains)
            .map(one ->
                "the port of its manager "
                    + one.addr()
                    + " is open, but gives no usable answer, as after a CA rotation");
    return Stream.concat(leaderReports, openPorts)
        .findFirst()
        .map(why ->
            "the swarm of this backup may be running: "
                + why
                + ". Stop all its managers, or use --force if you are sure that none runs");
  }

  /** Returns the nodes that accept connections but did not answer, such as locked managers. */
  public List<ManagerAddress> listening() {
    return listening;
  }

  /** Returns the epochs (counts of swarm recreations) that the nodes reported. */
  public List<Long> epochs() {
    return Stream.concat(
            answers().map(Followed::epoch), managers.stream().map(one -> one.status().count()))
        .toList();
  }

  /** The nodes that have answered. */
  public Set<NodeId> alive() {
    return nodeResults().stream()
        .filter(node -> node.problem().isEmpty())
        .map(RestoreReport.Found::id)
        .collect(Collectors.toSet());
  }

  /** All queried nodes, by host name. */
  public List<RestoreReport.Found> nodeResults() {
    return nodes.entrySet().stream()
        .map(one ->
            new RestoreReport.Found(
                one.getKey().id(),
                one.getKey().hostname(),
                one.getKey().role() == Role.MANAGER,
                one.getValue().problem()))
        .sorted(Comparator.comparing(RestoreReport.Found::hostname))
        .toList();
  }
}
