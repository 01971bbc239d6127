package dev.waggle.agent.adapter.engine.docker;

import static dev.waggle.agent.adapter.engine.docker.Attached.task;
import static dev.waggle.agent.adapter.engine.docker.Attached.to;
import static dev.waggle.agent.core.localnet.LocalTables.APP;
import static dev.waggle.agent.core.localnet.LocalTables.INGRESS;
import static dev.waggle.agent.core.localnet.LocalTables.desired;
import static dev.waggle.protocol.network.NetworkMode.LOCAL;
import static dev.waggle.protocol.network.NetworkMode.MESH;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.docker.api.EngineClients;
import dev.waggle.agent.adapter.engine.docker.files.MemoryFiles;
import dev.waggle.agent.core.lease.AddressUse;
import dev.waggle.agent.core.localnet.LocalTables;
import dev.waggle.agent.core.network.Bridges;
import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.model.net.OverlayLabels;
import dev.waggle.model.object.NetworkAttachment;
import dev.waggle.model.policy.Labels;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkMode;
import dev.waggle.protocol.network.NetworkRow;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the network requests for each engine version, and the handling of the responses. */
class NetworkRequestsTest {
  private static final NetworkRow VAULT = LocalTables.network(2, "vault").withInternal(true);
  private static final String NAMESERVER = ",'DNSConfig':{'Nameservers':['192.0.2.53']}";

  private final AnsweringEngine answering = new AnsweringEngine();
  private DockerEngine engine;
  private boolean hasCreated;

  private final Path data;

  NetworkRequestsTest(@TempDir Path nowhere) {
    data = nowhere;
    engine = newEngine();
    answers("GET /networks", Stream.of(INGRESS, APP, VAULT).map(this::listed).toList().toString());
    answers("POST /containers/create", "{'Id':'c1'}");
    answers(
        "GET /containers/c1/json",
        "{'Id':'c1','State':{'Status':'created'},'NetworkSettings':{'Networks':{'ingress':{}}}}");
    answers("POST /networks/app/connect", "");
    answers("POST /containers/c1/start", "");
  }

  private DockerEngine newEngine() {
    EngineClients clients = EngineClients.of(URI.create("unix:///nowhere"), data);
    return new DockerEngine(clients.withTransport(answering), new MemoryFiles(List.of(), true));
  }

  private String listed(NetworkRow row) {
    return "{'Id':'e%s','Name':'%s','Labels':{'%s':'%s'},'IPAM':{'Config':[{'Subnet':'%s','Gateway':'%s'}]}}"
        .formatted(
            row.vni(), row.name(), OverlayLabels.NETWORK, row.id(), row.subnet(), row.gateway());
  }

  private void answers(String request, String json) {
    answering.answers(request, 200, json.replace('\'', '"'));
  }

  private String lastBody() {
    return answering.bodies.getLast().replace('"', '\'');
  }

  private String created(NetworkMode mode, AssignedTask task) {

    if (hasCreated) {
      engine = newEngine(); // one that knows the task would send no second request
    }
    hasCreated = true;
    engine.enableNetworks(mode).create(task);
    return lastBody();
  }

  @ParameterizedTest
  @CsvSource({
    "1.41,MESH,false",
    "1.47,MESH,false",
    "1.48,MESH,true",
    "1.52,MESH,true",
    "1.52,LOCAL,false"
  })
  void only_the_mesh_opens_its_networks_and_only_from_engine_28_on(
      String api, NetworkMode mode, boolean opened) {
    answering.speaks(api);
    answers("GET /networks", "[]");
    engine.enableNetworks(mode).bridges().reconcile(desired(INGRESS));
    assertThat(lastBody()).contains("bridge.name':'wb-000wwwwwwwww'", "'IPRange':'10.9.0.1/32'");
    assertThat(lastBody().contains("gateway_mode_ipv4':'nat-unprotected'")).isEqualTo(opened);
    assertThat(lastBody().contains("enable_icc':'false'")).isEqualTo(mode == LOCAL);
  }

