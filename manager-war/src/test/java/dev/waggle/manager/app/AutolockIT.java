package dev.waggle.manager.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.waggle.manager.adapter.node.LockedGreeting;
import dev.waggle.manager.core.membership.cluster.ClusterCommands;
import dev.waggle.manager.core.membership.cluster.LocalSwarm;
import dev.waggle.manager.core.membership.cluster.TokenRotation;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.spec.Role;
import dev.waggle.model.spec.cluster.ClusterSpec;
import dev.waggle.model.spec.cluster.EncryptionConfig;
import dev.waggle.protocol.LockSetting;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.testing.Background;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Managers with autolock, their real logs and directories. */
class AutolockIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @TempDir private Path dir;
  private final List<LoopbackNode> nodes = new ArrayList<>();
  private final Swarm swarm = new Swarm(nodes);

  @AfterEach
  void end() {
    nodes.forEach(LoopbackNode::close);
  }

  private LoopbackNode known(LoopbackNode node) {
    nodes.add(node);
    return node;
  }

  private LoopbackNode started(String name) {
    return known(new LoopbackNode(dir, name).start());
  }

  private LoopbackNode locked(LoopbackNode before) {
    LoopbackNode node = known(before.restarted());
    assertThat(node.local().state()).isEqualTo(LocalSwarm.State.LOCKED);
    await("its greeting")
        .atMost(TIMEOUT)
        .until(() -> LockedGreeting.read(node.id(), node.clusterAddress()).isPresent());
    return node;
  }

  private void awaitShownLocked(LoopbackNode node) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertThat(String.valueOf(swarm.leader().current().liveStatuses().get(node.id())))
                .as("%s", swarm.leader().state().nodes().get(node.id()))
                .contains("locked"));
  }

  private String key() {
    return swarm.leader().state().cluster().orElseThrow().bookkeeping().unlockKey().orElse("");
  }

  /** Updates the swarm and then fetches the unlock key, as the docker CLI does. */
  private String rotated(boolean on) {
    updated(on);
    return on ? fetched() : "";
  }

  private String fetched() {
    String key = key();
    LoopbackNode leader = swarm.leader();
    leader.lifecycle().onKeyFetched(key);
    await()
        .atMost(TIMEOUT)
        .until(
            () -> leader.dataDirectory().lockSetting(),
            kept -> kept.key().equals(Optional.of(key)) && kept.heldKeys().isEmpty());
    return key;
  }

  private void updated(boolean on) {
    await()
        .atMost(TIMEOUT)
        .ignoreExceptionsInstanceOf(RejectedException.class)
        .untilAsserted(() -> {
          LoopbackNode leader = swarm.leader();
          Cluster now = leader.state().cluster().orElseThrow();
          ClusterSpec spec =
              now.spec().withEncryptionConfig(new EncryptionConfig(Optional.of(on), Extra.NONE));
          leader
              .current()
              .submit(
                  ClusterCommands.update(
                      now.version().index(), spec, new TokenRotation(false, false, true)));
          leader.lifecycle().awaitSealed();
        });
  }

  @Test
  void one_manager_is_locked_unlocked_made_anew_and_leaves() {
    LoopbackNode first = started("m1");
    swarm.ready(first.init(false));
    String former = rotated(true);
    String key = rotated(true);
    assertThat(first.dataDirectory().raftKey()).as("one more for each unlock key").hasSize(96);
    assertThatThrownBy(() -> first.lifecycle().unlock(key)).hasMessage("swarm is not locked");

    LoopbackNode node = locked(first);
    assertThatThrownBy(node::state).hasMessage(LocalSwarm.IS_LOCKED);
    assertThatThrownBy(() -> node.init(true)).hasMessage(LocalSwarm.IS_LOCKED);
    assertThatThrownBy(() -> node.init(false)).hasMessageContaining("already part of a swarm");
    assertThatThrownBy(() -> node.lifecycle().leave(false)).hasMessageContaining("and locked");
    assertThatThrownBy(() -> node.lifecycle().unlock("x")).hasMessage("invalid key string");
    assertThatThrownBy(() -> node.lifecycle().unlock(former))
        .hasMessageEndingWith("invalid key provided");
    node.lifecycle().unlock(key + "\n");
    swarm.leader();
    node.init(true);
    assertThat(key()).isEqualTo(key);

    LoopbackNode last = locked(node);
    last.lifecycle().leave(true);
    assertThat(last.local()).isEqualTo(LocalSwarm.INACTIVE);
    last.init(false);
    assertThat(last.directory().resolve("node/key.pem")).exists();
    last.init(true, true);
    assertThat(last.dataDirectory().lockSetting().key()).as("nobody has the key").isEmpty();
    fetched();

    // As if the log had been put back from a backup.
    last.dataDirectory().applyLockSetting(new LockSetting(Optional.of(former), 2, 1_000_000));
    last.lifecycle().awaitSealed();
    assertThat(key()).isEqualTo(former);
    String next = rotated(true);
    assertThat(last.dataDirectory().lockSetting().key())
        .contains(next)
        .isNotEqualTo(Optional.of(former));
  }

  @Test
  void a_key_in_the_operators_hands_opens_all_managers_at_each_stage_of_two_rotations() {
    LoopbackNode founder = started("m1");
    founder.init(false, true);
    String first = key();
    LoopbackNode one = locked(founder);
    assertThat(one.local().warnings()).singleElement().asString().contains("printed no key");
    one.lifecycle().unlock(first);
    LoopbackNode joined = started("m2");
    joined.join(swarm.leader(), Role.MANAGER);
    swarm.ready(one.id());
    swarm.ready(joined.id());
    updated(true);
    updated(true);
    Optional<String> unfetched = Optional.of(key());
    await()
        .atMost(TIMEOUT)
        .until(() -> joined.dataDirectory().lockSetting().key(), unfetched::equals);

    List<LoopbackNode> both = List.of(locked(joined), locked(one));
    both.forEach(node -> node.lifecycle().unlock(first));
    await().atMost(TIMEOUT).until(() -> Optional.of(key()), unfetched::equals);
    String last = fetched();
    await()
        .atMost(TIMEOUT)
        .until(() -> both.get(0).dataDirectory().lockSetting().heldKeys().isEmpty());
    await()
        .atMost(TIMEOUT)
        .until(() -> both.get(1).dataDirectory().lockSetting().heldKeys().isEmpty());

    LoopbackNode again = locked(both.get(0));
    assertThatThrownBy(() -> again.lifecycle().unlock(first))
        .hasMessageEndingWith("invalid key provided");
    again.lifecycle().unlock(last);
  }

  @Test
  void an_init_that_is_killed_leaves_no_lock_whose_key_nobody_has() throws InterruptedException {
    LoopbackNode node = started("m1");
    node.dieAfter(1);
    Background.run(() -> node.init(false, true));
    assertThat(node.dead().await(2, TimeUnit.MINUTES)).isTrue();

    LoopbackNode next = known(node.restarted());

    await().atMost(TIMEOUT).until(next::local, LocalSwarm.INACTIVE::equals);
  }

  @Test
  void managers_that_join_are_promoted_are_away_and_are_demoted_follow_the_key() {
    LoopbackNode founder = started("m1");
    founder.init(false, true);
    String former = rotated(true);
    LoopbackNode joined = started("m2");
    LoopbackNode promoted = started("m3");
    promoted.join(founder, Role.WORKER);
    assertThat(promoted.dataDirectory().lockSetting()).isEqualTo(LockSetting.NONE);
    Set<Optional<String>> asManagers = ConcurrentHashMap.newKeySet();
    for (LoopbackNode node : List.of(joined, promoted)) {
      node.watch(_ ->
          node.identity()
              .flatMap(NodeIdentity::raftMember)
              .ifPresent(_ -> asManagers.add(node.dataDirectory().lockSetting().key())));
    }
    joined.join(founder, Role.MANAGER);
    swarm.ready(promoted.id());
    swarm.order(Role.MANAGER, promoted);
    swarm.awaitManager(promoted);
    assertThat(asManagers).as("at every step").containsExactly(Optional.of(former));

    swarm.ready(promoted.id()); // a node that is Down is not probed
    LoopbackNode away = locked(promoted);
    awaitShownLocked(away);
    String key = rotated(true);
    assertThatThrownBy(() -> away.lifecycle().unlock(key))
        .hasMessageEndingWith("invalid key provided");
    away.lifecycle().unlock(former);
    await()
        .atMost(TIMEOUT)
        .until(() -> away.dataDirectory().lockSetting().key(), Optional.of(key)::equals);

    swarm.order(Role.WORKER, away);
    swarm.awaitWorker(away);
    assertThat(away.dataDirectory().lockSetting()).isEqualTo(LockSetting.NONE);
    LoopbackNode other = locked(joined);
    assertThatThrownBy(() -> founder.init(true)).hasMessageContaining("online and locked");
    other.lifecycle().unlock(key);
    rotated(false);
    await().atMost(TIMEOUT).until(() -> Files.exists(joined.directory().resolve("node/key.pem")));
  }

  @Test
  void a_lock_hides_neither_a_manager_that_was_left_out_nor_the_swarm_that_was_made_anew() {
    LoopbackNode founder = started("m1");
    founder.init(false, true);
    String key = fetched();
    LoopbackNode joined = started("m2");
    joined.join(founder, Role.MANAGER);
    swarm.ready(joined.id());
    joined.close();
    founder.init(true);

    LoopbackNode leftOut = locked(joined);
    awaitShownLocked(leftOut);

    locked(founder);
    leftOut.lifecycle().unlock(key);
    await().atMost(TIMEOUT).until(leftOut::local, local -> local.error().contains("was recreated"));
    assertThat(leftOut.current().group()).isEmpty();
  }

  @Test
  void a_follower_whose_log_was_put_back_takes_the_next_key() {
    LoopbackNode founder = started("m1");
    founder.init(false, true);
    LoopbackNode follower = started("m2");
    follower.join(founder, Role.MANAGER);

    follower.dataDirectory().applyLockSetting(new LockSetting(Optional.of(key()), 1, 1_000_000));
    await().atMost(TIMEOUT).until(() -> follower.dataDirectory().lockSetting().index() < 1_000_000);

    Optional<String> next = Optional.of(rotated(true));
    await().atMost(TIMEOUT).until(() -> follower.dataDirectory().lockSetting().key(), next::equals);
  }
}
