package dev.waggle.agent.app.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.waggle.agent.adapter.store.NetworkFile;
import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.network.DataPlane;
import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.agent.core.network.Devices;
import dev.waggle.agent.core.network.HostAddresses;
import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.agent.core.network.Shop;
import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.net.Subnet;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.network.MemberRow.TrafficState;
import dev.waggle.protocol.network.NetworkMode;
import dev.waggle.protocol.network.NetworkTable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the reconciler and the coordinator with real threads and files, on a fake data plane. */
class NetworkReconcilerTest {
  private static final Duration BUDGET = Duration.ofSeconds(60);
  private static final Optional<NetworkCoordinator.Self> SELF =
      Optional.of(new NetworkCoordinator.Self(Shop.node(1), "10.71.0.1"));
  private static final TaskId WEB = new TaskId(Shop.id("web1"));
  private static final Map<NetworkId, String> FRONT = Map.of(Shop.FRONT.id(), "front");
  private static final HostAddresses HOST =
      new HostAddresses(
          List.of(
              new HostAddresses.DeviceAddress(
                  Devices.bridge(Shop.FRONT.id()),
                  "10.200.1.1",
                  Subnet.of(Shop.FRONT.subnet()),
                  1450)),
          List.of(),
          List.of());

  @TempDir Path data;
  private NetworkCoordinator coordinator;
  private NetworkReconciler reconciler;
  private volatile Optional<NetworkTable> inKernel = Optional.empty();
  private volatile boolean failing;
  private volatile boolean owesNames;
  private volatile Optional<String> leftovers = Optional.empty();
  private int keysMade;

  @BeforeEach
  void start() throws IOException {
    Files.createDirectories(data.resolve("agent"));
    coordinator = new NetworkCoordinator();
    reconciler =
        new NetworkReconciler(coordinator, new Obedient(), new NetworkFile(data), () -> HOST);
    reconciler.start();
    coordinator.updateNode(SELF, true, List.of(web()), Set.of());
  }

  @AfterEach
  void stop() {
    reconciler.close();
  }

  @Test
  void without_a_table_the_host_is_left_alone_and_its_bridges_are_not_taken_for_foreign_ones() {
    await().atMost(BUDGET).until(() -> coordinator.report().isPresent());

    assertThat(coordinator.report().orElseThrow().used()).isEmpty();
    assertThat(inKernel).isEmpty();
  }

  @Test
  void what_an_earlier_node_has_left_is_in_the_nodes_status() {
    leftovers = Optional.of("run waggle clean");
    tell(7, NetworkTable.EMPTY);

    await()
        .atMost(BUDGET)
        .until(() ->
            coordinator
                .report()
                .filter(r -> r.troubles().contains("run waggle clean"))
                .isPresent());
  }

  @Test
  void a_node_in_no_swarm_warns_of_an_earlier_one_without_waiting_for_a_repair() {
    await()
        .atMost(BUDGET)
        .until(() -> coordinator.report().isPresent()); // the first repair is over
    leftovers = Optional.of("run waggle clean");

    coordinator.updateNode(Optional.empty(), false, List.of(), Set.of());

    // The report ends in the round that learns of the leave.
    await().atMost(BUDGET).until(() -> coordinator.report().isEmpty());
    assertThat(coordinator.leftovers()).contains("run waggle clean");
  }

  @Test
  void a_table_that_is_not_in_effect_is_not_acknowledged_and_its_tasks_say_why_they_wait()
      throws InterruptedException {
    failing = true;
    tell(7, Shop.TABLE);

    await()
        .atMost(BUDGET)
        .untilAsserted(() ->
            assertThat(coordinator.awaitNetworks(WEB, FRONT, Duration.ZERO))
                .contains("network front: nft: no"));
    assertThat(coordinator.brokenNetworks()).containsExactly(Shop.FRONT.id());
    assertThat(coordinator.report().orElseThrow().applied()).isZero();

    failing = false;
    assertThat(coordinator.awaitNetworks(WEB, FRONT, BUDGET)).isEmpty();
    assertThat(coordinator.brokenNetworks()).isEmpty();
    assertThat(coordinator.report().orElseThrow().applied()).isEqualTo(7);
  }

