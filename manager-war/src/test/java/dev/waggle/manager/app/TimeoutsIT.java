package dev.waggle.manager.app;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.waggle.manager.adapter.gate.http.GateLimits;
import dev.waggle.manager.adapter.raft.RaftGroup;
import dev.waggle.manager.adapter.raft.library.RunningRaft;
import dev.waggle.manager.adapter.security.JoinClient;
import dev.waggle.manager.adapter.security.JoinOutcome;
import dev.waggle.manager.adapter.security.NodeKey;
import dev.waggle.manager.core.state.decision.LeaderErrors;
import dev.waggle.model.meta.Release;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.spec.Role;
import dev.waggle.protocol.JoinGrant;
import dev.waggle.protocol.JoinRequest;
import dev.waggle.protocol.Paths;
import dev.waggle.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.ReflectionSupport;

/** A timeout, a connection reset or an election must not fail a join or leave for good. */
class TimeoutsIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final String GREETING = "0123456789abcdef";

  private final NodeKey key = NodeKey.generate();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  @TempDir Path dir;
  private LoopbackNode leader;

  /** Serves as both the cluster port and the Raft port of a fake node. */
  private ServerSocket port;

  @BeforeEach
  void a_leader() throws IOException {
    leader = new LoopbackNode(dir, "m1").start();
    leader.init(false);
    port = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
    port.setSoTimeout((int) TIMEOUT.toMillis());
  }

  @AfterEach
  void end() throws IOException {
    threads.shutdownNow();
    port.close();
    leader.close();
  }

  private Future<JoinOutcome<JoinGrant>> asks(int at, OptionalLong timeoutMillis) {
    Optional<String> address = Optional.of("127.0.0.1:" + at);
    JoinRequest request =
        new JoinRequest(
            leader.state().cluster().orElseThrow().bookkeeping().managerToken(),
            key.request(),
            Optional.empty(),
            address,
            address,
            Optional.empty(),
            Optional.of(GREETING),
            OptionalLong.of(Cluster.FORMAT),
            timeoutMillis,
            Optional.of(Release.CURRENT));
    JoinClient client = new JoinClient(InstantSource.system(), TIMEOUT);
    return threads.submit(() -> client.join(leader.clusterAddress(), request, key));
  }

  private Future<JoinOutcome<JoinGrant>> asksPatiently() {
    return asks(port.getLocalPort(), OptionalLong.of(TIMEOUT.toMillis()));
  }

  private static void say(Socket caller, String words) throws IOException {
    try (caller) {
      caller.getOutputStream().write(words.getBytes(US_ASCII));
    }
  }

  /** A released version sends no timeout, and retries after a 503. */
  @Test
  void only_a_wrong_greeting_or_a_closed_port_refuses_a_manager() throws Exception {
    assertThat(asks(port.getLocalPort(), OptionalLong.empty()).get())
        .isInstanceOfSatisfying(
            JoinOutcome.Unanswered.class,
            silent -> assertThat(silent.why()).contains(":" + port.getLocalPort(), "firewall"));
    port.accept().close();

    Future<JoinOutcome<JoinGrant>> cutShort = asksPatiently();
    say(port.accept(), GREETING.substring(0, 3));
    assertThat(cutShort.get()).isInstanceOf(JoinOutcome.Unanswered.class);

    Future<JoinOutcome<JoinGrant>> wrong = asksPatiently();
    try (Socket open = port.accept()) {
      open.getOutputStream().write("SSH-2.0".getBytes(US_ASCII));
      assertThat(wrong.get()).isInstanceOf(JoinOutcome.Refused.class);
    }
    assertThat(asks(FreePorts.inARow(1), OptionalLong.empty()).get())
        .isInstanceOf(JoinOutcome.Refused.class);
    assertThat(leader.current().read().nodes().size()).isOne();
  }

  @Test
  void a_slow_machine_that_asks_again_meanwhile_becomes_one_node() throws Exception {
    Future<JoinOutcome<JoinGrant>> first = asksPatiently();
    Socket waiting = port.accept();
    Future<JoinOutcome<JoinGrant>> second = asksPatiently();
    say(port.accept(), GREETING);
    say(port.accept(), GREETING);
    assertThat(second.get()).isInstanceOf(JoinOutcome.Granted.class);

    say(waiting, GREETING);
    say(port.accept(), GREETING);
    first.get();
    assertThat(leader.current().read().nodes().size()).isEqualTo(2);
  }

  @Test
  void errors_and_delays_decide_no_join_force_new_cluster_or_leave() {
    try (LoopbackNode other = new LoopbackNode(dir, "m2").start()) {
      leader.failOnce(Paths.ROOT, 502, "this node's server broke off before it answered");
      leader.failOnce(Paths.JOIN, 500, LeaderErrors.NO_LEADER.message());
      leader.failOnce(Paths.JOIN, 500, LeaderErrors.DEADLINE.message());
      leader.failOnce(Paths.JOIN_VOTERS, 500, LeaderErrors.DEADLINE.message());
      other.join(leader, Role.MANAGER);
      assertThat(leader.current().log().voters()).hasSize(2);

      leader.slowDown(Duration.ofSeconds(2));
      assertThatThrownBy(() -> other.init(true)).hasMessageContaining("online and has a leader");
      leader.slowDown(Duration.ZERO);

      // A voter that is gone would leave the other one without a quorum.
      leader.failOnce(Paths.LEAVE_VOTERS, 503, "another change of the voters is in progress");
      other.lifecycle().leave(true);
      await().atMost(TIMEOUT).until(() -> leader.current().log().voters().size() == 1);
    }
  }

  @Test
  void a_manager_that_leaves_during_a_long_election_waits_for_the_leader() throws Exception {
    CompletableFuture<Void> mayVote = new CompletableFuture<>();
    try (LoopbackNode other = new LoopbackNode(dir, "m2").start()) {
      other.join(leader, Role.MANAGER);
      raftThread(leader)
          .submit((node, now) -> {
            node.resign(now);
            mayVote.join();
          });
      await().atMost(TIMEOUT).until(() -> other.current().leaderNode().isEmpty());

      Future<?> left = threads.submit(() -> other.lifecycle().leave(true));
      // The gate holds the first request during a short election.
      assertThat(left)
          .failsWithin(GateLimits.DEFAULTS.leaderWait().plusSeconds(3))
          .withThrowableThat()
          .isInstanceOf(TimeoutException.class);
      mayVote.complete(null);
      left.get();
      await().atMost(TIMEOUT).until(() -> leader.current().log().voters().size() == 1);
    } finally {
      mayVote.complete(null);
    }
  }

  /** Only a pause of this thread makes an election last while the voters stay connected. */
  private static RunningRaft raftThread(LoopbackNode node) throws Exception {
    RaftGroup group = node.current().group().orElseThrow();
    return (RunningRaft)
        ReflectionSupport.tryToReadFieldValue(RaftGroup.class.getDeclaredField("raft"), group)
            .get();
  }
}
