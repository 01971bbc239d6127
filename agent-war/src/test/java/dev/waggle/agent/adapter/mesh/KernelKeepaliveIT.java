package dev.waggle.agent.adapter.mesh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.waggle.agent.core.network.Keepalive;
import dev.waggle.agent.core.network.Shop;
import dev.waggle.protocol.network.MemberRow.TrafficState;
import dev.waggle.protocol.network.NetworkTable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real sockets with a task's keepalive timers, whose peer's machine is cut off. */
class KernelKeepaliveIT {
  /** Shorter than the probes take to give up, so that only a reset or an abort passes. */
  private static final Duration BUDGET = Duration.ofSeconds(45);

  private static final Map<String, String> ROUTES =
      Map.of(
          "vip",
          "10.200.1.2 80",
          "port",
          "10.71.0.3 8080",
          "direct",
          "10.200.1.12 80",
          "mapped",
          "::ffff:10.200.1.12 80");

  @Test
  void a_waiting_client_outlasts_a_minute_of_silence_and_is_reset_when_its_peer_is_replaced(
      @TempDir Path directory) throws Exception {
    try (ShopMachines machines = new ShopMachines(directory)) {
      machines.powerOn();
      Namespaces world = machines.world();
      Keepalive.defaults(Map.of())
          .forEach((key, value) -> world.sh("blogdb", "sysctl -qw " + key + "=" + value));
      apply(machines, ShopMachines.ALL, Shop.with("web1", TrafficState.LEAVING));
      ROUTES.forEach(
          (name, to) -> {
            assertThat(world.peer("blogdb", "open " + name + " tcp " + to)).startsWith("web2");
            assertThat(world.peer("blogdb", "keepalive " + name)).isEqualTo("on");
          });

      assertThat(world.peer("blogdb", "open other tcp 10.200.1.11 80")).startsWith("web1");

      world.sh("hub", "ip link set host2 nomaster");
      // The worst minute begins just before the first probe.
      Thread.sleep(70_000);
      world.sh("hub", "ip link set host2 master hub");
      for (String name : ROUTES.keySet()) {
        assertThat(world.peer("blogdb", "again " + name)).as(name).startsWith("web2");
      }

      world.sh("hub", "ip link set host2 nomaster");
      apply(
          machines, List.of(1, 3), Shop.TABLE.apply(NetworkTable.EMPTY, List.of(Shop.id("web2"))));
      awaitFailure(world, "vip", "ECONNRESET");
      awaitFailure(world, "port", "ECONNRESET");
      awaitFailure(world, "direct", "ECONNABORTED");
      awaitFailure(world, "mapped", "ECONNABORTED");
      assertThat(world.peer("blogdb", "again other")).startsWith("web1");
    }
  }

  private static void awaitFailure(Namespaces world, String name, String error) {
    await(name)
        .atMost(BUDGET)
        .until(() -> world.peer("blogdb", "listen " + name), said -> said.matches(error));
  }

  private static void apply(ShopMachines machines, List<Integer> some, NetworkTable table) {
    some.forEach(machine -> assertThat(machines.apply(machine, table, false)).isEmpty());
  }
}
