package dev.waggle.agent.adapter.engine.docker;

import static dev.waggle.agent.adapter.engine.docker.Attached.task;
import static dev.waggle.agent.adapter.engine.docker.Attached.to;
import static dev.waggle.agent.core.localnet.LocalTables.APP;
import static dev.waggle.agent.core.localnet.LocalTables.INGRESS;
import static dev.waggle.agent.core.localnet.LocalTables.desired;
import static dev.waggle.protocol.network.NetworkMode.MESH;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.agent.adapter.engine.docker.api.EngineClients;
import dev.waggle.agent.adapter.engine.docker.files.MemoryFiles;
import dev.waggle.agent.adapter.engine.docker.network.BridgeSpec;
import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.localnet.LocalTables;
import dev.waggle.agent.core.network.Audit;
import dev.waggle.agent.core.network.Bridges;
import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.model.spec.network.PortProtocol;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.network.MemberRow.TrafficState;
import dev.waggle.protocol.network.MeshPort;
import dev.waggle.protocol.network.NetworkRow;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how a node handles containers and bridges that differ from what it requested. */
class EngineAuditTest {
  private static final String ENGINE_27 = "1.47";
  private static final String ENGINE_28 = "1.48";
  private static final String RANDOM_MAC = "aa:eb:39:5e:f3:b9";
  private static final AssignedTask TASK = task(5, to(INGRESS, 5), to(APP, 5));

  private final AnsweringEngine answering = new AnsweringEngine();
  private final DockerEngine engine;
  private final Bridges bridges;

  EngineAuditTest(@TempDir Path nowhere) {
    EngineClients clients = EngineClients.of(URI.create("unix:///nowhere"), nowhere);
    engine = new DockerEngine(clients.withTransport(answering), new MemoryFiles(List.of(), true));
    bridges = engine.enableNetworks(MESH).bridges();
    answering.speaks(ENGINE_28);
    answers("GET /containers/json", "[]");
    answers("POST /containers/create", "{'Id':'c1'}");
    hasBridges(true, INGRESS, APP);
  }

  private void answers(String request, String json) {
    answering.answers(request, 200, json.replace('\'', '"'));
  }

  private void hasBridges(boolean unprotected, NetworkRow... rows) {
    answers(
        "GET /networks", Stream.of(rows).map(row -> bridge(row, unprotected)).toList().toString());
  }

  private static String bridge(NetworkRow row, boolean unprotected) {
    ObjectNode listed =
        new ObjectMapper()
            .valueToTree(new BridgeSpec(desired(row), row, MESH, unprotected).settings());
    return listed.put("Id", row.name() + "-id").put("Name", row.name()).toString();
  }

  /** Fakes a running task with correct addresses on ingress and the given ones on {@code app}. */
  private void runsWith(String ip, String mac) {
    runsWith(ip, mac, "");
  }

  private void runsWith(String ip, String mac, String dns) {
    String container =
        """
        {'Id':'c1','Names':['/t'],'State':{'Status':'running'},'HostConfig':{'Dns':[%s]},
         'Labels':{'com.docker.swarm.node.id':'%s','com.docker.swarm.task.id':'%s','com.docker.swarm.task.name':'t'},
         'NetworkSettings':{'Networks':{
           'ingress':{'IPAddress':'10.9.0.5','MacAddress':'02:42:0a:09:00:05'},
           'app':{'IPAMConfig':{'IPv4Address':'10.9.1.5'},'IPAddress':'%s','MacAddress':'%s'}}}}
        """
            .formatted(dns, TestTasks.NODE, TASK.id(), ip, mac);
    answers("GET /containers/json", "[" + container + "]");
    answers("GET /containers/c1/json", container);
  }

  private Audit audit(DesiredNetworks desired) {
    return bridges.audit(desired, keep(desired));
  }

