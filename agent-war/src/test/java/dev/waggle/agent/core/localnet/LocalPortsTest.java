package dev.waggle.agent.core.localnet;

import static dev.waggle.agent.core.localnet.LocalTables.APP;
import static dev.waggle.agent.core.localnet.LocalTables.INGRESS;
import static dev.waggle.agent.core.localnet.LocalTables.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.localnet.Forwarding.ListenPort;
import dev.waggle.agent.core.localnet.Forwarding.Target;
import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.agent.core.network.Shop;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.spec.network.PortProtocol;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.MemberRow.TrafficState;
import dev.waggle.protocol.network.MeshPort;
import dev.waggle.protocol.network.NetworkTable;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class LocalPortsTest {
  private static final MeshPort WEB = new MeshPort(PortProtocol.TCP, 80, 8000);
  private static final ListenPort OPEN =
      new ListenPort(TestTasks.SWARM, PortProtocol.TCP, "0.0.0.0", 80);
  private static final NodeId FAR = new NodeId("f".repeat(25));

  @Test
  void a_port_leads_to_the_serving_tasks_of_this_machine_each_at_its_own_target() {
    DesiredNetworks desired =
        LocalTables.web(
            List.of(WEB),
            member(2, TrafficState.SERVING, WEB, new MeshPort(PortProtocol.UDP, 80, 53)),
            member(3, TrafficState.SERVING, new MeshPort(PortProtocol.TCP, 80, 9000))
                .withNode(LocalTables.MATE),
            member(4, TrafficState.SERVING, WEB).withNode(FAR),
            member(5, TrafficState.NOT_YET_SERVING, WEB),
            member(6, TrafficState.LEAVING, WEB));
    Set<String> all =
        desired.table().members().stream().map(MemberRow::id).collect(Collectors.toSet());
    List<Target> targets = List.of(new Target("10.9.0.2", 8000), new Target("10.9.0.3", 9000));
    assertThat(Forwarding.of(desired, List.of(INGRESS.id()), all))
        .isEqualTo(Map.of(OPEN, new Forwarding("web", targets, true)));
  }

  @Test
  void a_swarm_on_loopback_is_closed_to_other_machines() {
    NetworkTable table =
        LocalTables.web(List.of(WEB))
            .table()
            .withNodes(List.of(LocalTables.node(TestTasks.NODE, "127.0.0.1")));
    assertThat(Forwarding.of(LocalTables.desired(table), List.of(INGRESS.id()), Set.of()).keySet())
        .extracting(ListenPort::address)
        .containsExactly("127.0.0.1");
  }

  @Test
  void what_the_small_form_cannot_do_is_said() {
    assertThat(LocalLimits.of(LocalTables.web(List.of(WEB)), false)).isEmpty();
    assertThat(LocalLimits.bindWarning(OPEN, "web", true, "Die Adresse wird bereits verwendet"))
        .contains("is used by another program");
    assertThat(LocalLimits.bindWarning(OPEN, "web", false, "Keine Berechtigung"))
        .isEqualTo("port 80/tcp of service web needs root: publish 8080 instead, or use mode=host");
    DesiredNetworks desired =
        LocalTables.desired(
            LocalTables.web(List.of(new MeshPort(PortProtocol.SCTP, 9, 9)))
                .table()
                .withNetworks(List.of(APP.withEncrypted(true)))
                .withNodes(
                    List.of(
                        LocalTables.node(TestTasks.NODE, "10.8.0.1"),
                        LocalTables.node(FAR, "10.8.0.2"))));
    assertThat(String.join("\n", LocalLimits.of(desired, false)))
        .contains("at-10.8.0.2 is on another", "app is not encrypted", "9/sctp is closed");
    assertThat(Forwarding.of(desired, List.of(INGRESS.id()), Set.of())).isEmpty();
  }

  @Test
  void a_loopback_port_is_bound_at_its_address_only() {
    DesiredNetworks desired =
        LocalTables.desired(Shop.onLoopback(LocalTables.web(List.of(WEB)).table(), "127.0.0.2"));
    assertThat(Forwarding.of(desired, List.of(INGRESS.id()), Set.of()).keySet())
        .extracting(ListenPort::address)
        .containsExactly("127.0.0.2");
  }
}