  @Test
  void an_idle_network_is_not_created_and_a_recalled_slice_is_not_begun() {
    answers("GET /networks", "[]");
    DesiredNetworks own = desired(APP);
    NetworkRow sliced = APP.withSlices(Map.of(own.self().value(), "10.9.1.192/29"));
    Bridges bridges = engine.enableNetworks(MESH).bridges();
    DesiredNetworks idle =
        new DesiredNetworks(own.swarm(), own.self(), desired(sliced).table(), List.of(APP.id()));
    assertThat(bridges.reconcile(idle).unready()).isEmpty();
    assertThat(answering.bodies).noneMatch(body -> body.contains("IPRange"));

    bridges.reconcile(desired(sliced));
    assertThat(lastBody()).contains("'IPRange':'10.9.1.192/29'");
    NetworkRow.Leasing recall = new NetworkRow.Leasing(List.of(own.self()), List.of(), List.of());
    bridges.reconcile(desired(sliced.withLeasing(Optional.of(recall))));
    assertThat(lastBody()).contains("'IPRange':'10.9.1.1/32'");
  }

  @Test
  void a_container_that_compose_has_only_created_does_not_run_at_its_address() {
    answers(
        "GET /containers/json",
        "[{'Id':'c2','Names':['/db'],'State':'created','NetworkSettings':{'Networks':{'app':"
            + "{'IPAddress':'10.9.1.9','IPAMConfig':{'IPv4Address':'10.9.1.9'}}}}}]");
    assertThat(engine.enableNetworks(MESH).standaloneAddresses().on(List.of(APP)).values())
        .flatMap(AddressUse::containers)
        .containsExactly(
            new AddressUse.StandaloneEndpoint(
                Optional.of("10.9.1.9"), Optional.empty(), AddressUse.State.CREATED, false));
  }

  @Test
  void from_api_1_44_on_the_create_request_has_all_networks_with_their_mac_addresses() {
    answering.speaks("1.44");
    assertThat(created(MESH, task(5, to(INGRESS, 5), to(APP, 6))))
        .contains(
            "'NetworkMode':'ingress'",
            "'MacAddress':'02:42:0a:09:00:05'",
            "'app':{'IPAMConfig':{'IPv4Address':'10.9.1.6'},'MacAddress':'02:42:0a:09:01:06'}");
  }

  @Test
  void an_older_engine_gets_the_first_network_at_the_create_and_the_others_before_the_start() {
    answering.speaks("1.43");
    AssignedTask task = task(5, to(INGRESS, 5), to(APP, 6));
    assertThat(created(MESH, task))
        .contains(
            "'NetworkMode':'ingress'",
            "{'ingress':{'GwPriority':-1,'IPAMConfig':{'IPv4Address':'10.9.0.5'},'MacAddress':'02:42:0a:09:00:05'}}");
    engine.start(task);
    assertThat(lastBody())
        .contains("{'IPAMConfig':{'IPv4Address':'10.9.1.6'},'MacAddress':'02:42:0a:09:01:06'}");
  }

  @Test
  void in_the_mesh_names_are_asked_at_a_gateway_that_leads_out_if_there_is_one() {
    assertThat(created(MESH, task(5, NAMESERVER, to(INGRESS, 5), to(VAULT, 5), to(APP, 5))))
        .contains("'Dns':['10.9.1.1','192.0.2.53']");
    assertThat(created(MESH, task(5, to(INGRESS, 5), to(VAULT, 5)))).contains("'Dns':['10.9.2.1',");
    assertThat(created(MESH, task(5, NAMESERVER, to(INGRESS, 5)))).contains("'Dns':['192.0.2.53']");
    assertThat(created(LOCAL, task(5, NAMESERVER, to(APP, 5)))).contains("'Dns':['192.0.2.53']");
  }

  @Test
  void a_task_with_a_port_finds_its_host_name_on_its_own_networks_only() throws IOException {
    String names = ",'Hostname':'db.shop','Hosts':['192.0.2.7 far other','host-gateway host']";
    AssignedTask task = task(5, names, to(INGRESS, 5), to(APP, 6));
    Path hosts = data.resolve("etc").resolve(task.task().id().value()).resolve("hosts");
    answers(
        "GET /networks",
        List.of(
                listed(INGRESS),
                listed(APP),
                "{'Name':'bridge','IPAM':{'Config':[{'Subnet':'172.17.0.0/16'}]}}")
            .toString());

    assertThat(created(MESH, task)).contains("'Source':'" + hosts + "'", "'ReadOnly':false");
    engine.start(task);

    assertThat(Files.readString(hosts))
        .startsWith("127.0.0.1\tlocalhost\n")
        .endsWith("192.0.2.7\tfar\n172.17.0.1\thost\n10.9.1.6\tdb.shop db\n");
  }

