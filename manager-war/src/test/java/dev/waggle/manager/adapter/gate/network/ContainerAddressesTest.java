package dev.waggle.manager.adapter.gate.network;

import static dev.waggle.manager.adapter.gate.network.FakeUpstreams.backingNetwork;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.TestHandlers;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.net.OverlayLabels;
import dev.waggle.node.AgentSocket;
import dev.waggle.node.AgentSocket.Attached;
import dev.waggle.protocol.network.Attach;
import dev.waggle.protocol.network.NetworkRowBuilder;
import dev.waggle.protocol.network.NetworkTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Uses a worker whose agent sets up the unused network "ov" at the first attachment. */
class ContainerAddressesTest {
  private static final NetworkId OV = new NetworkId("v".repeat(25));
  private static final NetworkTable TABLE =
      NetworkTable.EMPTY.withNetworks(
          List.of(
              NetworkRowBuilder.builder()
                  .id(OV)
                  .name("ov")
                  .subnet("10.0.4.0/24")
                  .gateway("10.0.4.1")
                  .attachable(true)
                  .slices(Map.of())
                  .build()));
  private static final String LEASED = "'IPAMConfig':{'IPv4Address':'10.0.4.7'}";
  private static final String CHOSEN = "'DriverOpts':{'dev.waggle.chosen-address':'10.0.4.%d'}";

  private final FakeUpstreams node = new FakeUpstreams();
  private final List<String> tickets = new ArrayList<>();
  private final List<String> starts = new ArrayList<>();

  @BeforeEach
  void agent() {
    node.manager = false;
    node.writes = _ -> Optional.of(new DockerAnswer(200, "{}"));
    node.agent =
        (path, body) -> {
          if (body instanceof Attach attach) {
            return attach(attach);
          }
          if (path.equals(AgentSocket.DONE)) {
            tickets.add("done after " + node.sent.size());
          }
          if (body instanceof AgentSocket.Starting) {
            starts.add(path + " after " + node.sent.size());
          }
          return new DockerAnswer(200, EngineJson.log().toJson(TABLE));
        };
  }

  private DockerAnswer attach(Attach attach) {
    tickets.add(attach.step() + " " + attach.ip().orElse("any"));
    if (attach.ip().equals(Optional.of("10.0.4.2"))) {
      return DockerAnswer.error(409, "Address already in use");
    }
    if (attach.ip().equals(Optional.of("10.0.3.2"))) {
      return DockerAnswer.error(400, "no configured subnet or ip-range contain the IP address");
    }
    setUp();
    return new DockerAnswer(
        200,
        EngineJson.log().toJson(new Attached("t", attach.ip().or(() -> Optional.of("10.0.4.7")))));
  }

  private void setUp() {
    node.onEngine.clear();
    node.onEngine.add(backingNetwork("ov", OverlayLabels.NETWORK, OV.value()));
  }

  private String post(String target, String body) {
    return TestHandlers.route(node, "POST", target, body);
  }

  private void container(boolean runs, String endpoint) {
    setUp();
    node.inspected.put(
        "/containers/c/json",
        "{'Id':'c1','Name':'/c','State':{'Running':%s},'NetworkSettings':{'Networks':{'ov-x':{%s}}}}"
            .formatted(runs, endpoint));
  }

  @Test
  void an_idle_network_is_found_by_its_name_and_not_listed() {
    assertThat(TestHandlers.route(node, "GET", "/networks/ov", "")).contains("10.0.4.0/24");
    assertThat(TestHandlers.route(node, "GET", "/networks", "")).isEqualTo("200 []");
    assertThat(
            TestHandlers.route(
                node, "GET", "/networks?filters=%7B%22name%22:%5B%22ov%22%5D%7D", ""))
        .contains(OV.value());
  }

  @Test
  void a_new_container_gets_one_address_which_is_held_until_the_engine_has_answered() {
    post("/containers/create", "{'HostConfig':{'NetworkMode':'ov'}}");
    post(
        "/containers/create",
        "{'HostConfig':{'NetworkMode':'vvv'},'NetworkingConfig':{'EndpointsConfig':{'ov':null}}}");
    assertThat(node.sent)
        .hasSize(2)
        .allMatch(sent ->
            sent.contains("{'ov-x':{")
                && sent.contains(LEASED)
                && sent.contains(CHOSEN.formatted(7)));
    assertThat(tickets).containsExactly("CREATE any", "done after 1", "CREATE any", "done after 2");
  }

