package dev.waggle.manager.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.node.Addressing;
import dev.waggle.manager.adapter.security.JoinClient;
import dev.waggle.manager.adapter.security.JoinOutcome;
import dev.waggle.manager.adapter.security.NodeCertificate;
import dev.waggle.manager.adapter.security.NodeKey;
import dev.waggle.manager.adapter.security.ReloadableTls;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.membership.cluster.LocalSwarm;
import dev.waggle.manager.core.membership.lifecycle.Step;
import dev.waggle.model.api.BackupPart;
import dev.waggle.model.api.BackupRequest;
import dev.waggle.model.api.RejoinRequest;
import dev.waggle.model.api.RestoreReport;
import dev.waggle.model.api.RestoreRequest;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.spec.Role;
import dev.waggle.node.AgentDirectory;
import dev.waggle.node.LastLeader;
import dev.waggle.node.RestoreFiles;
import dev.waggle.node.host.BootId;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.Followed;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.testing.Background;
import dev.waggle.testing.NetworkFixtures;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backup and restore with real directories, TLS, gates and logs on loopback. */
class RestoreIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Duration HOUR = Duration.ofHours(1);
  private static final String PASSPHRASE = "correct horse";

  private final List<LoopbackNode> nodes = new ArrayList<>();
  @TempDir Path dir;

  @AfterEach
  void end() {
    nodes.forEach(LoopbackNode::close);
  }

  private LoopbackNode node(String name) {
    return tracked(new LoopbackNode(dir, name).start());
  }

  private LoopbackNode tracked(LoopbackNode node) {
    nodes.add(node);
    return node;
  }

  static byte[] backup(LoopbackNode leader, Optional<String> passphrase) {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    leader
        .backups()
        .take(new BackupRequest(passphrase, false), leader.current())
        .writeTo(file::writeBytes);
    return file.toByteArray();
  }

  static RestoreReport restore(LoopbackNode node, byte[] file, String secret) {
    return node.backups().restore(sent(node, file, secret), node.current());
  }

  private static RestoreRequest sent(LoopbackNode node, byte[] file, String secret) {
    for (int at = 0; at < file.length; at += 1_000) {
      Payload part = Payload.of(Arrays.copyOfRange(file, at, Math.min(file.length, at + 1_000)));
      node.backups().receive(new BackupPart(file.length, at, Optional.of(part)));
    }
    return new RestoreRequest(
        secret, Optional.empty(), Optional.empty(), Optional.empty(), false, Optional.empty());
  }

  private static void refused(LoopbackNode node, byte[] file, String secret, String why) {
    assertThatThrownBy(() -> restore(node, file, secret)).hasMessageContaining(why);
    assertThat(node.local().state()).isEqualTo(LocalSwarm.State.INACTIVE);
    assertThat(node.steps()).isEmpty();
    assertThat(node.dataDirectory().raftDirectory()).isEmptyDirectory();
  }

  private static Optional<String> calledBy(LoopbackNode worker) {
    return RestoreFiles.pending(worker.directory(), worker.id(), Optional.empty())
        .map(called -> called.manager().addr());
  }

  /** Triggers a renewal by faking a role change. The leader still grants the worker role. */
  private static void renew(LoopbackNode worker) {
    String before = worker.dataDirectory().credentials().orElseThrow().certificate();
    Swarm.writeAssignedRole(worker, Role.MANAGER);
    await()
        .atMost(TIMEOUT)
        .until(
            () -> !worker.dataDirectory().credentials().orElseThrow().certificate().equals(before));
  }

  @Test
  void a_swarm_is_restored_only_when_it_is_lost_and_then_calls_its_workers() throws Exception {
    LoopbackNode old = node("m1");
    old.init(false);
    LoopbackNode worker = node("w1");
    worker.join(old, Role.WORKER);
    old.current().submit(ServiceCommands.create(NetworkFixtures.on("web", 0), Optional.empty()));
    byte[] file = backup(old, Optional.of(PASSPHRASE));
    renew(worker);
    renew(worker);

    LoopbackNode fresh = node("m2");
    refused(fresh, Arrays.copyOf(file, file.length - 1), PASSPHRASE, "truncated");
    refused(fresh, file, "wrong horse", "wrong passphrase");
    refused(fresh, file, PASSPHRASE, "is running: its manager " + old.clusterAddress());
    assertThatThrownBy(() -> restore(worker, file, PASSPHRASE))
        .hasMessageContaining("already part of a swarm");

    old.close();
    try (ServerSocket mute = new ServerSocket()) {
      mute.bind(Addressing.socketAddress(old.clusterAddress()));
      refused(fresh, file, PASSPHRASE, "gives no usable answer");
    }
    RestoreReport report = restore(fresh, file, PASSPHRASE);
    assertThat(report.nodes())
        .filteredOn(found -> found.problem().isEmpty())
        .map(RestoreReport.Found::id)
        .containsExactly(worker.id());
    assertThat(fresh.current().read().serviceNamed("web")).isPresent();
    await()
        .atMost(TIMEOUT)
        .until(() -> calledBy(worker).equals(Optional.of(fresh.clusterAddress())));

    // The worker's key is two renewals newer than the backup.
    ReloadableTls tls =
        new ReloadableTls(
            NodeCertificate.of(worker.dataDirectory().credentials().orElseThrow()),
            InstantSource.system());
    assertThat(
            new JoinClient(InstantSource.system(), TIMEOUT)
                .renew(tls, fresh.clusterAddress(), NodeKey.generate(), "127.0.0.1:9"))
        .isInstanceOf(JoinOutcome.Granted.class);

    // Only the worker knows of the first restore.
    LoopbackNode second = node("m3");
    refused(second, file, PASSPHRASE, "is running: its manager " + fresh.clusterAddress());
    long epoch = fresh.identity().orElseThrow().epoch().count();
    fresh.close();
    restore(second, file, PASSPHRASE);
    assertThat(second.identity().orElseThrow().epoch().count()).isGreaterThan(epoch);
    await()
        .atMost(TIMEOUT)
        .until(() -> calledBy(worker).equals(Optional.of(second.clusterAddress())));
  }

  /** A swarm whose manager is off, and a restore of it that does not know its worker. */
  private final class Drill {
    private LoopbackNode real = node("m1");
    private LoopbackNode worker = node("w1");
    private final LoopbackNode drill = node("m2");
    private final byte[] file;

    Drill(boolean autolock) {
      real.init(false, autolock);
      file = backup(real, Optional.of(PASSPHRASE));
      worker.join(real, Role.WORKER);
      real.close();
      restore(drill, file, PASSPHRASE);
    }

    void call() {
      worker.backups().follow(callOf(drill, Duration.ZERO));
    }

    void realSwarmReturns() {
      real = tracked(real.restarted());
      await().atMost(TIMEOUT).until(() -> real.current().thisNodeLeads());
    }

    void workerRestarts() {
      worker = tracked(worker.restarted());
      await().atMost(TIMEOUT).until(() -> worker.local().state() == LocalSwarm.State.ACTIVE);
    }
  }

  private static void agentFollows(LoopbackNode node, long epoch) throws IOException {
    Fence fence = new Fence(node.identity().orElseThrow().clusterId(), epoch, 1, 1);
    Path agent = Files.createDirectories(node.directory().resolve(AgentDirectory.NAME));
    Path next =
        Files.write(
            agent.resolve("next"),
            EngineJson.log().toJsonBytes(new AgentDirectory.KeptFence(1, fence)));
    Files.move(next, agent.resolve(AgentDirectory.FENCE), StandardCopyOption.ATOMIC_MOVE);
  }

  private static Followed.Call callOf(LoopbackNode restored, Duration age) {
    return new Followed.Call(
        restored.clusterAddress(),
        OptionalLong.of(age.toSeconds()),
        Optional.of(Instant.now().minus(age)));
  }

  private static void heardLeaderNow(LoopbackNode worker, Optional<String> bootId)
      throws IOException {
    agentFollows(worker, 1);
    LastLeader.file(worker.directory())
        .write(
            new LastLeader(
                LastLeader.FORMAT, worker.id(), 1, Instant.now(), bootId, Optional.empty()));
  }

  private static long epoch(LoopbackNode node) {
    return node.identity().orElseThrow().epoch().count();
  }

  private static void awaitWarning(LoopbackNode node, String... parts) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> assertThat(String.join("\n", node.local().warnings())).contains(parts));
  }

  @Test
  void a_refusal_lasts_and_a_later_restore_of_the_same_backup_needs_nobody() {
    Drill scene = new Drill(false);
    scene.realSwarmReturns();
    assertThatThrownBy(scene::call).hasMessageContaining("this node's swarm is running");

    scene.real.close();
    scene.workerRestarts();
    assertThatThrownBy(scene::call).hasMessageContaining("waggle rejoin");
    assertThat(calledBy(scene.worker)).isEmpty();
    awaitWarning(scene.worker, "refused", scene.drill.clusterAddress());

    LoopbackNode earnest = node("m3");
    restore(earnest, scene.file, PASSPHRASE);
    scene.worker.backups().follow(callOf(earnest, Duration.ZERO));
    assertThat(calledBy(scene.worker)).contains(earnest.clusterAddress());
  }

  @Test
  void a_call_during_an_outage_is_refused_when_the_leader_is_back_and_the_restore_says_why() {
    Drill scene = new Drill(false);
    scene.call();
    assertThat(calledBy(scene.worker)).isPresent();
    scene.realSwarmReturns();

    await().atMost(TIMEOUT).until(() -> calledBy(scene.worker).isEmpty());
    awaitWarning(scene.worker, "refused", scene.drill.clusterAddress());
    awaitWarning(scene.drill, "restored from a backup", scene.real.clusterAddress());
    await()
        .atMost(TIMEOUT)
        .until(() -> !scene.drill.local().toString().contains("--force-new-cluster"));
  }

  @Test
  void a_worker_that_heard_its_leader_after_the_restore_follows_only_when_it_is_told_to()
      throws IOException {
    Drill scene = new Drill(false);
    LoopbackNode worker = scene.worker;
    String drill = scene.drill.clusterAddress();
    heardLeaderNow(worker, BootId.read());
    Followed.Call hourOld = callOf(scene.drill, HOUR);
    assertThatThrownBy(() -> worker.backups().follow(hourOld)).hasMessageContaining("newer data");
    assertThat(calledBy(worker)).isEmpty();

    worker.backups().rejoin(new RejoinRequest(drill, false));
    worker.backups().follow(hourOld);
    assertThat(calledBy(worker)).contains(drill);
  }

  @Test
  void after_a_reboot_a_worker_refuses_for_good_only_if_both_clocks_say_so() throws IOException {
    Drill scene = new Drill(false);
    LoopbackNode worker = scene.worker;
    heardLeaderNow(worker, Optional.of("an earlier boot"));
    // The worker was off for two hours, and its clock went on where it had stopped.
    Followed.Call anHourAfterTheLoss =
        new Followed.Call(
            scene.drill.clusterAddress(),
            OptionalLong.of(HOUR.toSeconds()),
            Optional.of(Instant.now().plus(HOUR)));
    assertThatThrownBy(() -> worker.backups().follow(anHourAfterTheLoss))
        .hasMessageContaining("clock");
    assertThat(calledBy(worker)).isEmpty();
    scene.call();
    assertThat(calledBy(worker)).isPresent();

    assertThatThrownBy(() -> worker.backups().follow(callOf(scene.drill, HOUR)))
        .hasMessageContaining("newer data");
    assertThatThrownBy(scene::call).hasMessageContaining("has refused");
  }

  @Test
  void a_manager_that_the_backup_knows_as_a_worker_keeps_its_log_until_it_is_demoted()
      throws IOException {
    LoopbackNode old = node("m1");
    old.init(false);
    LoopbackNode promoted = node("w1");
    promoted.join(old, Role.WORKER);
    byte[] file = backup(old, Optional.of(PASSPHRASE));
    Swarm before = new Swarm(List.of(old, promoted));
    before.order(Role.MANAGER, promoted);
    before.awaitManager(promoted);
    old.close();
    promoted.close();
    Files.move(old.directory(), dir.resolve("lost"));
    LoopbackNode fresh = tracked(old.restarted());
    restore(fresh, file, PASSPHRASE);

    LoopbackNode last = tracked(promoted.restarted());
    Swarm.writeAssignedRole(last, Role.WORKER);
    Set<Optional<String>> issued = new HashSet<>();
    await("the backup's certificate, and two renewals")
        .atMost(TIMEOUT)
        .until(() -> {
          issued.add(
              fresh.state().nodes().get(last.id()).orElseThrow().bookkeeping().certificatePem());
          return issued.size() > 2 || last.steps().contains(Step.IDENTITY_KEPT);
        });
    assertThat(last.dataDirectory().raftDirectory()).isNotEmptyDirectory();
    assertThat(last.identity().orElseThrow().raftMember()).isPresent();

    Swarm after = new Swarm(List.of(fresh));
    after.order(Role.MANAGER, last);
    after.order(Role.WORKER, last);
    after.awaitWorker(last);
  }

  @Test
  void an_old_manager_whose_agent_has_followed_a_restore_forces_an_epoch_above_it()
      throws IOException {
    LoopbackNode old = node("m1");
    old.init(false);
    long restored = Instant.now().getEpochSecond();
    agentFollows(old, restored);

    old.init(true);

    assertThat(epoch(old)).isGreaterThan(restored);
  }

  @Test
  void a_rehearsal_beside_the_running_swarm_can_never_be_followed() {
    LoopbackNode real = node("m1");
    real.init(false);
    LoopbackNode worker = node("w1");
    worker.join(real, Role.WORKER);
    real.current().submit(ServiceCommands.create(NetworkFixtures.on("web", 0), Optional.empty()));
    byte[] file = backup(real, Optional.of(PASSPHRASE));
    LoopbackNode first = node("m2");
    first.backups().rehearse(sent(first, file, PASSPHRASE), first.current());
    real.close();

    LoopbackNode copy = tracked(first.restarted());
    await().atMost(TIMEOUT).until(() -> copy.current().thisNodeLeads());
    awaitWarning(copy, "rehearsal");
    copy.current().submit(ServiceCommands.create(NetworkFixtures.on("new", 2), Optional.empty()));
    assertThat(copy.current().read().serviceNamed("web")).isPresent();
    assertThatThrownBy(() -> backup(copy, Optional.of(PASSPHRASE)))
        .hasMessageContaining("rehearsal");
    assertThatThrownBy(() -> copy.init(true)).hasMessageContaining("rehearsal");
    assertThatThrownBy(() -> node("w2").join(copy, Role.WORKER)).hasMessageContaining("rehearsal");
    assertThatThrownBy(
            () -> worker.backups().rejoin(new RejoinRequest(copy.clusterAddress(), false)))
        .hasMessageContaining("no manager of this node's swarm");
    assertThat(calledBy(worker)).isEmpty();
    assertThat(copy.current().read().tasks().size()).isZero();
  }

  @Test
  void a_worker_that_has_followed_goes_back_and_the_original_swarm_renews_it() throws IOException {
    LoopbackNode old = node("m1");
    old.init(false);
    LoopbackNode worker = node("w1");
    worker.join(old, Role.WORKER);
    byte[] file = backup(old, Optional.of(PASSPHRASE));
    LoopbackNode peer = node("m3");
    peer.join(old, Role.MANAGER);
    old.close();
    peer.close();
    LoopbackNode drill = node("m2");
    restore(drill, file, PASSPHRASE);
    await().atMost(TIMEOUT).until(() -> calledBy(worker).isPresent());
    Files.write(
        worker.directory().resolve(AgentDirectory.NAME).resolve(AgentDirectory.MANAGERS),
        EngineJson.log()
            .toJsonBytes(
                new AgentDirectory.KeptManagers(1, drill.identity().orElseThrow().managers())));
    agentFollows(worker, epoch(drill));
    await().atMost(TIMEOUT).until(() -> epoch(worker) == epoch(drill));

    LoopbackNode real = tracked(old.restarted());
    await().atMost(TIMEOUT).until(() -> real.current().isManager());
    assertThatThrownBy(
            () -> worker.backups().rejoin(new RejoinRequest(real.clusterAddress(), true)))
        .hasMessageContaining("has no leader");
    assertThat(RestoreFiles.refused(worker.directory(), worker.id()).refusals()).isEmpty();

    tracked(peer.restarted());
    await().atMost(TIMEOUT).until(() -> real.current().leaderNode().isPresent());
    assertThatThrownBy(
            () -> worker.backups().rejoin(new RejoinRequest(drill.clusterAddress(), true)))
        .hasMessageContaining("not of an earlier swarm");
    CompletableFuture<Void> back =
        Background.run(
            () -> worker.backups().rejoin(new RejoinRequest(real.clusterAddress(), true)));
    await()
        .atMost(TIMEOUT)
        .until(() ->
            RestoreFiles.refused(worker.directory(), worker.id()).of(epoch(drill)).isPresent());
    agentFollows(worker, 1);
    back.join();
    renew(worker);
    assertThat(epoch(worker)).isEqualTo(1);
    assertThat(calledBy(worker)).isEmpty();
  }

  @Test
  void a_worker_whose_manager_is_locked_waits_for_it() {
    Drill scene = new Drill(true);
    LoopbackNode locked = tracked(scene.real.restarted());
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> assertThatThrownBy(scene::call).hasMessageContaining("online and locked"));
    assertThat(calledBy(scene.worker)).isEmpty();

    locked.close();
    scene.call();
    assertThat(calledBy(scene.worker)).isPresent();
  }

  @Test
  void with_autolock_the_unlock_key_opens_the_backup_and_the_restored_manager() {
    LoopbackNode old = node("m1");
    old.init(false, true);
    String key = old.state().cluster().orElseThrow().bookkeeping().unlockKey().orElseThrow();
    byte[] file = backup(old, Optional.empty());
    old.close();

    LoopbackNode fresh = node("m2");
    assertThat(restore(fresh, file, key + "\n").autolock()).isTrue();
    LoopbackNode again = tracked(fresh.restarted());
    assertThat(again.dataDirectory().isLocked()).isTrue();
    again.lifecycle().unlock(key);
    await().atMost(TIMEOUT).until(() -> again.current().thisNodeLeads());
  }

  @Test
  void a_restore_that_is_killed_is_done_or_never_was() throws InterruptedException {
    LoopbackNode old = node("m1");
    old.init(false);
    byte[] file = backup(old, Optional.of(PASSPHRASE));
    old.close();

    for (int steps = 1; steps <= 2; steps++) {
      LoopbackNode killed = node("k" + steps);
      killed.dieAfter(steps);
      CompletableFuture<RestoreReport> asked =
          Background.supply(() -> restore(killed, file, PASSPHRASE));
      assertThat(killed.dead().await(2, TimeUnit.MINUTES)).as("%s", asked).isTrue();
      boolean hasLog = killed.steps().contains(Step.CLUSTER_WRITTEN);
      LoopbackNode next = tracked(killed.restarted());
      Optional<NodeIdentity.Stage> end = Optional.of(NodeIdentity.Stage.MEMBER).filter(_ -> hasLog);
      await().atMost(TIMEOUT).until(() -> next.identity().map(NodeIdentity::stage).equals(end));
      if (hasLog) {
        assertThat(next.current().read().nodes().size()).isEqualTo(2);
      }
      next.close();
    }
  }
}
