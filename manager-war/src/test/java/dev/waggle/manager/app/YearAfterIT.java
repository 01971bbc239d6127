package dev.waggle.manager.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.waggle.json.ChecksummedJson;
import dev.waggle.manager.adapter.security.JoinClient;
import dev.waggle.manager.adapter.security.JoinOutcome;
import dev.waggle.manager.adapter.security.NodeCertificate;
import dev.waggle.manager.adapter.security.NodeKey;
import dev.waggle.manager.adapter.security.ReloadableTls;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.Role;
import dev.waggle.node.AgentDirectory;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.NodeCredentials;
import dev.waggle.protocol.RenewGrant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Simulates the year after a swarm returns to an old state, which does not list the certificates
 * that its workers hold. Certificates last 90 days.
 */
class YearAfterIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final String PASSPHRASE = "correct horse";

  private final AtomicReference<Instant> now = new AtomicReference<>(Instant.now());
  private final List<LoopbackNode> all = new ArrayList<>();
  @TempDir Path dir;
  private LoopbackNode leader;

  /** A worker that follows the new epoch immediately. */
  private LoopbackNode prompt;

  /** A worker that is off until over 30 days after its certificate in the old state expires. */
  private LoopbackNode late;

  /** The credentials of a worker that never renews. */
  private NodeCredentials abandoned;

  @BeforeEach
  void a_swarm() {
    leader = started("m1");
    leader.init(false);
    prompt = worker("prompt");
    late = worker("late");
    LoopbackNode gone = worker("gone");
    abandoned = held(gone);
    gone.close();
  }

  @AfterEach
  void end() {
    all.forEach(LoopbackNode::close);
  }

  @Test
  void after_a_restore() throws Exception {
    byte[] file = RestoreIT.backup(leader, Optional.of(PASSPHRASE));
    allRenewAndTheLeaderIsLost();
    leader = started("m2");
    RestoreIT.restore(leader, file, PASSPHRASE);
    theYear();
  }

  @Test
  void after_force_new_cluster_from_an_old_log() throws Exception {
    Path log = leader.dataDirectory().raftDirectory();
    leader.close();
    copy(log, dir.resolve("old"));
    allRenewAndTheLeaderIsLost();
    copy(dir.resolve("old"), log);
    leader = restarted(leader);
    NodeCredentials unlisted = held(leader);
    leader.init(true);
    await("the manager renews").atMost(TIMEOUT).until(() -> !held(leader).equals(unlisted));
    theYear();
  }

  private void allRenewAndTheLeaderIsLost() {
    now.updateAndGet(then -> then.plus(Duration.ofDays(75)));
    leader = renewed(leader);
    prompt = renewed(prompt);
    late = renewed(late);
    late.close();
    leader.close();
  }

  private void theYear() throws Exception {
    NodeCredentials before = held(prompt);
    follow(prompt);
    assertThat(held(prompt).key()).as("which the earlier epoch lists").isEqualTo(before.key());
    // The files appear before the node has fsynced them and reloaded its identity.
    await()
        .atMost(TIMEOUT)
        .until(() ->
            prompt
                .identity()
                .orElseThrow()
                .epoch()
                .equals(leader.identity().orElseThrow().epoch()));

    NodeId gone = NodeCertificate.of(abandoned).identity().nodeId();
    run(20);
    await().atMost(TIMEOUT).until(() -> stored(gone).certificateEndedMillis().isPresent());
    assertThat(stored(prompt.id()).certificateEndedMillis()).isEmpty();
    run(31);
    assertThat(renewal(abandoned).toString()).contains("expired too long ago");
    late = restarted(late);
    follow(late);

    for (int day = 51; day < 365; day += 80) {
      run(80);
      prompt = renewed(prompt);
      late = renewed(late);
    }
  }

  /** Writes the agent's files for the new epoch, and waits for the worker to renew. */
  private void follow(LoopbackNode worker) throws IOException {
    NodeCredentials before = held(worker);
    var swarm = leader.identity().orElseThrow();
    Path agent = worker.directory().resolve(AgentDirectory.NAME);
    Files.write(
        agent.resolve(AgentDirectory.MANAGERS),
        ChecksummedJson.toBytes(new AgentDirectory.KeptManagers(2, swarm.managers())));
    Fence fence = new Fence(swarm.clusterId(), swarm.epoch().count(), 1, 1);
    Files.write(
        agent.resolve(AgentDirectory.FENCE),
        ChecksummedJson.toBytes(new AgentDirectory.KeptFence(2, fence)));
    await(worker.directory().getFileName() + " renews in the new epoch")
        .atMost(TIMEOUT)
        .until(() -> !held(worker).equals(before));
  }

  /**
   * Simulates {@code days} days of uptime. Cluster time ignores the wall clock, so stored times are
   * moved back instead. A restart replaces the leader's hourly check.
   */
  private void run(int days) {
    long millis = Duration.ofDays(days).toMillis();
    leader
        .current()
        .submit((draft, _) -> {
          for (Node node : draft.state().nodes().stream().toList()) {
            Node.Bookkeeping kept = node.bookkeeping();
            kept.certificateEndedMillis().stream()
                .mapToObj(at -> kept.withCertificateEndedMillis(OptionalLong.of(at - millis)))
                .forEach(older -> draft.put(node.withBookkeeping(older)));
          }
          return Verdict.accepted(days);
        });
    now.updateAndGet(then -> then.plusMillis(millis));
    leader = days > 72 ? renewed(leader) : restarted(leader);
    await().atMost(TIMEOUT).until(() -> leader.current().thisNodeLeads());
  }

  /** Renews by restarting, since a running node accepts a wall clock jump only once an hour. */
  private LoopbackNode renewed(LoopbackNode due) {
    LoopbackNode node = restarted(due);
    Instant fresh = now.get().plus(Duration.ofDays(89));
    await(node.directory().getFileName() + " renews at " + now.get())
        .atMost(TIMEOUT)
        .until(() -> NodeCertificate.of(held(node)).isValidAt(fresh));
    return node;
  }

  private JoinOutcome<RenewGrant> renewal(NodeCredentials with) {
    ReloadableTls tls = new ReloadableTls(NodeCertificate.of(with), now::get);
    JoinClient client = new JoinClient(now::get, TIMEOUT);
    return await()
        .atMost(TIMEOUT)
        .until(
            () -> client.renew(tls, leader.clusterAddress(), NodeKey.generate(), "127.0.0.1:9"),
            outcome -> !(outcome instanceof JoinOutcome.Unanswered));
  }

  private Node.Bookkeeping stored(NodeId id) {
    return leader.state().nodes().get(id).orElseThrow().bookkeeping();
  }

  private static NodeCredentials held(LoopbackNode node) {
    return node.dataDirectory().credentials().orElseThrow();
  }

  private LoopbackNode worker(String name) {
    LoopbackNode worker = started(name);
    worker.join(leader, Role.WORKER);
    return worker;
  }

  private LoopbackNode started(String name) {
    all.add(new LoopbackNode(dir, name, "127.0.0.1", now::get).start());
    return all.getLast();
  }

  private LoopbackNode restarted(LoopbackNode node) {
    all.add(node.restarted());
    return all.getLast();
  }

  private static void copy(Path from, Path to) throws IOException {
    Files.createDirectories(to);
    try (Stream<Path> present = Files.walk(to);
        Stream<Path> files = Files.walk(from)) {
      for (Path file : present.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }
}