  private Bridges.Reconciled keep(DesiredNetworks desired) {
    Bridges.Reconciled kept = bridges.reconcile(desired);
    assertThat(kept.unready()).as("networks that no task can join").isEmpty();
    return kept;
  }

  private static DesiredNetworks withTask(TrafficState trafficState) {
    return LocalTables.web(List.of(), LocalTables.member(5, trafficState));
  }

  @Test
  void one_pass_lists_networks_and_containers_once_and_the_next_lists_them_again() {
    DesiredNetworks desired = withTask(TrafficState.SERVING);
    runsWith("10.9.1.5", RANDOM_MAC);
    keep(desired);
    for (int pass = 0; pass < 2; pass++) {
      answering.asked.clear();
      bridges.withCachedLists(() -> {
        Bridges.Reconciled kept = keep(desired);
        bridges.dnsClients(kept);
        bridges.standaloneContainers(desired);
        assertThat(bridges.audit(desired, kept).strangeMacs()).containsValue(RANDOM_MAC);
      });
      assertThat(answering.asked).containsOnlyOnce("GET /networks", "GET /containers/json");
    }
  }

  @Test
  void a_wrong_mac_address_is_noted_and_the_task_runs_on() {
    DesiredNetworks desired = withTask(TrafficState.SERVING);
    runsWith("10.9.1.5", "02:42:0a:09:01:05");
    assertThat(audit(desired).strangeMacs()).isEmpty();

    runsWith("10.9.1.5", RANDOM_MAC);
    Audit audit = audit(desired);
    assertThat(audit.strangeMacs()).isEqualTo(Map.of("10.9.1.5", RANDOM_MAC));
    assertThat(audit.troubles()).isEmpty();
    assertThat(answering.asked).allMatch(request -> request.startsWith("GET "));
  }

  @ParameterizedTest
  @CsvSource({"10.9.1.77", "''"})
  void a_task_without_its_address_is_told_unless_it_is_stopping(String ip) {
    runsWith(ip, RANDOM_MAC);
    assertThat(audit(withTask(TrafficState.SERVING)).troubles())
        .singleElement()
        .asString()
        .contains("network app", TASK.id().value(), "10.9.1.5", "remove the container");
    assertThat(audit(withTask(TrafficState.DRAINED)).troubles()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"02:42:0a:09:01:05,0", RANDOM_MAC + ",1"})
  void a_container_with_a_wrong_address_asks_for_an_audit_at_once(String mac, int hints) {
    AtomicInteger told = new AtomicInteger();
    bridges.watch(told::incrementAndGet);
    runsWith("10.9.1.5", mac);
    engine.inspect(TaskRef.of(TASK));
    assertThat(told).hasValue(hints);
  }

  @Test
  void a_container_with_only_the_gateway_as_nameserver_asks_for_an_audit_at_once() {
    AtomicInteger told = new AtomicInteger();
    bridges.watch(told::incrementAndGet);
    runsWith("10.9.1.5", "02:42:0a:09:01:05", "'10.9.1.1','192.0.2.53'");
    engine.inspect(TaskRef.of(TASK));
    assertThat(told).hasValue(0);

    runsWith("10.9.1.5", "02:42:0a:09:01:05", "'10.9.1.1'");
    engine.inspect(TaskRef.of(TASK));
    assertThat(told).hasValue(1);
  }

  @Test
  void host_ports_of_containers_on_overlays_and_the_engines_own_bridges_are_noted() {
    answers(
        "GET /networks",
        """
        [%s,{'Id':'0123456789abcdef','Driver':'bridge'},{'Id':'h','Driver':'host'},
         {'Id':'n','Driver':'bridge','Options':{'com.docker.network.bridge.name':'shop0'}},
         {'Id':'o','Driver':'bridge','Options':{'com.docker.network.bridge.name':'a;b{'}}]\
        """
            .formatted(bridge(APP, true)));
    answers(
        "GET /containers/json",
        """
        [{'Id':'g','NetworkSettings':{'Networks':{'app':{'IPAddress':'10.9.1.9'}}},
          'Ports':[{'PrivatePort':80,'PublicPort':8080,'Type':'tcp'},{'PrivatePort':22,'Type':'tcp'}]}]\
        """);

    Audit audit = audit(desired(APP));

    assertThat(audit.proxied()).containsExactly(new Audit.Proxied("10.9.1.9", "tcp", 80));
    assertThat(audit.bridges()).containsExactly("br-0123456789ab", "shop0");
  }

