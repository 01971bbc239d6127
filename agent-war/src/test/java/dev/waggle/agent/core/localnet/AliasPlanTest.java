package dev.waggle.agent.core.localnet;

import static dev.waggle.agent.core.localnet.LocalTables.APP;
import static dev.waggle.agent.core.localnet.LocalTables.INGRESS;
import static dev.waggle.agent.core.localnet.LocalTables.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.localnet.TaskAliases.Connected;
import dev.waggle.agent.core.localnet.TaskAliases.Reconnect;
import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.MemberRow.TrafficState;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AliasPlanTest {
  private static Connected connected(boolean named, boolean hostPorts) {
    List<String> aliases = named ? List.of("box", "web", "tasks.web") : List.of("box");
    return new Connected("c", hostPorts, Map.of(INGRESS.id(), List.of(), APP.id(), aliases));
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