  @Test
  void the_hosts_file_is_mounted_only_where_the_engines_would_be_wrong() {
    String own = ",'Mounts':[{'Type':'bind','Source':'/srv/own','Target':'/etc//hosts'}]";

    assertThat(created(MESH, task(5, ",'ReadOnly':true", to(INGRESS, 5), to(APP, 5))))
        .contains("'Target':'/etc/hosts'", "'ReadOnly':true");
    assertThat(created(MESH, task(5, own, to(INGRESS, 5), to(APP, 5))))
        .doesNotContain("/etc/hosts");
    assertThat(created(MESH, task(5, to(INGRESS, 5)))).doesNotContain("/etc/hosts");
    assertThat(created(MESH, task(5, to(APP, 5)))).doesNotContain("/etc/hosts");
    assertThat(created(LOCAL, task(5, to(INGRESS, 5), to(APP, 5)))).doesNotContain("/etc/hosts");
  }

  @ParameterizedTest
  @CsvSource({"selinux,false", "userns,false", "apparmor,true"})
  void files_in_etc_are_not_mounted_where_that_could_fail_the_start(String option, boolean mounts) {
    answers("GET /info", "{'NCPU':1,'SecurityOptions':['name=" + option + "']}");
    engine.describe();

    String body =
        created(MESH, task(5, ",'DNSConfig':{'Options':['ndots:2']}", to(INGRESS, 5), to(APP, 5)));

    assertThat(body.contains("/etc/hosts")).as(body).isEqualTo(mounts);
    assertThat(body.contains("/etc/resolv.conf")).as(body).isEqualTo(mounts);
    assertThat(body).contains("'Dns':['" + APP.gateway());
  }

  @Test
  void in_the_mesh_a_task_may_answer_by_another_network_than_ingress() {
    String strict = ",'Sysctls':{'net.ipv4.conf.all.rp_filter':'1'}";
    assertThat(created(MESH, task(5, to(INGRESS, 5), to(APP, 5)))).contains("rp_filter':'2'");
    assertThat(created(MESH, task(5, strict, to(INGRESS, 5), to(APP, 5))))
        .contains("rp_filter':'1'");
    assertThat(created(MESH, task(5, to(VAULT, 5), to(APP, 5)))).doesNotContain("rp_filter");
  }

  @Test
  void a_task_on_an_overlay_probes_idle_connections_soon_unless_its_spec_has_a_timer() {
    String other = ",'Sysctls':{'net.core.somaxconn':'512'}";
    String own = ",'Sysctls':{'net.ipv4.tcp_keepalive_time':'600'}";
    assertThat(created(MESH, task(5, other, to(APP, 5))))
        .contains("keepalive_time':'10'", "keepalive_intvl':'10'", "somaxconn':'512'");
    assertThat(created(MESH, task(5, own, to(APP, 5))))
        .contains("keepalive_time':'600'")
        .doesNotContain("keepalive_intvl");
    assertThat(created(MESH, task(5, to(INGRESS, 5)))).doesNotContain("keepalive");
    assertThat(created(LOCAL, task(5, to(APP, 5)))).doesNotContain("keepalive");
  }

  @Test
  void in_the_small_form_a_task_starts_with_its_names_unless_its_health_is_awaited() {
    String names = "'Aliases':['web','tasks.web','www','tasks.www']";
    AssignedTask checked = task(5, ",'Healthcheck':{'Test':['CMD','true']}", to(APP, 5));
    assertThat(created(LOCAL, task(5, to(APP, 5)))).contains(names);
    assertThat(created(LOCAL, task(5, to(INGRESS, 5)))).doesNotContain(names);
    assertThat(created(LOCAL, checked)).doesNotContain(names);
    assertThat(created(LOCAL, Attached.withHostPort(checked))).contains(names);

    answers(
        "GET /images/" + LocalDockerd.IMAGE + "/json",
        "{'Config':{'Healthcheck':{'Test':['CMD-SHELL','true']}}}");
    assertThat(created(LOCAL, task(5, to(APP, 5)))).doesNotContain(names);
    assertThat(created(LOCAL, task(5, ",'Healthcheck':{'Test':['NONE']}", to(APP, 5))))
        .contains(names);
  }

