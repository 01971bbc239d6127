package dev.waggle.manager.adapter.gate.network;

import static dev.waggle.manager.adapter.gate.network.FakeUpstreams.backingNetwork;
import static dev.waggle.manager.adapter.gate.network.FakeUpstreams.own;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.Answer;
import dev.waggle.manager.adapter.gate.TestNode;
import dev.waggle.manager.adapter.gate.Wire;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.NetworkedSwarm;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Snapshot;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.NetworkAttachment;
import dev.waggle.model.object.Task;
import java.io.IOException;
import java.net.URLEncoder;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests how backing networks appear to clients, with a real gate and a fake engine. */
@Timeout(120)
class ShownNetworksTest {
  private static final String CHUNKED = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";
  private static final String ON_BACKING_NETWORK =
      "{'Id':'c','Size':9007199254740993,'HostConfig':{'NetworkMode':'ov-x','Dns':['10.0.4.1','1.1.1.1']},"
          + "'NetworkSettings':{'Networks':{'mine':{'NetworkID':'abc'},"
          + "'ov-x':{'Links':null,'NetworkID':'db0123456789ov'}}}}";
  private static final String SHOWN =
      "{'Id':'c','Size':9007199254740993,'HostConfig':{'NetworkMode':'ov','Dns':['1.1.1.1']},"
          + "'NetworkSettings':{'Networks':{'mine':{'NetworkID':'abc'},"
          + "'ov':{'Links':null,'NetworkID':'swov'}}}}";
  private static final String ON_OWN =
      "{ 'NetworkSettings':{'Networks':{'mine':{'NetworkID':'abc'}}}}";

  private final BlockingQueue<Wire> streams = new LinkedBlockingQueue<>();
  private volatile List<Object> networks = List.of(own("mine", "abc"), backingNetwork("ov"));
  private volatile Optional<String> answer = Optional.empty();
  private TestNode node;
  private Wire client;

  @BeforeEach
  void open() throws IOException {
    node = new TestNode().openLocal();
    node.swarm = Optional.of("ours");
    node.engine.script(this::serve);
    client = node.connect();
  }

  @AfterEach
  void close() throws IOException {
    client.close();
    node.close();
  }

  /** Fakes the engine. If no response is set, the test streams the body itself. */
  private boolean serve(String head, Wire wire) throws IOException {
    Optional<String> body =
        head.contains("/networks") ? Optional.of(EngineJson.api().toJson(networks)) : answer;
    if (body.isEmpty()) {
      return streams.add(wire.send(CHUNKED));
    }
    String framing =
        head.contains("HTTP/1.0") ? "" : "Content-Length: " + body.get().length() + "\r\n";
    wire.send("HTTP/1.1 200 OK\r\nConnection: close\r\n" + framing + "\r\n" + json(body.get()));
    return false;
  }

  @Test
  void an_inspection_and_the_disk_usage_show_the_swarms_name_and_id() throws IOException {
    assertThat(shown("/v1.41/containers/c/json", ON_BACKING_NETWORK + "\n"))
        .isEqualTo(SHOWN + "\n");
    for (String version : List.of("/v1.41", "/v1.52")) {
      assertThat(shown(version + "/system/df", "{'Containers':[" + ON_BACKING_NETWORK + "]}"))
          .contains(SHOWN);
    }
    assertThat(node.engine.seen)
        .as("ids are remembered")
        .filteredOn(it -> it.contains("/networks"))
        .hasSize(1);
  }

  @Test
  void a_client_of_http_1_0_gets_the_same_without_chunks() throws IOException {
    answer = Optional.of(ON_BACKING_NETWORK);
    client.send("GET /containers/c/json HTTP/1.0\r\n\r\n");

    assertThat(new String(client.in.readAllBytes(), UTF_8)).endsWith("\r\n\r\n" + json(SHOWN));
  }

  @Test
  void a_list_streams_and_other_containers_keep_their_bytes() throws Exception {
    client.request("GET", "/containers/json");
    Wire engine =
        streams.take().send(chunk("[" + ON_BACKING_NETWORK + "," + ON_OWN.substring(0, 9)));
    Answer.readHead(client.in);
    assertThat(next()).isEqualTo("[" + SHOWN + ",");
    engine.send(chunk(ON_OWN.substring(9) + "]\n") + chunk(""));

    assertThat(next()).isEqualTo(ON_OWN + "]\n");
    assertThat(next()).isEmpty();
    Answer.readLine(client.in);
    assertThat(client.get("/_ping").status()).isEqualTo(200);
  }

