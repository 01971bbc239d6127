package dev.waggle.cli.doctor;

import dev.waggle.json.ChecksummedJson;
import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.model.id.NodeId;
import dev.waggle.node.AgentDirectory;
import dev.waggle.node.AgentSocket;
import dev.waggle.node.HttpAnswer;
import dev.waggle.node.LocalHttp;
import dev.waggle.node.NodeDirectory;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.RaftMembership;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.NodeRow;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The swarm as recorded in a data directory. Reading it needs no leader and no running node.
 *
 * @param managers the managers other than this node
 * @param table the running agent's network table, or else the last one that it applied
 * @param appliedNetworks the networks that this machine has set up
 * @param identityError why the node's identity cannot be read
 */
record KnownSwarm(
    Optional<NodeIdentity> self,
    List<ManagerAddress> managers,
    NetworkTable table,
    List<NetworkRow> appliedNetworks,
    Optional<String> identityError) {
  private static final int DATA_PATH_PORT = 4789;

  private record KeptSite(int format, Site site) {}

  private record Site(NetworkTable table) {}

  static KnownSwarm none(Optional<String> identityError) {
    return new KnownSwarm(
        Optional.empty(), List.of(), NetworkTable.EMPTY, List.of(), identityError);
  }

  static KnownSwarm read(Path data) {
    if (Files.exists(data) && !Files.isReadable(data)) {
      return none(Optional.of("this user may not read " + data));
    }
    Optional<NodeIdentity> self;
    try {
      self = new NodeDirectory(data).identity();
    } catch (UncheckedIOException e) {
      return none(Optional.of(String.valueOf(e.getMessage())));
    }
    if (self.isEmpty()) {
      return none(Optional.empty());
    }
    NodeIdentity identity = self.get();
    // A worker's identity lists the managers as of its last certificate, so it may be stale.
    List<ManagerAddress> fromAgent =
        identity.raftMember().isPresent() ? List.of() : new AgentDirectory(data).managers();
    NetworkTable savedTable = savedTable(data);
    return new KnownSwarm(
        self,
        fromAgent.isEmpty() ? identity.otherManagers() : fromAgent,
        liveTable(data).filter(table -> !table.nodes().isEmpty()).orElse(savedTable),
        savedTable.networks(),
        Optional.empty());
  }

  private static NetworkTable savedTable(Path data) {
    try {
      Path file = data.resolve(AgentDirectory.NAME).resolve(AgentDirectory.NETWORKS);
      return ChecksummedJson.fromBytes(Files.readAllBytes(file), KeptSite.class).site().table();
    } catch (IOException | MalformedJsonException _) {
      return NetworkTable.EMPTY;
    }
  }

  private static Optional<NetworkTable> liveTable(Path data) {
    try {
      return Optional.of(
              new LocalHttp(AgentSocket.in(data))
                  .post(AgentSocket.TABLE, "{}", Duration.ofSeconds(5)))
          .filter(HttpAnswer::isSuccess)
          .map(answer -> EngineJson.log().fromJson(answer.body(), NetworkTable.class));
    } catch (IOException | MalformedJsonException _) {
      return Optional.empty();
    }
  }

  /** Returns whether the node is in a swarm. An unreadable identity counts as membership. */
  boolean isMember() {
    return self.isPresent() || identityError.isPresent();
  }

  boolean isManager() {
    return self.flatMap(NodeIdentity::raftMember).isPresent();
  }

  /** Returns a manager's Raft address. Empty on a worker, which does not use Raft. */
  Optional<Endpoint> raftOf(NodeId manager) {
    return self
        .flatMap(NodeIdentity::raftMember)
        .map(RaftMembership::voters)
        .orElse(List.of())
        .stream()
        .filter(voter -> voter.raftId().startsWith(manager.value() + "."))
        .map(voter -> Endpoint.of(voter.addr()))
        .findFirst();
  }

  Optional<NodeRow> row(NodeId node) {
    return table.nodes().stream().filter(row -> row.id().equals(node)).findFirst();
  }

  int dataPathPort() {
    return table.networks().stream().mapToInt(NetworkRow::port).findFirst().orElse(DATA_PATH_PORT);
  }

  /** Returns whether the node has a container on an encrypted (or unencrypted) overlay. */
  boolean hasContainer(NodeId node, boolean encrypted) {
    List<NetworkRow> networks =
        table.networks().stream().filter(row -> row.encrypted() == encrypted).toList();
    return table.members().stream()
        .filter(member -> member.node().equals(node) && !member.isLease())
        .anyMatch(
            member -> networks.stream().anyMatch(row -> member.addressOn(row.id()).isPresent()));
  }
}