  @ParameterizedTest
  @CsvSource({
    "failed to set up container networking: Address already in use,true",
    "failed to set up container networking: network app not found,true",
    "listen tcp4 0.0.0.0:80: bind: address already in use,false"
  })
  void a_start_is_tried_again_if_its_refusal_passes(String words, boolean again) {
    AssignedTask task = task(5, to(INGRESS, 5));
    created(MESH, task);
    answering.answers("POST /containers/c1/start", 500, "{\"message\":\"" + words + "\"}");
    assertThatThrownBy(() -> engine.start(task))
        .isInstanceOf(again ? EngineFailure.Unclear.class : EngineFailure.Fatal.class);
  }

  @Test
  void
      a_standalone_container_with_a_random_mac_address_is_told_with_it_and_a_renamed_task_is_no_standalone_container() {
    String standalone =
        "{'Id':'g','NetworkSettings':{'Networks':{'app':{'NetworkID':'e4097','IPAddress':'10.9.1.9','MacAddress':'7a:01:02:03:04:05'}}}}";
    answers("GET /containers/json", "[" + standalone + "]");
    answers("GET /containers/g/json", standalone);
    Bridges bridges = engine.enableNetworks(MESH).bridges();
    DesiredNetworks open = desired(APP.withAttachable(true));
    assertThat(bridges.standaloneContainers(open).getFirst().addresses().getFirst().mac())
        .contains("7a:01:02:03:04:05");

    List<MemberRow> tasks = List.of(LocalTables.member(9, MemberRow.TrafficState.SERVING));
    assertThat(bridges.standaloneContainers(desired(open.table().withMembers(tasks)))).isEmpty();
  }

  @Test
  void an_engine_that_is_not_networked_refuses_the_task() {
    assertThatThrownBy(() -> engine.accept(task(5, to(APP, 5))))
        .hasMessage("network app cannot be reached from this node");
  }

  @Test
  void from_engine_28_on_the_stacks_own_network_is_eth0_and_ingress_is_last() {
    AssignedTask task = ofStack(to(INGRESS, 5), to(APP, 5), ofStack(to(VAULT, 5)));
    answering.speaks("1.48");
    assertThat(interfaces(task)).containsExactly("app=eth1", "ingress=eth2", "vault=eth0");
    assertThat(interfaces(task(5, to(VAULT, 5), to(APP, 5))))
        .as("like older engines")
        .containsExactly("app=eth0", "vault=eth1");
  }

  @Test
  void an_older_engine_is_asked_for_no_interface_names() {
    answering.speaks("1.47");
    assertThat(created(MESH, task(5, to(INGRESS, 5), to(APP, 5)))).doesNotContain("ifname");
  }

  @Test
  void a_chosen_interface_name_is_given_to_no_other_network() {
    NetworkAttachment vault = to(VAULT, 5);
    NetworkAttachment chosen =
        new NetworkAttachment(
            vault.network(),
            vault.addresses(),
            vault.aliases(),
            Optional.of(Map.of("com.docker.network.endpoint.ifname", "eth0")));
    answering.speaks("1.48");
    assertThat(interfaces(task(5, to(INGRESS, 5), to(APP, 5), chosen)))
        .containsExactly("app=eth1", "ingress=eth2", "vault=eth0");
  }

  @Test
  void a_host_name_leads_to_the_stacks_own_network_first() throws IOException {
    AssignedTask task = ofStack(to(APP, 6), ofStack(to(VAULT, 7)));
    answers("POST /networks/vault/connect", "");
    answers("POST /networks/ingress/disconnect", "");
    created(MESH, task);
    engine.start(task);

    assertThat(data.resolve("etc").resolve(task.id().value()).resolve("hosts"))
        .content()
        .endsWith("10.9.2.7\tc1\n10.9.1.6\tc1\n");
  }

  private static AssignedTask ofStack(NetworkAttachment... attachments) {
    return task(5, ",'Labels':{'com.docker.stack.namespace':'shop'}", attachments);
  }

  private static NetworkAttachment ofStack(NetworkAttachment on) {
    var spec = on.network().spec().withLabels(Optional.of(Map.of(Labels.STACK, "shop")));
    return new NetworkAttachment(
        on.network().withSpec(spec), on.addresses(), on.aliases(), on.driverOpts());
  }

  private List<String> interfaces(AssignedTask task) {
    return Pattern.compile("'(\\w+)':\\{[^{]*'DriverOpts':\\{'[\\w.]+ifname':'(\\w+)'")
        .matcher(created(LOCAL, task))
        .results()
        .map(found -> found.group(1) + "=" + found.group(2))
        .sorted()
        .toList();
  }
}
