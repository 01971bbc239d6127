package dev.waggle.manager.core.agents.dispatch;

import static dev.waggle.manager.core.agents.dispatch.World.node;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.membership.cluster.Autolock;
import dev.waggle.manager.core.membership.cluster.ClusterCommands;
import dev.waggle.manager.core.membership.cluster.TokenRotation;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.spec.cluster.ClusterSpec;
import dev.waggle.model.spec.cluster.EncryptionConfig;
import dev.waggle.protocol.LockSetting;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** In this package because the autolock rules depend on what nodes report in their Hello. */
class AutolockTest {
  private final World world = new World().withManagers("m2").withWorkers("w1");

  @BeforeEach
  void the_managers_are_of_this_version() {
    present("m1");
    present("m2");
    present("w1");
  }

  private void present(String name) {
    world.open(World.hello(node(name), "p1").withTrust(Optional.of("mark")));
  }

  private Optional<String> update(boolean on, boolean rotate) {
    ClusterSpec spec =
        ClusterSpec.DEFAULT.withEncryptionConfig(new EncryptionConfig(Optional.of(on), Extra.NONE));
    long version = world.state.cluster().orElseThrow().version().index();
    world
        .run(ClusterCommands.update(version, spec, new TokenRotation(false, false, rotate)))
        .orThrow();
    Cluster after = world.state.cluster().orElseThrow();
    assertThat(after.spec().autoLockManagers()).isEqualTo(on);
    return after.bookkeeping().unlockKey();
  }

  @Test
  void the_key_stays_until_it_is_rotated_or_switched_off() {
    assertThat(update(false, true)).isEmpty();
    String first = update(true, false).orElseThrow();
    assertThat(first).matches("SWMKEY-1-[A-Za-z0-9+/]{43}");
    assertThat(update(true, false)).contains(first);
    assertThat(update(true, true).orElseThrow()).isNotEqualTo(first);
    assertThat(update(false, false)).isEmpty();
  }

  private LockSetting onDisk() {
    return LockSetting.of(world.state.cluster().orElseThrow());
  }

  private String fetched(String key) {
    world.run(Autolock.recordFetch(key)).orThrow();
    return key;
  }

  @Test
  void no_disk_is_locked_before_a_key_is_fetched() {
    update(true, false);
    String key = update(true, true).orElseThrow();

    assertThat(onDisk().key()).isEmpty();
    assertThat(Autolock.warning(world.state).orElseThrow()).contains("not encrypted");

    fetched(key);

    assertThat(onDisk().key()).contains(key);
    assertThat(onDisk().heldKeys()).isEmpty();
    assertThat(Autolock.warning(world.state)).isEmpty();
  }

  @Test
  void a_key_works_until_a_later_one_is_fetched() {
    String first = fetched(update(true, false).orElseThrow());
    String second = update(true, true).orElseThrow();
    String third = update(true, true).orElseThrow();
    update(true, false);
    assertThat(onDisk().heldKeys()).containsExactly(first, second);

    fetched(second);
    fetched(first);
    assertThat(onDisk().heldKeys()).containsExactly(second);
    assertThat(Autolock.warning(world.state).orElseThrow()).doesNotContain("SWMKEY");

    fetched(third);
    assertThat(onDisk().heldKeys()).isEmpty();
  }

  @Test
  void many_rotations_keep_the_one_key_that_was_fetched() {
    String first = fetched(update(true, false).orElseThrow());

    for (int i = 0; i < 20; i++) {
      update(true, true);
    }

    assertThat(onDisk().heldKeys()).hasSize(8).startsWith(first);
  }

  @Test
  void a_noted_fetch_puts_no_update_out_of_sequence() {
    String key = update(true, false).orElseThrow();
    Cluster read = world.state.cluster().orElseThrow();
    Command<ClusterId> update =
        ClusterCommands.update(
            read.version().index(), read.spec(), new TokenRotation(true, false, false));
    fetched(key);

    world.run(update).orThrow();

    assertThatThrownBy(() -> world.run(update).orThrow()).hasMessageContaining("out of sequence");
  }
}
