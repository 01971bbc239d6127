package dev.waggle.manager.adapter.gate.network;

import static dev.waggle.manager.adapter.gate.network.FakeUpstreams.backingNetwork;
import static dev.waggle.manager.adapter.gate.network.FakeUpstreams.ofSwarm;
import static dev.waggle.manager.adapter.gate.network.FakeUpstreams.own;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.TestHandlers;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.net.OverlayLabels;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.NodeRow;
import dev.waggle.protocol.network.ServiceRow;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NetworkRequestTest {
  private final FakeUpstreams node = new FakeUpstreams();

  @BeforeEach
  void networks() {
    node.onEngine.addAll(
        List.of(own("mine", "abc1"), backingNetwork("ov"), backingNetwork("gone")));
    node.inSwarm.addAll(List.of(ofSwarm("ov"), ofSwarm("idle")));
  }

  private String ask(String method, String below, String body) {
    return TestHandlers.route(node, method, "/v1.41/networks" + below, body);
  }

  private List<String> listed(String query) {
    String body = ask("GET", query, "").substring(4).replace('\'', '"');
    return JsonTree.parseList(new DockerAnswer(200, body)).stream()
        .map(network -> JsonTree.text(network, "Name"))
        .toList();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          GET    | /mine             |                                    | engine /v1.41/networks/mine
          GET    | /abc              |                                    | engine /v1.41/networks/abc
          GET    | /mine?scope=swarm |                                    | 404
          GET    | /ov?scope=local   |                                    | 404
          GET    | /swi              |                                    | 200 {'Name':'idle'
          GET    | /db0123456789ov   |                                    | 200 {'Name':'ov'
          GET    | /ov-x             |                                    | 200 {'Name':'ov'
          GET    | /gone-x           |                                    | 404
          GET    | ?filters=[        |                                    | 400
          GET    | ?filters=%zz      |                                    | 400
          DELETE | /ov               |                                    | leader /v1.41/networks/swov
          DELETE | /mine             |                                    | engine
          DELETE | /nosuch           |                                    | engine
          DELETE | /db               |                                    | 404
          POST   | /create           | {'Name':'new','Driver':'overlay'}  | leader
          POST   | /create           | {'Name':'new','Scope':'swarm'}     | leader
          POST   | /create           | {'Name':'ov-x','Driver':'overlay'} | leader
          POST   | /create           | {'Name':'mine','Driver':'overlay'} | 409
          POST   | /create           | {'Name':'idle'}                    | 409
          POST   | /create           | {'Name':'swi'}                     | engine
          POST   | /create           | {                                  | engine
          POST   | /swov/connect     | {}                                 | engine /v1.41/networks/ov-x/
          POST   | /swov/disconnect  | {}                                 | engine /v1.41/networks/ov-x/
          POST   | /gone/disconnect  | {}                                 | engine /v1.41/networks/gone-x
          """)
  void a_request_goes_to_the_owner_of_the_network_with_a_leader_or_without(
      String method, String below, String body, String outcome) {
    for (boolean answers : List.of(true, false)) {
      node.leaderAnswers = answers;
      assertThat(ask(method, below, body == null ? "" : body)).startsWith(outcome);
    }
  }

  @Test
  void a_manager_lists_the_swarms_networks_in_place_of_the_backing_networks() {
    Map<String, Object> marked = own("lan-waggle-" + "a".repeat(25), "f1");
    marked.put("ConfigFrom", Map.of("Network", "config"));
    node.onEngine.addAll(List.of(marked, backingNetwork("old", OverlayLabels.SWARM, "another")));

    assertThat(listed("")).containsExactly("mine", "old-x", "ov", "idle");
    node.leaderAnswers = false;
    assertThat(listed("")).containsExactly("mine", "old-x", "ov", "idle");
    node.engineAnswers = false;
    assertThat(listed("")).containsExactly("ov", "idle");
  }

  @Test
  void a_worker_shows_the_backing_networks_as_overlays() {
    node.manager = false;

    assertThat(listed("")).containsExactly("mine", "ov", "gone");
    assertThat(listed(NetworkSearch.query(Map.of("id", List.of("swo")))))
        .contains("ov")
        .doesNotContain("gone");
    assertThat(ask("GET", "/ov", ""))
        .contains("'Id':'swov'", "'Driver':'overlay'", "web.1")
        .doesNotContain("dev.waggle", "IPRange");
    assertThat(ask("GET", "/sw", "")).contains("ambiguous (2 matches");
    node.engineAnswers = false;
    assertThat(ask("GET", "", "")).startsWith("502");
  }

  @Test
  void a_worker_shows_labels_options_peers_and_services_from_its_agents_table() {
    node.manager = false;
    NetworkId ov = new NetworkId("o".repeat(25));
    NodeId far = new NodeId("n".repeat(25));
    ServiceId web = new ServiceId("w".repeat(25));
    node.onEngine.add(backingNetwork("shop", OverlayLabels.NETWORK, ov.value()));
    NetworkRow.Description description =
        new NetworkRow.Description(
            Instant.EPOCH, Optional.empty(), Map.of("encrypted", ""), Map.of("team", "a"));
    MemberRow task =
        new MemberRow(
            "t1",
            Optional.of(web),
            far,
            MemberRow.TrafficState.SERVING,
            List.of(MemberRow.Address.of(ov, "10.0.4.3")),
            List.of("web.1.t1"),
            List.of(),
            List.of());
    NetworkTable table =
        new NetworkTable(
            List.of(
                new NodeRow(
                    far,
                    "far",
                    1,
                    "192.0.2.7",
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    true,
                    List.of(),
                    false,
                    List.of())),
            List.of(
                new NetworkRow(
                    ov,
                    "shop",
                    1,
                    1,
                    "10.0.4.0/22",
                    "10.0.4.1",
                    1,
                    false,
                    false,
                    true,
                    true,
                    Map.of(),
                    Optional.empty(),
                    Optional.of(description),
                    false,
                    Optional.empty())),
            List.of(
                new ServiceRow(
                    web,
                    "web",
                    Optional.empty(),
                    true,
                    List.of(new ServiceRow.Presence(ov, Optional.of("10.0.4.2"), List.of())),
                    List.of(),
                    List.of())),
            List.of(
                task, task.withId("t2").withTrafficState(MemberRow.TrafficState.NOT_YET_SERVING)));
    node.agent = (_, _) -> new DockerAnswer(200, EngineJson.log().toJson(table));

    assertThat(ask("GET", "/shop", ""))
        .contains("'Options':{'encrypted':''},'Labels':{'team':'a'}", "'IP':'192.0.2.7'")
        .doesNotContain("Services");
    assertThat(ask("GET", "/shop?verbose=true", ""))
        .contains(
            "'Services':{'web':{'LocalLBIndex':0,'Ports':[],'Tasks':[{'EndpointID':'t1',"
                + "'EndpointIP':'10.0.4.3','Info':{'Host IP':'192.0.2.7'},'Name':'web.1.t1'}],"
                + "'VIP':'10.0.4.2'}}");
    assertThat(listed(NetworkSearch.query(Map.of("label", List.of("team=a")))))
        .contains("shop")
        .doesNotContain("ov");
  }

  @Test
  void a_node_without_engine_has_the_swarms_alone() {
    node.engine = false;

    assertThat(listed("")).containsExactly("ov", "idle");
    assertThat(ask("DELETE", "/nosuch", "")).startsWith("404");
    assertThat(ask("POST", "/prune", "")).endsWith("['of-leader']}");
  }

  @Test
  void the_swarms_object_has_the_engines_containers() {
    assertThat(ask("GET", "/ov", ""))
        .contains("'from':'swarm'", "'Containers':{'c1':{'Name':'web.1'}}");
  }

  @Test
  void a_name_comes_before_the_beginning_of_an_id_and_the_host_before_the_swarm() {
    node.inSwarm.addAll(List.of(ofSwarm("mine"), ofSwarm("abc").withId("abz")));

    assertThat(ask("DELETE", "/mine", "")).startsWith("engine");
    assertThat(node.asked).allMatch(call -> call.startsWith("engine"));
    assertThat(ask("DELETE", "/abc", "")).startsWith("leader");
    assertThat(ask("DELETE", "/ab", "")).contains("ambiguous");
  }

  @Test
  void a_prune_spares_the_backing_networks_and_needs_no_leader() {
    assertThat(ask("POST", "/prune", "")).endsWith("['of-engine','of-leader']}");
    assertThat(node.asked.get(1)).endsWith("{\"label!\":[\"dev.waggle.network\"]}");

    node.leaderAnswers = false;
    assertThat(ask("POST", "/prune" + NetworkSearch.query(Map.of("label!", List.of("keep"))), ""))
        .isEqualTo("200 {'NetworksDeleted':['mine']}");
  }

  @Test
  void a_prune_with_a_bad_filter_takes_nothing() {
    assertThat(ask("POST", "/prune" + NetworkSearch.query(Map.of("until", List.of("noon"))), ""))
        .startsWith("400");
    assertThat(node.asked).isEmpty();
  }

  @Test
  void a_manager_that_has_not_caught_up_does_not_say_that_a_network_is_not_found() {
    node.starting = true;
    node.leaderAnswers = false;
    node.inSwarm.clear();

    assertThat(List.of(ask("DELETE", "/idle", ""), ask("GET", "/ov", "")))
        .allMatch(answer -> answer.startsWith("503 {'message':'cannot look up network"));
    assertThat(ask("DELETE", "/mine", "")).startsWith("engine");
  }
}