  @Test
  void a_table_is_not_acknowledged_before_the_resolvers_have_its_names()
      throws InterruptedException {
    owesNames = true;
    tell(7, Shop.TABLE);

    assertThat(coordinator.awaitNetworks(WEB, FRONT, BUDGET)).isEmpty();
    assertThat(coordinator.report().orElseThrow().applied()).isZero();

    owesNames = false;
    await().atMost(BUDGET).until(() -> coordinator.report().orElseThrow().applied() == 7);
  }

  @Test
  void a_task_leaves_its_own_nodes_balancers_at_once_and_waits_for_all_others() throws Exception {
    inEffect();
    FutureTask<Boolean> drain = beginDrain();

    assertThat(inKernel).contains(Shop.with("web1", TrafficState.LEAVING));
    assertThat(drain).isNotDone();

    tell(8, Shop.with("web1", TrafficState.DRAINED));
    assertThat(drain).succeedsWithin(BUDGET).isEqualTo(true);
  }

  @Test
  void the_last_task_serves_until_the_table_with_its_successor_has_come() throws Exception {
    NetworkTable before = Shop.with("web2", TrafficState.NOT_YET_SERVING);
    inEffect();
    tell(8, before);
    FutureTask<Boolean> drain = beginDrain();

    assertThat(inKernel).contains(before);

    tell(9, Shop.with("web1", TrafficState.DRAINED));
    assertThat(drain).succeedsWithin(BUDGET).isEqualTo(true);
  }

  @Test
  void an_exit_that_the_engine_does_not_explain_is_told_to_all_balancers_and_can_be_taken_back() {
    inEffect();
    coordinator.engineUnreachable(true);

    coordinator.updateNode(SELF, true, List.of(web()), Set.of(WEB));
    await()
        .atMost(BUDGET)
        .until(() ->
            coordinator.report().filter(said -> said.stopping().contains(WEB.value())).isPresent());

    coordinator.engineUnreachable(false);
    coordinator.updateNode(SELF, true, List.of(web()), Set.of());
    await().atMost(BUDGET).until(() -> inKernel.equals(Optional.of(Shop.TABLE)));
  }

  @Test
  void the_table_holds_through_a_restart_without_a_leader() throws IOException {
    inEffect();
    stop();
    inKernel = Optional.empty();

    start();

    await().atMost(BUDGET).until(() -> inKernel.equals(Optional.of(Shop.TABLE)));
  }

  @Test
  void a_table_that_the_disk_refused_is_written_when_it_takes_it() throws IOException {
    Path obstacle = Files.createDirectories(data.resolve("agent/network.json.new/full"));
    inEffect();
    tell(8, Shop.TABLE);
    await().atMost(BUDGET).until(() -> coordinator.report().orElseThrow().applied() == 8);

    Files.delete(obstacle);

    await().atMost(BUDGET).until(() -> new NetworkFile(data).read().isPresent());
  }

  @Test
  void after_a_leave_the_networks_go_when_the_last_task_is_gone() {
    inEffect();

    coordinator.updateNode(Optional.empty(), false, List.of(web().withWithdrawn(true)), Set.of());
    await()
        .atMost(BUDGET)
        .until(() -> inKernel.equals(Optional.of(Shop.with("web1", TrafficState.LEAVING))));

    coordinator.updateNode(Optional.empty(), false, List.of(), Set.of());
    await()
        .atMost(BUDGET)
        .until(() ->
            inKernel.equals(Optional.of(NetworkTable.EMPTY))
                && new NetworkFile(data).read().isEmpty());
  }

  @Test
  void the_key_of_the_tunnel_goes_with_the_networks_and_no_other_is_made() {
    inEffect();

    coordinator.updateNode(Optional.empty(), false, List.of(), Set.of());

    await()
        .atMost(BUDGET)
        .until(() -> coordinator.report().isEmpty() && coordinator.appliedNetworks().isEmpty());
    assertThat(new NetworkFile(data).tunnelKey()).doesNotExist();
  }

  @Test
  void the_key_goes_with_a_membership_that_never_got_a_table() {
    keyOf(SELF);

    coordinator.updateNode(Optional.empty(), false, List.of(), Set.of());

    await().atMost(BUDGET).until(() -> coordinator.report().isEmpty());
    assertThat(new NetworkFile(data).tunnelKey()).doesNotExist();
  }