  @Test
  void a_bridge_with_an_address_is_recreated_but_for_ingress_while_it_carries_a_port() {
    answers(
        "GET /networks",
        List.of(bridge(INGRESS, true), bridge(APP, true)).toString().replace("inhibit", "other"));
    answers("DELETE /networks/app-id", "");

    bridges.reconcile(LocalTables.web(List.of(new MeshPort(PortProtocol.TCP, 8080, 80))));

    assertThat(answering.asked)
        .contains("DELETE /networks/app-id")
        .doesNotContain("DELETE /networks/ingress-id");
    assertThat(answering.bodies).last().asString().contains("inhibit_ipv4");
  }

  @Test
  void the_end_of_the_event_stream_is_told() {
    AtomicInteger breaks = new AtomicInteger();
    answers("GET /events", "");
    bridges.watch(() -> {});
    bridges.whenWatchBreaks(breaks::incrementAndGet);
    bridges.reconcile(desired(INGRESS, APP));
    await().atMost(Duration.ofSeconds(60)).until(() -> breaks.get() == 1);
  }

  @Test
  void bridges_from_before_engine_28_are_told_while_they_are_in_use_and_take_tasks() {
    hasBridges(false, INGRESS, APP);
    Stream.of("ingress", "app")
        .forEach(name -> answering.answers("DELETE /networks/" + name + "-id", 403, "{}"));
    assertThat(keep(desired(INGRESS, APP)).troubles())
        .singleElement()
        .asString()
        .contains("before engine 28 (ingress, app)", "drain this node");
    assertThat(engine.create(TASK).id()).isEqualTo("c1");
  }

  @Test
  void an_idle_bridge_from_before_engine_28_is_recreated() {
    hasBridges(false, INGRESS);
    answers("DELETE /networks/ingress-id", "");
    bridges.reconcile(desired(INGRESS));
    assertThat(answering.asked)
        .containsSubsequence("DELETE /networks/ingress-id", "POST /networks/create");
    assertThat(answering.bodies).last().asString().contains("nat-unprotected");
  }

  @Test
  void no_task_is_the_first_on_a_bridge_from_before_engine_28() {
    hasBridges(false, INGRESS, APP);
    answers("DELETE /networks/ingress-id", "");
    assertThatThrownBy(() -> engine.create(TASK)).isInstanceOf(EngineFailure.Unclear.class);
    assertThat(answering.asked)
        .contains("DELETE /networks/ingress-id")
        .doesNotContain("POST /containers/create");
  }

  @Test
  void a_bridge_from_before_engine_28_stays_for_a_stopped_standalone_container() {
    NetworkRow open = APP.withAttachable(true);
    hasBridges(false, open);
    answers("GET /containers/json", "[{'Id':'g','NetworkSettings':{'Networks':{'app':{}}}}]");
    assertThat(keep(desired(open)).troubles()).hasSize(1);
    engine.create(task(5, to(open, 5)));
    assertThat(answering.asked).noneMatch(request -> request.startsWith("DELETE "));
  }

  @Test
  void an_engine_before_28_keeps_its_bridges() {
    answering.speaks(ENGINE_27);
    hasBridges(false, INGRESS, APP);
    assertThat(keep(desired(INGRESS, APP)).troubles()).isEmpty();
    engine.create(TASK);
    assertThat(answering.asked).noneMatch(request -> request.startsWith("DELETE "));
  }
}
