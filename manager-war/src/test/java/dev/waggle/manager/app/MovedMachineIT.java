package dev.waggle.manager.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.waggle.manager.adapter.node.Addressing;
import dev.waggle.manager.adapter.node.DataDirectory;
import dev.waggle.manager.core.membership.cluster.LocalSwarm.State;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.Role;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.NodeIdentity.Listeners;
import dev.waggle.protocol.RaftMembership;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a node whose machine's addresses differ from the stored or advertised ones. */
class MovedMachineIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** Reserved for documentation: no machine has it. */
  private static final String GONE = "192.0.2.7";

  private Path dir;
  private Optional<LoopbackNode> node = Optional.empty();

  /** Uses a short path, since the length of a unix socket path is limited. */
  @BeforeEach
  void directory() throws IOException {
    dir = Files.createTempDirectory("wgl");
  }

  @AfterEach
  void end() throws IOException {
    node.ifPresent(LoopbackNode::close);
    try (Stream<Path> files = Files.walk(dir)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    }
  }

  private LoopbackNode restarted(LoopbackNode before) {
    LoopbackNode after = before.restarted();
    node = Optional.of(after);
    return after;
  }

  private static Node.Bookkeeping inState(LoopbackNode self) {
    return self.state().nodes().get(self.id()).orElseThrow().bookkeeping();
  }

  private static void awaitLeads(LoopbackNode manager) {
    await()
        .atMost(TIMEOUT)
        .until(() -> manager.local().state() == State.ACTIVE && manager.current().thisNodeLeads());
  }

  /** Rewrites a stopped node's stored addresses, as if its machine used to have {@code host}. */
  private static void haveBeenAt(String host, DataDirectory dataDirectory) {
    NodeIdentity identity = dataDirectory.identity().orElseThrow();
    Listeners listeners = identity.listeners();
    String advertise = Addressing.withHost(listeners.advertise(), host);
    String raft = Addressing.withHost(listeners.raft(), host);
    RaftMembership raftMembership = identity.raftMember().orElseThrow();
    dataDirectory.save(
        identity
            .withManagers(List.of(new ManagerAddress(identity.nodeId(), advertise)))
            .withRaftMember(
                raftMembership.withVoters(
                    List.of(new RaftMembership.Voter(raftMembership.raftId(), raft))))
            .withListeners(
                new Listeners(
                    listeners.listen(),
                    advertise,
                    raft,
                    Optional.empty(),
                    listeners.asked(),
                    false)));
  }

  @Test
  void a_manager_goes_on_at_another_address_and_says_why_it_cannot() throws Exception {
    LoopbackNode founder = new LoopbackNode(dir, "m1").start();
    node = Optional.of(founder);
    founder.init(false);
    Node.Bookkeeping before = inState(founder);
    founder.close();
    try (DataDirectory dataDirectory = DataDirectory.open(founder.directory(), false)) {
      haveBeenAt(GONE, dataDirectory);
    }

    LoopbackNode moved = restarted(founder);

    awaitLeads(moved);
    String here = before.clusterAddr().orElseThrow();
    await()
        .atMost(TIMEOUT)
        .until(() -> moved.identity().orElseThrow().listeners().advertise().equals(here));
    awaitLeads(moved);
    assertThat(inState(moved)).isEqualTo(before);

    int raftPort = Addressing.port(before.raftAddr().orElseThrow());
    moved.close();
    try (ServerSocket taken = new ServerSocket(raftPort, 1, InetAddress.getLoopbackAddress())) {
      LoopbackNode kept = restarted(moved);
      await().atMost(TIMEOUT).until(() -> kept.local().state() == State.ERROR);
      assertThat(kept.local().error()).contains("" + taken.getLocalPort());
      assertThat(kept.local().nodeId()).contains(kept.id());
      assertThatThrownBy(() -> kept.lifecycle().leave(false))
          .as("a manager's data are not given up by a word")
          .isInstanceOf(RejectedException.class);
    }
    awaitLeads(node.orElseThrow());
  }

  @Test
  void a_manager_that_the_others_do_not_reach_is_refused_and_leaves_nothing() {
    LoopbackNode leader = new LoopbackNode(dir, "m1").start();
    node = Optional.of(leader);
    leader.init(false);

    try (LoopbackNode typo = new LoopbackNode(dir, "m2", "127.0.0.9").start()) {
      assertThatThrownBy(() -> typo.join(leader, Role.MANAGER))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("127.0.0.9")
          .hasMessageContaining("--advertise-addr");
      assertThat(typo.identity()).isEmpty();
    }
    assertThat(leader.current().read().nodes().size()).isEqualTo(1);
  }
}