  @Test
  void a_membership_that_follows_another_at_once_has_a_key_of_its_own() {
    String first = keyOf(SELF);

    assertThat(keyOf(Optional.of(new NetworkCoordinator.Self(Shop.node(2), "10.71.0.2"))))
        .isNotEqualTo(first);
  }

  @Test
  void the_key_holds_through_a_restart() throws IOException {
    String first = keyOf(SELF);
    stop();

    start();

    assertThat(keyOf(SELF)).isEqualTo(first);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void the_key_is_replaced_if_the_node_has_joined_again_while_its_agent_was_down(boolean hadTable) {
    String first = keyOf(SELF);
    if (hadTable) {
      inEffect();
    }
    stop();

    coordinator = new NetworkCoordinator();
    reconciler =
        new NetworkReconciler(coordinator, new Obedient(), new NetworkFile(data), () -> HOST);
    reconciler.start();

    assertThat(keyOf(Optional.of(new NetworkCoordinator.Self(Shop.node(2), "10.71.0.2"))))
        .isNotEqualTo(first);
  }

  @Test
  void a_new_session_cannot_begin_with_a_change() {
    inEffect();
    coordinator.expectFullTable();

    assertThat(
            coordinator.onTable(
                new ManagerMessage.Networks(
                    new Fence(Shop.SWARM, 0, 2, 9), false, NetworkTable.EMPTY, List.of()),
                Shop.node(1)))
        .isFalse();
  }

  /** The first report after a join must contain the tunnel key, since the scheduler uses it. */
  private String keyOf(Optional<NetworkCoordinator.Self> self) {
    coordinator.updateNode(self, true, List.of(), Set.of());
    return await()
        .atMost(BUDGET)
        .until(
            () ->
                coordinator
                    .report()
                    .filter(now -> now.address().equals(self.orElseThrow().address())),
            Optional::isPresent)
        .orElseThrow()
        .tunnelKey()
        .orElseThrow();
  }

  private void inEffect() {
    tell(7, Shop.TABLE);
    await().atMost(BUDGET).until(() -> coordinator.appliedNetworks().isPresent());
  }

  private void tell(long index, NetworkTable table) {
    coordinator.onTable(
        new ManagerMessage.Networks(new Fence(Shop.SWARM, 0, 1, index), true, table, List.of()),
        Shop.node(1));
  }

  private static LocalTask web() {
    LocalTask any = TestTasks.local(1, TaskState.RUNNING, TaskState.RUNNING);
    return any.withAssigned(any.assigned().withTask(any.assigned().task().withId(WEB)));
  }

  /** A fake data plane. It uses local mode, so that no other machine is contacted. */
  private final class Obedient implements DataPlane {
    @Override
    public NetworkMode mode() {
      return NetworkMode.LOCAL;
    }

    @Override
    public Optional<String> leftovers(Optional<ClusterId> own) {
      return leftovers;
    }

    @Override
    public Optional<String> missingSupport() {
      return Optional.empty();
    }

    @Override
    public Optional<String> tunnelKey() {
      Path key = new NetworkFile(data).tunnelKey();
      try {
        if (!Files.exists(key)) {
          Files.writeString(key, "key " + ++keysMade);
        }
        return Optional.of(Files.readString(key));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public DataPlane.Result apply(DesiredNetworks desired, boolean repair) {
      if (failing) {
        throw new NetworkFailure("nft: no");
      }
      inKernel = Optional.of(desired.table());
      return new DataPlane.Result(Map.of(), List.of(), List.of(), owesNames);
    }

    @Override
    public void watch(Runnable changed) {}

    @Override
    public void close() {}
  }

  /** Returns when the node reports that the task is stopping. */
  private FutureTask<Boolean> beginDrain() {
    FutureTask<Boolean> drain =
        new FutureTask<>(() -> coordinator.drain(WEB, BUDGET.multipliedBy(2)));
    new Thread(drain).start();

    await()
        .atMost(BUDGET)
        .until(() -> coordinator.report().orElseThrow().stopping().contains(WEB.value()));
    return drain;
  }
}