  @Test
  void a_stopped_container_is_shown_on_the_network_of_its_backing_networks_name()
      throws IOException {
    String mark = "a".repeat(25);
    String stopped = "{'NetworkSettings':{'Networks':{'%s':{'NetworkID':'%s'}}}}";

    assertThat(shown("/containers/c/json", stopped.formatted("ov-x", "recreated")))
        .isEqualTo(stopped.formatted("ov", "swov"));
    assertThat(shown("/containers/c/json", stopped.formatted("ov-x", "")))
        .isEqualTo(stopped.formatted("ov", ""));
    assertThat(shown("/containers/c/json", stopped.formatted("lan-waggle-" + mark, "gone")))
        .isEqualTo(stopped.formatted("lan", mark));
  }

  @Test
  void a_container_that_has_left_its_last_overlay_shows_no_added_nameserver() throws IOException {
    String container = "{'HostConfig':{'Dns':%s},'Config':{'Labels':{%s}},%s}";
    String noted = "'dev.waggle.dns':'{\\'Dns\\':[],\\'Filled\\':[\\'10.0.4.1\\']}'";
    String own = "'NetworkSettings':{'Networks':{'mine':{'NetworkID':'abc'}}}";

    assertThat(shown("/containers/c/json", container.formatted("['10.0.4.1']", noted, own)))
        .isEqualTo(container.formatted("[]", "", own));
    assertThat(shown("/containers/c/json", container.formatted("['1.1.1.1']", noted, own)))
        .as("the label is that of an image that was committed from such a container")
        .isEqualTo(container.formatted("['1.1.1.1']", "", own));
  }

  @Test
  void a_task_is_shown_by_the_state_without_a_request_to_this_engine() throws IOException {
    Network ingress = new NetworkedSwarm().with("n1").network("ingress");
    Task task =
        Clusters.task("web", 1)
            .build()
            .withNetworksAttachments(
                Optional.of(
                    List.of(
                        new NetworkAttachment(
                            ingress, List.of(), Optional.empty(), Optional.empty()))));
    ClusterState state = ClusterState.of(new Snapshot(1, 1, 0, List.of(), List.of(task)));
    node.gate.setStateSource(() -> Optional.of(state));
    String container =
        "[{'Labels':{'com.docker.swarm.task.id':'%s'},'HostConfig':{'NetworkMode':'%s'},"
            + "'NetworkSettings':{'Networks':{'%s':{'NetworkID':'%s'}}}}]";

    assertThat(
            shown(
                "/containers/json",
                container.formatted(task.key(), "zz-ingress", "zz-ingress", "far")))
        .isEqualTo(container.formatted(task.key(), "default", "ingress", ingress.key()));
    assertThat(node.engine.seen).noneMatch(request -> request.contains("/networks"));
  }

  @Test
  void events_show_the_swarms_network_and_are_filtered_by_it_also_when_it_is_gone()
      throws Exception {
    client.request(
        "GET", "/events?filters=" + URLEncoder.encode(json("{'network':['swnew']}"), UTF_8));
    Wire engine = streams.take();
    Answer.readHead(client.in);
    networks = List.of(own("mine", "abc"), backingNetwork("ov"), backingNetwork("new"));
    String event =
        "{'Type':'network','Action':'%s','Actor':{'ID':'%s','Attributes':{'name':'%s','type':'%s'}}}\n";
    engine.send(
        chunk(
            event.formatted("create", "db0123456789new", "new-x", "bridge")
                + event.formatted("connect", "db0123456789ov", "ov-x", "bridge")
                + "{'Type':'image'}\n"));
    assertThat(next()).isEqualTo(event.formatted("create", "swnew", "new", "overlay"));
    networks = List.of(own("mine", "abc"));
    engine.send(
        chunk(
                event.formatted("destroy", "unseen", "other", "bridge")
                    + event.formatted("destroy", "db0123456789new", "new-x", "bridge"))
            + chunk(""));

    assertThat(next()).isEqualTo(event.formatted("destroy", "swnew", "new", "overlay"));
    assertThat(next()).isEmpty();
    assertThat(node.engine.seen).noneMatch(request -> request.contains("swnew"));
  }

  private String shown(String target, String ofEngine) throws IOException {
    answer = Optional.of(ofEngine);
    return client.get(target).text().replace('"', '\'');
  }

  private String next() throws IOException {
    return new String(Answer.readChunk(client.in), UTF_8).replace('"', '\'');
  }

  private static String chunk(String text) {
    return Integer.toHexString(text.length()) + "\r\n" + json(text) + "\r\n";
  }

  private static String json(String text) {
    return text.replace('\'', '"');
  }
}
