package dev.waggle.agent.core.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.dispatch.network.MemberRow.Duty;
import dev.waggle.dispatch.network.NetworkTable;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TableCorrectionsTest {
  private static List<String> leaving(
      NetworkTable table, Set<String> ended, Map<String, Boolean> alive) {
    return TableCorrections.living(table, Shop.node(1), ended, alive).members().stream()
        .filter(member -> member.duty() == Duty.LEAVING)
        .map(member -> member.names().get(0))
        .toList();
  }

  @Test
  void ingress_is_not_made_before_a_port_is_published() {
    NetworkTable published = Shop.TABLE.withMembers(List.of()).withNetworks(List.of(Shop.INGRESS));

    assertThat(TableCorrections.needed(published).networks()).containsOnly(Shop.INGRESS);
    assertThat(TableCorrections.needed(published.withServices(List.of())).networks()).isEmpty();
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
  void what_the_node_has_found_out_beats_the_table_and_it_never_doubts_itself() {
    NetworkTable told =
        Shop.with(Shop.machine(1).withReachable(false), Shop.machine(2).withReachable(false));

    assertThat(leaving(told, Set.of(), Map.of("10.71.0.2", true))).isEmpty();
    assertThat(leaving(Shop.TABLE, Set.of(), Map.of("10.71.0.2", false))).containsOnly("web2");
  }
}
