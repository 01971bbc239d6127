package dev.waggle.agent.core.localnet;

import static dev.waggle.agent.core.localnet.LocalTables.APP;
import static dev.waggle.agent.core.localnet.LocalTables.INGRESS;
import static dev.waggle.agent.core.localnet.LocalTables.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.localnet.TaskAliases.Connected;
import dev.waggle.agent.core.localnet.TaskAliases.Reconnect;
import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.model.id.ServiceId;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.MemberRow.TrafficState;
import dev.waggle.protocol.network.ServiceRow;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AliasPlanTest {
  private static Connected connected(boolean named, boolean hostPorts) {
    List<String> aliases = named ? List.of("box", "web", "tasks.web") : List.of("box");
    return new Connected(
        "c", hostPorts, Map.of(INGRESS.id(), List.of(), APP.id(), aliases), Map.of());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          NOT_YET_SERVING | false | false | []
          NOT_YET_SERVING | true  | false | []
          SERVING | false | false | [[web, tasks.web, www, tasks.www]]
          SERVING | true  | false | []
          LEAVING | true  | false | []
          DRAINED | true  | false | [[]]
          DRAINED | false | false | []
          DRAINED | true  | true  | []
          """)
  void aliases_follow_the_traffic_state(
      TrafficState trafficState, boolean named, boolean hostPorts, String given) {
    MemberRow task = member(5, trafficState);
    DesiredNetworks desired = LocalTables.web(List.of(), task);
    List<Reconnect> steps =
        AliasPlan.steps(desired, Map.of(task.id(), connected(named, hostPorts)));
    assertThat(
            steps.stream()
                .filter(s -> AliasPlan.isDue(desired, s))
                .map(Reconnect::aliases)
                .toList())
        .hasToString(given);
  }

  @Test
  void a_starting_task_that_its_peers_must_find_gets_the_names() {
    MemberRow task = member(5, TrafficState.NOT_YET_SERVING);
    DesiredNetworks desired = LocalTables.web(List.of(), task);
    ServiceRow web =
        desired
            .table()
            .services()
            .getFirst()
            .withNetworks(
                List.of(
                    new ServiceRow.Presence(
                        APP.id(),
                        Optional.empty(),
                        List.of(),
                        task.addressOn(APP.id()).stream().toList())));

    assertThat(
            AliasPlan.steps(
                desired.with(desired.table().withServices(List.of(web))),
                Map.of(task.id(), connected(false, false))))
        .map(Reconnect::aliases)
        .containsExactly(List.of("web", "tasks.web"));
  }

  private static ServiceRow row(char id, String name, String stack, String... aliases) {
    return new ServiceRow(
        new ServiceId(String.valueOf(id).repeat(25)),
        name,
        Optional.of(stack),
        true,
        List.of(new ServiceRow.Presence(APP.id(), Optional.empty(), List.of(aliases))),
        List.of(),
        List.of());
  }

  @Test
  void a_task_is_linked_to_its_own_stack_for_each_name_that_another_has_too() {
    MemberRow task = member(5, TrafficState.SERVING);
    DesiredNetworks desired =
        LocalTables.desired(
            LocalTables.web(List.of(), task)
                .table()
                .withServices(
                    List.of(
                        row('a', "shop_db", "shop", "db", "cache", "mail"),
                        row('b', "copy_db", "copy", "db"),
                        row('c', "", "copy", "cache", "search"),
                        row('v', "copy_web", "copy", "web"))));
    String nowhere = "c".repeat(25);
    List<String> links =
        List.of(nowhere + ":cache", nowhere + ":tasks.cache", "copy_db:db", "copy_db:tasks.db");
    Connected plain = connected(true, false);
    Connected linked = new Connected("c", false, plain.aliases(), Map.of(APP.id(), links));

    assertThat(AliasPlan.steps(desired, Map.of(task.id(), plain)))
        .map(Reconnect::links)
        .containsExactly(links);
    assertThat(AliasPlan.steps(desired, Map.of(task.id(), linked))).isEmpty();
  }

  @Test
  void the_successor_gets_the_names_before_its_predecessor_loses_them() {
    MemberRow old = member(5, TrafficState.DRAINED);
    MemberRow next = member(6, TrafficState.SERVING);
    Map<String, Connected> running =
        Map.of(old.id(), connected(true, false), next.id(), connected(false, false));
    assertThat(AliasPlan.steps(LocalTables.web(List.of(), old, next), running))
        .extracting(Reconnect::task)
        .containsExactly(next, old);
  }
}
