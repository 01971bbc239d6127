package dev.waggle.agent.adapter.mesh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.waggle.agent.core.network.Keepalive;
import dev.waggle.agent.core.network.PeerProbes;
import dev.waggle.agent.core.network.Shop;
import dev.waggle.agent.core.network.TableCorrections;
import dev.waggle.protocol.network.MemberRow.TrafficState;
import dev.waggle.protocol.network.NetworkTable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real sockets with a task's keepalive timers, whose peer's machine is cut off. */
class KernelKeepaliveIT {
  /** Shorter than the probes take to give up, so that only a reset passes. */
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

  /** Connections without keepalive, and more than fit into one filter of {@code ss}. */
  private static final List<String> POOL =
      IntStream.range(0, 250).mapToObj(i -> "pool" + i).toList();

  @Test
  void a_waiting_client_outlasts_a_minute_of_silence_and_is_reset_when_its_peer_is_replaced(
      @TempDir Path directory) throws Exception {
    try (ShopMachines machines = new ShopMachines(directory)) {
      machines.powerOn();
      Namespaces world = machines.world();
      for (String client : List.of("blogdb", "host9")) {
        Keepalive.defaults(Map.of())
            .forEach((key, value) -> world.sh(client, "sysctl -qw " + key + "=" + value));
      }
      apply(machines, ShopMachines.ALL, Shop.with("web1", TrafficState.LEAVING));
      ROUTES.forEach((name, to) -> {
        assertThat(world.peer("blogdb", "open " + name + " tcp " + to)).startsWith("web2");
        assertThat(world.peer("blogdb", "keepalive " + name)).isEqualTo("on");
      });

      for (String name : POOL) {
        assertThat(world.peer("blogdb", "open " + name + " tcp 10.200.1.2 80")).startsWith("web2");
      }
      assertThat(world.peer("host9", "open outside tcp 10.71.0.3 8080")).startsWith("web2");
      assertThat(world.peer("host9", "keepalive outside")).isEqualTo("on");
      apply(machines, ShopMachines.ALL, Shop.with("web2", TrafficState.LEAVING));
      assertThat(world.peer("blogdb", "open other tcp 10.200.1.2 80")).startsWith("web1");

      world.sh("hub", "ip link set host2 nomaster");
      // The worst minute begins just before the first probe.
      Thread.sleep(70_000);
      world.sh("hub", "ip link set host2 master hub");
      for (String name : ROUTES.keySet()) {
        assertThat(world.peer("blogdb", "again " + name)).as(name).startsWith("web2");
      }

      world.sh("hub", "ip link set host2 nomaster");
      // Unacknowledged data stops the probes, and its retransmissions get ever rarer.
      assertThat(world.peer("blogdb", "again pool0")).isEqualTo("silence");
      machines.host(3).standIn("lsns", "racing-lsns.sh");
      apply(machines, List.of(1, 3), withWeb2Replaced());
      for (String name : Stream.concat(POOL.stream(), ROUTES.keySet().stream()).toList()) {
        assertThat(world.peer("blogdb", "listen " + name)).as(name).isEqualTo("ECONNABORTED");
      }
      await()
          .atMost(BUDGET)
          .until(() -> world.peer("host9", "listen outside"), "ECONNRESET"::equals);
      assertThat(world.peer("blogdb", "again other")).startsWith("web1");
    }
  }

  /** The leader keeps the row of a Down node's task, because its container may still run. */
  private static NetworkTable withWeb2Replaced() {
    NetworkTable told =
        Shop.with(
            Shop.with(Shop.machine(2).withReachable(false)),
            "web2",
            row -> row.withTrafficState(TrafficState.LEAVING));
    PeerProbes silent = new PeerProbes(Map.of("10.71.0.2", false), Map.of());
    return TableCorrections.withBestMembers(Shop.desired(3, told), Set.of(), false, silent);
  }

  private static void apply(ShopMachines machines, List<Integer> some, NetworkTable table) {
    some.forEach(machine -> assertThat(machines.apply(machine, table, false)).isEmpty());
  }
}
