package dev.waggle.agent.adapter.localnet;

import static dev.waggle.agent.core.localnet.LocalTables.APP;
import static dev.waggle.agent.core.localnet.LocalTables.INGRESS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.localnet.LocalTables;
import dev.waggle.agent.core.localnet.TaskAliases;
import dev.waggle.agent.core.localnet.TaskAliases.Connected;
import dev.waggle.agent.core.localnet.TaskAliases.Reconnect;
import dev.waggle.agent.core.network.Bridges;
import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.model.spec.network.PortProtocol;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.MemberRow.TrafficState;
import dev.waggle.protocol.network.MeshPort;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.testing.FreePorts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.ServerSocket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LocalPlaneTest {
  private final Loopback net = new Loopback();
  private final int port = FreePorts.inARow(1);
  private final AliasingEngine engine = new AliasingEngine();
  private boolean bridgeIsHere = true;
  private final LocalPlane plane = new LocalPlane(engine, engine, _ -> bridgeIsHere);

  @AfterEach
  void close() {
    plane.close();
    net.close();
  }

  private MemberRow serving(int number, ServerSocket task) {
    return LocalTables.member(
            number, TrafficState.SERVING, new MeshPort(PortProtocol.TCP, port, task.getLocalPort()))
        .withAddresses(
            List.of(
                MemberRow.Address.of(INGRESS.id(), Loopback.HERE),
                MemberRow.Address.of(APP.id(), Loopback.HERE)));
  }

  private DesiredNetworks desired(MemberRow... members) {
    NetworkTable table =
        LocalTables.web(List.of(new MeshPort(PortProtocol.TCP, port, 80)), members).table();
    return LocalTables.desired(
        table.withNodes(List.of(LocalTables.node(LocalTables.MATE, Loopback.HERE))));
  }

  @Test
  void the_task_of_another_node_gets_clients_once_it_has_names_if_need_be_from_this_node()
      throws IOException {
    ServerSocket own = net.listen(0);
    ServerSocket other = net.listen(0);
    DesiredNetworks desired =
        desired(serving(5, own), serving(6, other).withNode(LocalTables.MATE));
    AtomicInteger told = new AtomicInteger();
    plane.watch(told::incrementAndGet);
    plane.apply(desired, true);
    plane.apply(desired, false);
    assertThat(engine.aliases).containsOnlyKeys(TestTasks.id(5).value());
    net.assertForwards(port, own);
    net.assertForwards(port, own);
    await().until(() -> told.get() > 0);

    plane.apply(desired, true);
    assertThat(engine.aliases).hasSize(2);
    net.assertForwards(port, other);
  }

  @Test
  void a_task_leaves_the_forwarder_while_the_engine_is_silent() throws IOException {
    ServerSocket stays = net.listen(0);
    MemberRow leaves = serving(6, net.listen(0));
    plane.apply(desired(serving(5, stays), leaves), false);
    engine.silent = true;
    assertThatThrownBy(() ->
            plane.apply(
                desired(serving(5, stays), leaves.withTrafficState(TrafficState.LEAVING)), true))
        .isInstanceOf(NetworkFailure.class);
    net.assertForwards(port, stays);
    net.assertForwards(port, stays);
  }

  @Test
  void a_task_that_has_ended_gets_no_client_whatever_the_table_says() throws IOException {
    ServerSocket lives = net.listen(0);
    engine.ended = TestTasks.id(6).value();
    plane.apply(desired(serving(5, lives), serving(6, net.listen(0))), false);
    net.assertForwards(port, lives);
    net.assertForwards(port, lives);
  }

  @Test
  void nothing_is_forwarded_to_addresses_that_are_not_on_this_host() throws IOException {
    bridgeIsHere = false;
    assertThat(plane.apply(desired(serving(5, net.listen(0))), false).troubles())
        .singleElement()
        .asString()
        .contains("Docker Desktop", "mode=host");
    assertThatThrownBy(() -> net.connect(port)).isInstanceOf(ConnectException.class);
  }

  /** A fake engine whose running tasks initially have no aliases. */
  private static final class AliasingEngine implements Bridges, TaskAliases {
    final Map<String, List<String>> aliases = new HashMap<>();
    boolean silent;
    String ended = "";

    @Override
    public Map<String, Connected> connections(List<MemberRow> tasks) {
      return tasks.stream()
          .map(MemberRow::id)
          .filter(id -> !id.equals(ended))
          .collect(Collectors.toMap(id -> id, this::connected));
    }

    private Connected connected(String id) {
      return new Connected(
          id,
          false,
          Map.of(INGRESS.id(), List.of(), APP.id(), aliases.getOrDefault(id, List.of())),
          Map.of());
    }

    @Override
    public void linkBy(NetworkTable table) {}

    @Override
    public Optional<String> reconnect(Reconnect step) {
      aliases.put(step.container(), step.aliases());
      return Optional.empty();
    }

    @Override
    public Reconciled reconcile(DesiredNetworks desired) {
      if (silent) {
        throw new NetworkFailure("the engine does not answer");
      }
      return Reconciled.NOTHING;
    }

    @Override
    public List<MemberRow> standaloneContainers(DesiredNetworks desired) {
      return List.of();
    }

    @Override
    public boolean needsFirewallRules() {
      return false;
    }

    @Override
    public void watch(Runnable changed) {}

    @Override
    public void close() {}
  }
}