  @Test
  void a_failed_create_ends_its_ticket_unless_the_engine_may_still_be_at_work() {
    for (int status : List.of(404, 502)) {
      node.writes = _ -> Optional.of(DockerAnswer.error(status, "no"));
      assertThat(post("/containers/create", "{'HostConfig':{'NetworkMode':'ov'}}"))
          .startsWith(status + " ");
    }
    assertThat(tickets).containsExactly("CREATE any", "done after 1", "CREATE any");
  }

  @Test
  void a_second_connect_replaces_the_settings_of_a_stopped_container() {
    container(false, LEASED + ",'Aliases':['old'],'EndpointID':'e'");
    String connect = "{'Container':'c','EndpointConfig':{'Aliases':['a']%s}}";
    assertThat(post("/networks/ov/connect", connect.formatted(""))).startsWith("200");
    assertThat(node.sent.get(0)).startsWith("/networks/ov-x/disconnect");
    assertThat(node.sent.get(1)).startsWith("/networks/ov-x/connect").contains("['a']", LEASED);

    String other = ",'IPAMConfig':{'IPv4Address':'10.0.4.%d'}";
    assertThat(post("/networks/ov/connect", connect.formatted(other.formatted(2))))
        .startsWith("409");
    assertThat(node.sent).hasSize(2);

    node.writes = sent -> Optional.of(new DockerAnswer(sent.contains("4.9") ? 400 : 200, "{}"));
    assertThat(post("/networks/ov/connect", connect.formatted(other.formatted(9))))
        .startsWith("400");
    assertThat(node.sent.get(4)).contains("['old']", LEASED).doesNotContain("EndpointID");
  }

  @Test
  void a_second_connect_of_a_running_container_is_a_conflict() {
    container(true, LEASED);
    assertThat(post("/networks/ov/connect", "{'Container':'c'}"))
        .isEqualTo("409 {'message':'c is already attached to network ov'}");
    assertThat(post("/containers/c/start", "")).startsWith("engine");
    assertThat(tickets).isEmpty();
  }

  @Test
  void a_start_replaces_a_taken_address_only_if_the_gate_chose_it() {
    String taken = "'IPAMConfig':{'IPv4Address':'10.0.4.2'},";
    container(false, taken + CHOSEN.formatted(9));
    assertThat(post("/containers/c/start", "")).startsWith("409");

    container(false, taken + CHOSEN.formatted(2));
    assertThat(post("/containers/c/start", "")).startsWith("200");
    assertThat(node.sent.get(1)).contains(LEASED, CHOSEN.formatted(7)).doesNotContain("10.0.4.2");
  }

  @Test
  void a_start_on_a_network_that_was_recreated_with_another_subnet_gets_an_address_there() {
    String former = "'IPAMConfig':{'IPv4Address':'10.0.3.2'}";
    container(false, former);
    assertThat(post("/containers/c/start", "")).startsWith("400");

    container(false, former + ",'DriverOpts':{'dev.waggle.chosen-address':'10.0.3.2'}");
    assertThat(post("/containers/c/start", "")).startsWith("200");
    assertThat(node.sent.get(1)).contains(LEASED);
  }

  @Test
  void an_address_that_the_user_chose_is_not_marked() {
    post("/networks/ov/connect", "{'Container':'c','EndpointConfig':{" + LEASED + "}}");
    assertThat(node.sent).singleElement().asString().contains(LEASED).doesNotContain("DriverOpts");
  }

  @Test
  void a_start_checks_the_address_and_gives_one_to_a_container_that_has_none() {
    container(false, LEASED);
    post("/containers/c/start", "");
    assertThat(node.sent).containsExactly("/containers/c/start ");
    assertThat(tickets).containsExactly("START 10.0.4.7", "done after 1");

    container(false, "'IPAMConfig':{'IPv4Address':'10.0.4.2'}");
    assertThat(post("/containers/c/start", "")).startsWith("409");

    container(false, "'Aliases':['a']");
    post("/containers/c/restart", "");
    assertThat(node.sent).hasSize(4).element(2).asString().contains("['a']", LEASED);
    assertThat(node.asked).noneMatch(asked -> asked.startsWith("leader"));
  }

  @Test
  void the_agent_hears_of_the_start_of_a_container_that_was_connected_after_its_creation() {
    container(false, LEASED);
    post("/containers/c/start", "");
    assertThat(starts).containsExactly("/starting after 0", "/started after 1");
  }

  @Test
  void so_it_does_of_a_restart_which_goes_to_the_engine_as_it_is() {
    container(true, LEASED);
    assertThat(post("/containers/c/restart?t=90", "")).startsWith("engine");
    assertThat(starts).containsExactly("/starting after 0");
  }
}
