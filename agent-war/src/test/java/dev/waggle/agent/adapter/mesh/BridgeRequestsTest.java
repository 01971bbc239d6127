package dev.waggle.agent.adapter.mesh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.waggle.agent.adapter.mesh.BridgeRequests.BridgeOutcome;
import dev.waggle.agent.core.network.Audit;
import dev.waggle.agent.core.network.Bridges.Reconciled;
import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.agent.core.network.Shop;
import dev.waggle.protocol.network.NetworkTable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BridgeRequestsTest {
  private static final Duration BUDGET = Duration.ofSeconds(60);
  private static final DesiredNetworks DESIRED = Shop.desired(1, Shop.TABLE);
  private static final Audit FACTS =
      new Audit(
          Map.of("10.200.1.11", "aa:eb:39:5e:f3:b9"),
          List.of(MeshHost.PROXIED),
          List.of("docker0"),
          List.of());

  private final FakeBridges engine = new FakeBridges(_ -> Reconciled.NOTHING);
  private final Path directory;
  private BridgeRequests orders;

  BridgeRequestsTest(@TempDir Path directory) {
    this.directory = directory;
    orders = new BridgeRequests(engine, directory);
  }

  @AfterEach
  void close() {
    orders.close();
  }

  private BridgeOutcome delivered(DesiredNetworks desired, Predicate<BridgeOutcome> awaited) {
    return await().atMost(BUDGET).until(() -> orders.request(desired, false), awaited);
  }

  @Test
  void the_engines_facts_outlast_a_restart_of_the_node_until_the_engine_answers() {
    engine.audit = Optional.of(FACTS);
    delivered(DESIRED, one -> one.audit().equals(FACTS));
    orders.close();
    engine.stop();

    orders = new BridgeRequests(engine, directory);

    assertThat(orders.request(DESIRED, true).audit()).isEqualTo(FACTS);
    assertThat(delivered(DESIRED, one -> one.fault().isPresent()).audit()).isEqualTo(FACTS);
    engine.audit = Optional.of(Audit.CLEAN);
    engine.start();
    orders.request(DESIRED, true);
    delivered(DESIRED, one -> one.audit().equals(Audit.CLEAN));
  }

  @Test
  void the_first_rules_after_an_upgrade_know_the_engines_facts() {
    engine.audit = Optional.of(FACTS);

    assertThat(orders.request(DESIRED, true).audit()).isEqualTo(FACTS);
  }

  @Test
  void a_failing_audit_holds_up_no_network_and_leaves_the_last_facts() {
    engine.audit = Optional.of(FACTS);
    delivered(DESIRED.with(NetworkTable.EMPTY), one -> one.audit().equals(FACTS));
    engine.audit = Optional.empty();

    BridgeOutcome delivery =
        delivered(DESIRED, one -> one.fault().isPresent() || !one.covered().isEmpty());

    assertThat(delivery.covered()).hasSameSizeAs(Shop.TABLE.networks());
    assertThat(delivery.audit()).isEqualTo(FACTS);
  }

  @Test
  void from_a_broken_watch_until_the_engine_has_answered_the_reconciler_is_woken_again_and_again() {
    AtomicInteger woken = new AtomicInteger();
    orders.watch(woken::incrementAndGet);
    assertThat(orders.mayBeRestarting()).isFalse();

    engine.stop();

    assertThat(woken).hasValue(1);
    for (int turn = 0; turn < 2; turn++) {
      int before = woken.get();
      assertThat(orders.mayBeRestarting()).isTrue();
      await().atMost(BUDGET).until(() -> woken.get() > before);
    }
    engine.start();
    delivered(DESIRED, one -> !one.covered().isEmpty());
    await().atMost(BUDGET).until(() -> !orders.mayBeRestarting());
  }
}
