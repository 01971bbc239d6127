package dev.waggle.manager.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.waggle.dispatch.Followed;
import dev.waggle.dispatch.NodeIdentity;
import dev.waggle.manager.adapter.node.Addressing;
import dev.waggle.manager.adapter.security.JoinClient;
import dev.waggle.manager.adapter.security.JoinOutcome;
import dev.waggle.manager.adapter.security.NodeCertificate;
import dev.waggle.manager.adapter.security.NodeKey;
import dev.waggle.manager.adapter.security.ReloadableTls;
import dev.waggle.manager.app.membership.Step;
import dev.waggle.manager.core.cluster.LocalSwarm;
import dev.waggle.manager.core.service.ServiceCommands;
import dev.waggle.model.api.BackupPart;
import dev.waggle.model.api.BackupRequest;
import dev.waggle.model.api.RestoreReport;
import dev.waggle.model.api.RestoreRequest;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.spec.Role;
import dev.waggle.node.RestoredManager;
import dev.waggle.testing.NetworkFixtures;
import java.io.ByteArrayOutputStream;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backup and restore with real directories, TLS, gates and logs on loopback. */
class RestoreIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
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
        .take(new BackupRequest(passphrase), leader.current())
        .writeTo(file::writeBytes);
    return file.toByteArray();
  }

  static RestoreReport restore(LoopbackNode node, byte[] file, String secret) {
    for (int at = 0; at < file.length; at += 1_000) {
      Payload part = Payload.of(Arrays.copyOfRange(file, at, Math.min(file.length, at + 1_000)));
      node.backups().receive(new BackupPart(file.length, at, Optional.of(part)));
    }
    return node.backups()
        .restore(
            new RestoreRequest(secret, Optional.empty(), Optional.empty(), Optional.empty(), false),
            node.current());
  }

  private static void refused(LoopbackNode node, byte[] file, String secret, String why) {
    assertThatThrownBy(() -> restore(node, file, secret)).hasMessageContaining(why);
    assertThat(node.local().state()).isEqualTo(LocalSwarm.State.INACTIVE);
    assertThat(node.steps()).isEmpty();
    assertThat(node.home().raftDirectory()).isEmptyDirectory();
  }

  private static Optional<String> calledBy(LoopbackNode worker) {
    return RestoredManager.read(worker.directory(), worker.id(), Optional.empty())
        .map(called -> called.manager().addr());
  }

  /** The worker renews when it is told of another role, and the leader's answer counts. */
  private static void renew(LoopbackNode worker) {
    String before = worker.home().credentials().orElseThrow().certificate();
    Swarm.tell(worker, Role.MANAGER);
    await()
        .atMost(PATIENCE)
        .until(() -> !worker.home().credentials().orElseThrow().certificate().equals(before));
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
        .atMost(PATIENCE)
        .until(() -> calledBy(worker).equals(Optional.of(fresh.clusterAddress())));

    // Its key is two renewals newer than the backup.
    ReloadableTls tls =
        new ReloadableTls(
            NodeCertificate.of(worker.home().credentials().orElseThrow()), InstantSource.system());
    assertThat(
            new JoinClient(InstantSource.system(), PATIENCE)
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
        .atMost(PATIENCE)
        .until(() -> calledBy(worker).equals(Optional.of(second.clusterAddress())));
  }

  @Test
  void a_worker_whose_swarm_runs_refuses_the_call_of_a_restored_manager() {
    LoopbackNode old = node("m1");
    old.init(false);
    byte[] file = backup(old, Optional.of(PASSPHRASE));
    LoopbackNode worker = node("w1");
    worker.join(old, Role.WORKER);
    old.close();
    LoopbackNode drill = node("m2");
    restore(drill, file, PASSPHRASE);
    worker.backups().follow(new Followed.Call(drill.clusterAddress()));
    assertThat(calledBy(worker)).isPresent();
    LoopbackNode back = tracked(old.restarted());
    await().atMost(PATIENCE).until(() -> back.current().thisNodeLeads());

    assertThatThrownBy(() -> worker.backups().follow(new Followed.Call(drill.clusterAddress())))
        .hasMessageContaining("this node's swarm is running");
    assertThat(calledBy(worker)).isEmpty();
    await().atMost(PATIENCE).until(() -> drill.local().toString().contains("split in two"));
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
    assertThat(again.home().isLocked()).isTrue();
    again.lifecycle().unlock(key);
    await().atMost(PATIENCE).until(() -> again.current().thisNodeLeads());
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
          CompletableFuture.supplyAsync(() -> restore(killed, file, PASSPHRASE));
      assertThat(killed.dead().await(2, TimeUnit.MINUTES)).as("%s", asked).isTrue();
      boolean hasLog = killed.steps().contains(Step.CLUSTER_WRITTEN);
      LoopbackNode next = tracked(killed.restarted());
      Optional<NodeIdentity.Stage> end =
          Optional.of(NodeIdentity.Stage.MEMBER).filter(any -> hasLog);
      await().atMost(PATIENCE).until(() -> next.identity().map(NodeIdentity::stage).equals(end));
      if (hasLog) {
        assertThat(next.current().read().nodes().size()).isEqualTo(2);
      }
      next.close();
    }
  }
}
