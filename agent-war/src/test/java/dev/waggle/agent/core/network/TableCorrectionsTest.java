package dev.waggle.agent.core.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.MemberRow.TrafficState;
import dev.waggle.protocol.network.NetworkTable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class TableCorrectionsTest {
  private static List<String> leaving(
      NetworkTable table, Set<String> ended, Map<String, Boolean> alive) {
    return TableCorrections.withBestMembers(
            Shop.desired(1, table), ended, false, new PeerProbes(alive, alive))
        .members()
        .stream()
        .filter(member -> member.trafficState() == TrafficState.LEAVING)
        .map(member -> member.names().getFirst())
        .toList();
  }

  @Test
  void ingress_is_not_made_before_a_port_is_published() {
    NetworkTable published = Shop.TABLE.withMembers(List.of()).withNetworks(List.of(Shop.INGRESS));

    assertThat(TableCorrections.withoutIdleIngress(published).networks())
        .containsOnly(Shop.INGRESS);
    assertThat(TableCorrections.withoutIdleIngress(published.withServices(List.of())).networks())
        .isEmpty();
  }

  @Test
  void a_task_that_has_ended_here_leaves_even_as_the_last_one() {
    assertThat(leaving(Shop.TABLE, Set.of(Shop.id("shopdb")), Map.of())).containsOnly("shopdb");
  }

  @Test
  void the_tasks_of_a_silent_machine_leave_unless_they_are_the_last() {
    NetworkTable told = Shop.with(Shop.machine(2).withReachable(false));

    assertThat(leaving(told, Set.of(), Map.of())).containsOnly("web2");
    assertThat(leaving(told, Set.of(Shop.id("web1")), Map.of())).containsOnly("web1");
  }

  @Test
  void what_the_node_has_found_out_beats_the_table_and_it_never_suspects_itself() {
    NetworkTable told =
        Shop.with(Shop.machine(1).withReachable(false), Shop.machine(2).withReachable(false));

    assertThat(leaving(told, Set.of(), Map.of("10.71.0.2", true))).isEmpty();
    assertThat(leaving(Shop.TABLE, Set.of(), Map.of("10.71.0.2", false))).containsOnly("web2");
  }

  @Test
  void a_replaced_task_loses_its_addresses_only_if_neither_the_leader_nor_this_node_reaches_it() {
    NetworkTable down = Shop.with(Shop.machine(2).withReachable(false));
    UnaryOperator<MemberRow> replace = row -> row.withTrafficState(TrafficState.LEAVING);
    Map<String, Boolean> silent = Map.of("10.71.0.2", false);

    assertThat(withoutAddress(Shop.with(down, "web2", replace), silent)).containsOnly("web2");
    assertThat(withoutAddress(Shop.with(down, "web2", replace), Map.of()))
        .as("only its node has ended")
        .isEmpty();
    assertThat(withoutAddress(Shop.with(Shop.TABLE, "web2", replace), silent))
        .as("it finishes its requests")
        .isEmpty();
    assertThat(withoutAddress(down, silent)).as("it waits for its machine").isEmpty();
  }

  private static List<String> withoutAddress(NetworkTable table, Map<String, Boolean> alive) {
    return TableCorrections.withBestMembers(
            Shop.desired(1, table), Set.of(), false, new PeerProbes(alive, Map.of()))
        .members()
        .stream()
        .filter(member -> member.addresses().isEmpty())
        .map(member -> member.names().getFirst())
        .toList();
  }

  private static List<String> serving(
      NetworkTable table, boolean engineUnreachable, PeerProbes reach) {
    return TableCorrections.withBestMembers(
            Shop.desired(1, table), Set.of(), engineUnreachable, reach)
        .members()
        .stream()
        .filter(member -> member.trafficState() == TrafficState.SERVING)
        .flatMap(member -> member.addresses().stream().map(MemberRow.Address::ip))
        .toList();
  }

  @Test
  void tasks_that_nobody_vouches_for_serve_only_where_there_are_no_better_ones() {
    NetworkTable told = Shop.with(Shop.machine(2).withSuspect(true));
    assertThat(leaving(told, Set.of(), Map.of())).containsOnly("web2");

    assertThat(serving(Shop.TABLE, true, PeerProbes.UNKNOWN))
        .contains("10.200.0.12", "10.200.1.13")
        .doesNotContain("10.200.0.11");
    assertThat(serving(Shop.TABLE, true, new PeerProbes(Map.of("10.71.0.2", false), Map.of())))
        .contains("10.200.0.11")
        .doesNotContain("10.200.0.12");
  }

  @Test
  void a_network_that_is_broken_on_a_machine_takes_its_tasks_out_of_that_network_alone() {
    NetworkTable told = Shop.with(Shop.machine(2).withBroken(List.of(Shop.FRONT.id())));
    assertThat(serving(told, false, PeerProbes.UNKNOWN))
        .contains("10.200.0.12")
        .doesNotContain("10.200.1.12");

    told = Shop.with(Shop.machine(2).withIngressAddress(Optional.empty()));
    assertThat(serving(told, false, PeerProbes.UNKNOWN))
        .contains("10.200.1.12")
        .doesNotContain("10.200.0.12");
  }

  /** A task on a healthy node is ranked only if it could displace one on a suspect node. */
  @Test
  void a_suspect_task_leaves_wherever_its_better_stands_in_the_table() {
    assertThat(leaving(Shop.with(Shop.machine(1).withSuspect(true)), Set.of(), Map.of())).isEmpty();
    for (String suspect : List.of("web1", "web2")) {
      NetworkTable told =
          Shop.with(
              Shop.with(Shop.machine(3).withSuspect(true)),
              suspect,
              row -> row.withNode(Shop.node(3)));
      assertThat(leaving(told, Set.of(), Map.of())).containsOnly(suspect);
    }
  }

  @Test
  void the_tunnel_decides_for_encrypted_networks_and_for_no_others() {
    NetworkTable told =
        Shop.with(
            Shop.TABLE,
            "blogdb",
            row -> row.withService(Shop.member(Shop.TABLE, "shopdb").service()));
    Map<String, Boolean> closed = Map.of("10.71.0.3", false);

    assertThat(serving(told, false, new PeerProbes(Map.of(), closed)))
        .contains("10.200.1.14")
        .doesNotContain("10.200.3.14");
    assertThat(serving(told, false, new PeerProbes(closed, Map.of())))
        .contains("10.200.3.14")
        .doesNotContain("10.200.1.14");
  }
}
