package dev.waggle.manager.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.json.ChecksummedJson;
import dev.waggle.manager.adapter.node.Addressing;
import dev.waggle.manager.adapter.raft.RaftConfig;
import dev.waggle.manager.adapter.raft.RaftConfigs;
import dev.waggle.manager.adapter.raft.RaftGroup;
import dev.waggle.manager.adapter.raft.disk.LogCipher;
import dev.waggle.manager.adapter.security.NodeKey;
import dev.waggle.manager.app.manager.PeerHttp;
import dev.waggle.manager.app.manager.ReplicatedState;
import dev.waggle.manager.core.membership.cluster.EpochRule;
import dev.waggle.manager.core.membership.cluster.LocalSwarm;
import dev.waggle.manager.core.membership.lifecycle.Step;
import dev.waggle.manager.core.raft.Leadership;
import dev.waggle.manager.core.raft.RaftStartException;
import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.meta.Release;
import dev.waggle.model.spec.Role;
import dev.waggle.node.AgentDirectory;
import dev.waggle.node.HttpAnswer;
import dev.waggle.protocol.JoinRequest;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.NodeCredentials;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.testing.FreePorts;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Checks that a manager certificate is accepted, and a node reports itself as a manager, only while
 * the node is a manager in the local state, which may be stale.
 */
class FormerManagerIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final byte[] KEY = new byte[32];

  private final List<LoopbackNode> nodes = new ArrayList<>();
  private final Swarm swarm = new Swarm(nodes);
  private Path dir;
  private LoopbackNode leader;
  private LoopbackNode other;

  @BeforeEach
  void two_managers() throws IOException {
    dir = Files.createTempDirectory("wgl");
    leader = started(new LoopbackNode(dir, "m1"));
    leader.init(false);
    other = joined("m2", 2);
  }

  private LoopbackNode started(LoopbackNode node) {
    nodes.add(node);
    return node.start();
  }

  private LoopbackNode joined(String name, int voters) {
    LoopbackNode node = started(new LoopbackNode(dir, name));
    node.join(leader, Role.MANAGER);
    Awaitility.await()
        .atMost(TIMEOUT)
        .until(() ->
            leader.current().log().voters().size() == voters && node.local().controlAvailable());
    return node;
  }

  @AfterEach
  void end() throws IOException {
    nodes.forEach(LoopbackNode::close);
    try (Stream<Path> files = Files.walk(dir)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    }
  }

  @Test
  void a_certificate_that_was_kept_opens_neither_the_managers_paths_nor_the_log() throws Exception {
    SSLContext kept = other.clientTls();
    assertThat(joinsVoters(kept)).isEqualTo(200);

    other.dieAfter(Integer.MAX_VALUE);
    swarm.order(Role.WORKER, other);
    swarm.awaitWorker(other);

    assertThat(joinsVoters(kept)).isEqualTo(403);
    assertThatThrownBy(() -> entersLog(kept)).isInstanceOf(RaftStartException.class);
    assertThat(leader.current().log().reachable()).hasSize(1);

    swarm.order(Role.MANAGER, other);
    swarm.awaitManager(other);
    assertThat(joinsVoters(other.clientTls())).as("it is a manager again").isEqualTo(200);
    assertThat(joinsVoters(kept)).as("with another key").isEqualTo(403);
    assertThatThrownBy(() -> entersLog(kept)).isInstanceOf(RaftStartException.class);
  }

  @Test
  void a_manager_that_becomes_a_worker_is_in_the_swarm_all_the_time() throws Exception {
    other.dieAfter(1);
    swarm.order(Role.WORKER, other);

    assertThat(other.dead().await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    assertThat(other.steps()).containsExactly(Step.CLOSED);
    assertThat(other.local().state()).isEqualTo(LocalSwarm.State.ACTIVE);
    assertThat(other.local().controlAvailable()).isFalse();
  }

  /** Covers the time between removal from the voters and receiving a worker certificate. */
  @Test
  void a_manager_that_the_others_take_for_a_worker_already_says_that_it_is_none() {
    swarm.wanted(other.id(), Role.WORKER);

    List<Boolean> said = new ArrayList<>();
    Awaitility.await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(5))
        .until(() -> {
          boolean before = isTakenForWorker();
          boolean available = other.local().controlAvailable();
          if (before && isTakenForWorker()) {
            said.add(available);
          }
          return !said.isEmpty();
        });
    assertThat(said).containsExactly(false);
    assertThat(other.identity().orElseThrow().role()).isEqualTo(Role.MANAGER);
  }

  /** Returns whether the node's own state lists it as a worker while it still follows a leader. */
  private boolean isTakenForWorker() {
    return other
        .current()
        .localState()
        .filter(_ -> other.current().leaderNode().isPresent())
        .flatMap(state -> state.nodes().get(other.id()))
        .filter(node -> node.role() == Role.WORKER)
        .isPresent();
  }

  @Test
  void a_manager_that_the_swarm_was_made_anew_without_says_that_it_is_none() {
    other.close();
    leader.init(true);
    LoopbackNode back = other.restarted();
    nodes.add(back);

    Awaitility.await().atMost(TIMEOUT).until(() -> !back.local().error().isEmpty());
    assertThat(back.local().controlAvailable()).isFalse();
    assertThatThrownBy(() -> back.current().read())
        .isInstanceOf(RejectedException.class)
        .hasMessage("This node is not a swarm manager. " + back.local().error());
  }

  @Test
  void a_manager_that_comes_back_with_an_old_state_follows_one_that_it_has_never_heard_of()
      throws Exception {
    LoopbackNode back = joined("m3", 3);
    back.close();
    LoopbackNode fourth = joined("m4", 4);
    other.dieAfter(Integer.MAX_VALUE);
    swarm.order(Role.WORKER, other);
    swarm.awaitWorker(other);
    leader.close();
    fourth.close();

    LoopbackNode again = back.restarted();
    nodes.add(again);
    Awaitility.await().atMost(TIMEOUT).until(() -> again.current().group().isPresent());
    LoopbackNode unheardOf = fourth.restarted();
    nodes.add(unheardOf);

    Awaitility.await().atMost(TIMEOUT).until(() -> unheardOf.current().thisNodeLeads());
    Awaitility.await()
        .atMost(TIMEOUT)
        .until(() -> again.current().stale().nodes().get(unheardOf.id()).isPresent());
  }

  @Test
  void a_manager_that_was_off_elects_one_whose_key_it_has_never_seen() {
    LoopbackNode back = joined("m3", 3);
    back.close();
    for (int renewals = 0; renewals < 2; renewals++) {
      Optional<NodeCredentials> before = other.dataDirectory().credentials();
      Swarm.writeAssignedRole(other, Role.WORKER); // renews, but keeps its role
      Awaitility.await()
          .atMost(TIMEOUT)
          .until(() -> !other.dataDirectory().credentials().equals(before));
    }
    other.close();
    leader.close();

    nodes.add(other.restarted());
    LoopbackNode again = back.restarted();
    nodes.add(again);

    Awaitility.await()
        .atMost(TIMEOUT)
        .until(() -> again.current().leaderNode().isPresent() && again.local().controlAvailable());
  }

  @Test
  void a_join_with_an_address_that_is_none_is_refused() {
    String token = leader.state().cluster().orElseThrow().joinTokens().orElseThrow().worker();
    for (String addr : List.of("x".repeat(50_000) + ":1", "a\nb:2377", "host:port", "host")) {
      JoinRequest request =
          new JoinRequest(
              token,
              NodeKey.generate().request(),
              Optional.empty(),
              Optional.of(addr),
              Optional.empty(),
              Optional.empty(),
              Optional.empty(),
              OptionalLong.empty(),
              OptionalLong.empty(),
              Optional.of(Release.CURRENT));
      assertThatThrownBy(() -> leader.admission().join(request, "127.0.0.1"))
          .hasMessageContaining("expected HOST:PORT");
    }
    assertThat(leader.state().nodes().size()).isEqualTo(2);
  }

  @Test
  void a_worker_shows_the_managers_that_its_agent_was_last_told() throws IOException {
    LoopbackNode worker = started(new LoopbackNode(dir, "w1"));
    worker.join(leader, Role.WORKER);
    assertThat(worker.local().managers()).hasSize(2);

    ManagerAddress left = new ManagerAddress(leader.id(), leader.clusterAddress());
    Files.write(
        worker.directory().resolve(AgentDirectory.NAME).resolve(AgentDirectory.MANAGERS),
        ChecksummedJson.toBytes(new AgentDirectory.KeptManagers(2, List.of(left))));

    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() ->
            assertThat(worker.local().managers()).extracting("addr").containsExactly(left.addr()));
  }

  @Test
  void a_worker_says_that_it_was_removed_until_it_has_joined_again() throws IOException {
    LoopbackNode worker = started(new LoopbackNode(dir, "w1"));
    worker.join(leader, Role.WORKER);

    Files.write(
        worker.directory().resolve(AgentDirectory.NAME).resolve(AgentDirectory.REMOVAL),
        ChecksummedJson.toBytes(new AgentDirectory.KeptRemoval(2, worker.id())));

    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> assertThat(worker.local().error()).isEqualTo(EpochRule.REMOVED));
    worker.lifecycle().leave(false);
    worker.join(leader, Role.WORKER);
    assertThat(worker.local().error()).isEmpty();
  }

  @Test
  void a_manager_stays_a_voter_while_the_others_need_it_and_gets_no_second_one() {
    LoopbackNode third = joined("m3", 3);
    assertThatThrownBy(() -> leader.admission().readmit(other.id()))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("is still an active Raft member as")
        .hasMessageEndingWith("stop it first");

    third.close();
    Awaitility.await().atMost(TIMEOUT).until(() -> leader.current().log().reachable().size() == 2);
    assertThatThrownBy(() -> leader.admission().leaveVoters(other.id()))
        .isInstanceOf(RejectedException.class)
        .hasMessageEndingWith("this would result in a loss of quorum");
    assertThat(leader.current().log().voters()).hasSize(3);
  }

  private int joinsVoters(SSLContext shown) throws Exception {
    return new PeerHttp(() -> Optional.of(shown))
        .send(
            leader.clusterAddress(),
            "/waggle/v1/seat/take",
            TIMEOUT,
            HttpRequest.newBuilder().POST(HttpRequest.BodyPublishers.noBody()))
        .map(HttpAnswer::status)
        .orElseThrow();
  }

  /** Joins the Raft group as a learner, which receives the whole log. */
  private void entersLog(SSLContext shown) throws IOException {
    NodeIdentity led = leader.identity().orElseThrow();
    RaftConfig config =
        RaftConfigs.alone(
                dir.resolve("copy"),
                other.id() + ".9",
                FreePorts.address(),
                "waggle-" + led.clusterId() + "-" + led.epoch())
            .withVoters(leader.current().log().voters())
            .withManagers(List.of(Addressing.socketAddress(led.listeners().raft())))
            .withTls(Optional.of(shown));
    RaftGroup.open(config, LogCipher.of(Map.of(1, KEY)), new ReplicatedState(new Nobody())).close();
  }

  private static final class Nobody implements ReplicatedState.Listener {
    @Override
    public void applied(Applied entry) {}

    @Override
    public void restored(ClusterState state) {}

    @Override
    public void leadership(Leadership leadership) {}

    @Override
    public void stopped(String why) {}
  }
}
