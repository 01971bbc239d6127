package dev.waggle.agent.adapter.engine.docker;

import static dev.waggle.agent.adapter.engine.docker.Attached.task;
import static dev.waggle.agent.adapter.engine.docker.Attached.to;
import static dev.waggle.agent.adapter.engine.docker.Attached.toLocal;
import static dev.waggle.agent.core.localnet.LocalTables.APP;
import static dev.waggle.agent.core.localnet.LocalTables.INGRESS;
import static dev.waggle.agent.core.localnet.LocalTables.desired;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.StopRule;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.agent.adapter.engine.docker.network.BridgeSpec;
import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.localnet.AliasPlan;
import dev.waggle.agent.core.localnet.LocalTables;
import dev.waggle.agent.core.localnet.TaskAliases;
import dev.waggle.agent.core.network.Audit;
import dev.waggle.agent.core.network.Bridges;
import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.agent.core.task.ContainerView;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.net.EngineNetworkNames;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.object.Network;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkMode;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.ServiceRow;
import dev.waggle.testing.Background;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Networks of the swarm on a real engine. */
class NetworksEngineIT {
  private static final NetworkRow OPEN = sliced("10.9.1.248/29");
  private static final String STANDALONE =
      "run -d --name guest --network app %s " + LocalDockerd.IMAGE + " sleep 600";
  private static Optional<LocalDockerd> dockerd = Optional.empty();

  private final DockerEngine engine =
      new DockerEngine(dockerd.orElseThrow().address(), dockerd.orElseThrow().directory())
          .enableNetworks(NetworkMode.MESH);
  private final Bridges bridges = engine.bridges();

  @BeforeAll
  static void start_an_engine() throws IOException, InterruptedException {
    LocalDockerd.missing().ifPresent(why -> assumeTrue(false, "no Docker Engine here: " + why));
    dockerd = Optional.of(LocalDockerd.start());
  }

  @AfterAll
  static void stop_it() throws IOException, InterruptedException {
    if (dockerd.isPresent()) {
      dockerd.get().close();
    }
  }

  @AfterEach
  void clean() throws IOException {
    bridges.close();
    engine.close();
    docker("ps -aq | xargs -r docker rm -f; docker network prune -f");
  }

  /** Runs the docker command and returns its stdout and stderr. */
  private static String docker(String arguments) throws IOException {
    ProcessBuilder shell = new ProcessBuilder("sh", "-c", "docker " + arguments);
    shell.environment().put("DOCKER_HOST", dockerd.orElseThrow().address().toString());
    try (InputStream printed = shell.redirectErrorStream(true).start().getInputStream()) {
      return new String(printed.readAllBytes(), StandardCharsets.UTF_8).strip();
    }
  }

  private static List<String> networks() throws IOException {
    return docker("network ls -f type=custom --format {{.Name}}").lines().toList();
  }

  private static String addresses(ContainerView container) throws IOException {
    return docker("exec " + container.id() + " busybox ip addr");
  }

  private static NetworkRow sliced(String slice) {
    return APP.withAttachable(true).withSlices(Map.of(TestTasks.NODE.value(), slice));
  }

  /** Engines 28.0 to 29.2 draw a MAC address at random when a container is connected again. */
  private List<String> macsKnownToTheMesh(int task) {
    DesiredNetworks desired =
        LocalTables.web(List.of(), LocalTables.member(task, MemberRow.TrafficState.SERVING));
    Audit audit = bridges.audit(desired, bridges.reconcile(desired));
    return desired.table().members().getFirst().addresses().stream()
        .map(MemberRow.Address::ip)
        .map(ip -> audit.strangeMacs().getOrDefault(ip, Ipv4.mac(ip)))
        .toList();
  }

  private ContainerView run(AssignedTask task) {
    engine.accept(task);
    engine.create(task);
    return engine.start(task);
  }

  private void stop(AssignedTask task) {
    engine.stop(TaskRef.of(task), StopRule.DEFAULT);
  }

  @Test
  void a_task_has_all_its_networks_and_a_port_of_the_host() throws IOException {
    AssignedTask task =
        Attached.withHostPort(task(5, to(INGRESS, 5), to(APP, 5), toLocal("bridge", "bridge", "")));
    assertThatThrownBy(() -> engine.create(task)).isInstanceOf(EngineFailure.Unclear.class);
    assertThat(bridges.reconcile(desired(INGRESS, APP)).unready()).isEmpty();
    assertThat(engine.create(task)).isEqualTo(engine.create(task));

    ContainerView running = engine.start(task);
    assertThat(addresses(running))
        .contains("10.9.0.5/24", "10.9.1.5/24", "02:42:0a:09:01:05", "mtu 1450", "inet 172.");
    assertThat(running.ports()).extracting(PortConfig::publishedPortOrZero).contains(8080L);

    AssignedTask rival = Attached.withHostPort(task(6, to(APP, 6)));
    assertThatThrownBy(() -> run(rival)).isInstanceOf(EngineFailure.Fatal.class);
  }

  @Test
  void a_start_waits_for_an_address_that_is_held_and_for_networks_that_were_pruned()
      throws IOException {
    bridges.reconcile(desired(INGRESS, APP));
    AssignedTask holder = task(4, to(APP, 5));
    AssignedTask task = task(5, to(INGRESS, 5), to(APP, 5));
    run(holder);
    assertThatThrownBy(() -> run(task)).isInstanceOf(EngineFailure.Unclear.class);
    stop(holder);

    docker("network prune -f; docker network create zz-ingress");
    assertThatThrownBy(() -> engine.start(task)).isInstanceOf(EngineFailure.Unclear.class);
    assertThat(bridges.reconcile(desired(INGRESS, APP)).unready()).isEmpty();
    assertThat(addresses(engine.start(task)))
        .contains("10.9.0.5/24", "10.9.1.5/24")
        .contains(macsKnownToTheMesh(5))
        .doesNotContain("inet 172.");

    stop(task);
    bridges.reconcile(desired());
    assertThat(networks()).as("the user's own stays").containsExactly("zz-ingress");
  }

  @Test
  void a_network_in_use_stays_beside_its_successor_and_keeps_its_subnet() throws IOException {
    bridges.reconcile(desired(APP));
    AssignedTask old = task(5, to(APP, 5));
    run(old);
    NetworkRow moved = APP.withSubnet("10.9.3.0/24").withGateway("10.9.3.1");
    DesiredNetworks next = desired(moved, LocalTables.network(2, "app"));
    assertThat(bridges.reconcile(next).unready()).containsOnlyKeys(APP.id());
    assertThat(networks()).containsExactly("app", "app-002wwwwwwwww");
    AssignedTask task = task(6, to(moved, 6));
    assertThatThrownBy(() -> engine.create(task)).isInstanceOf(EngineFailure.Unclear.class);

    stop(old);
    assertThat(bridges.reconcile(next).unready()).isEmpty();
    assertThat(addresses(run(task))).contains("10.9.3.6/24");
  }

  @Test
  void from_engine_28_on_an_older_bridge_is_told_while_in_use_and_recreated_when_idle()
      throws IOException {
    DesiredNetworks desired = desired(APP);
    boolean upgraded = docker("version -f {{.Server.APIVersion}}").compareTo("1.48") >= 0;
    Map<String, Object> old =
        new TreeMap<>(new BridgeSpec(desired, APP, NetworkMode.MESH, false).settings());
    old.put("Name", "app");
    EngineSocket.of(dockerd.orElseThrow().address())
        .post("/networks/create", new ObjectMapper().writeValueAsString(old));
    docker(STANDALONE.formatted("--ip 10.9.1.4"));
    Bridges.Reconciled inUse = bridges.reconcile(desired);
    assertThat(inUse.unready()).isEmpty();
    assertThat(inUse.troubles()).hasSize(upgraded ? 1 : 0);
    AssignedTask task = task(5, to(APP, 5));
    assertThat(addresses(run(task))).contains("10.9.1.5/24");

    docker("rm -f guest");
    stop(task);
    Bridges.Reconciled idle = bridges.reconcile(desired);
    assertThat(idle.unready()).isEmpty();
    assertThat(idle.troubles()).isEmpty();
    assertThat(docker("network inspect app").contains("nat-unprotected")).isEqualTo(upgraded);
  }

  @Test
  void a_subnet_that_the_engine_has_already_is_told() throws IOException {
    docker("network create --subnet 10.9.1.0/25 mine");
    assertThat(bridges.reconcile(desired(INGRESS, APP)).unready()).containsOnlyKeys(APP.id());
  }

  @Test
  void standalone_containers_get_addresses_of_the_slice_only_and_are_told() throws IOException {
    bridges.reconcile(desired(APP.withAttachable(true)));
    assertThat(docker(STANDALONE.formatted("--rm"))).contains("no available IPv4 addresses");
    bridges.reconcile(desired(OPEN));
    run(task(5, to(APP, 5)));
    String id = docker(STANDALONE.formatted("-h box --network-alias db"));

    List<MemberRow> standalone = bridges.standaloneContainers(desired(OPEN));
    assertThat(standalone).extracting(MemberRow::id).containsExactly(id);
    assertThat(standalone.getFirst().names()).containsExactly("guest", "box", id.substring(0, 12));
    String mac = docker("exec guest cat /sys/class/net/eth0/address");
    Optional<String> random = Optional.of(mac).filter(own -> !own.equals("02:42:0a:09:01:f8"));
    assertThat(standalone.getFirst().addresses())
        .containsExactly(new MemberRow.Address(APP.id(), "10.9.1.248", random, List.of("db")));
  }

  @Test
  void another_mtu_waits_for_a_stopped_standalone_container() throws IOException {
    bridges.reconcile(desired(OPEN));
    docker(STANDALONE.formatted("") + "; docker stop -t 0 guest");
    assertThat(bridges.reconcile(desired(OPEN.withMtu(1300))).unready()).isEmpty();
    assertThat(docker("start guest")).isEqualTo("guest");

    docker("rm -f guest");
    bridges.reconcile(desired(OPEN.withMtu(1300)));
    assertThat(docker("network inspect -f {{.Options}} app")).contains("mtu:1300");
  }

  @Test
  void the_watch_tells_of_networks_and_standalone_containers_but_not_of_tasks() throws IOException {
    AtomicInteger told = new AtomicInteger();
    bridges.watch(told::incrementAndGet);
    bridges.reconcile(desired(OPEN));
    await().until(() -> told.get() == 1);
    run(task(5, to(APP, 5)));
    docker(STANDALONE.formatted(""));
    await().during(Duration.ofMillis(300)).until(() -> told.get() == 3); // connect, start
  }

  @Test
  void a_standalone_container_is_found_when_the_watch_has_told_of_it() throws IOException {
    AtomicInteger found = new AtomicInteger();
    bridges.watch(() -> found.set(bridges.standaloneContainers(desired(OPEN)).size()));
    bridges.reconcile(desired(OPEN));
    docker(STANDALONE.formatted(""));
    await().until(() -> found.get() == 1);
  }

  @Test
  void nodes_that_share_the_engine_make_one_network_and_leave_it_alone() throws IOException {
    Bridges mates = engine.bridges();
    Map<String, String> slices =
        Map.of(TestTasks.NODE.value(), "10.9.1.248/29", LocalTables.MATE.value(), "10.9.1.240/29");
    DesiredNetworks own = desired(INGRESS, OPEN.withSlices(slices));
    DesiredNetworks theirs = new DesiredNetworks(own.swarm(), LocalTables.MATE, own.table());
    Bridges behind = engine.bridges();
    behind.reconcile(desired());
    CompletableFuture<?> race = Background.run(() -> mates.reconcile(theirs));
    bridges.reconcile(own);
    race.join();
    assertThat(networks()).containsExactly("app", "zz-ingress");

    String made = docker("network ls -q");
    assertThat(bridges.reconcile(own).unready()).isEmpty();
    assertThat(mates.reconcile(theirs).unready()).isEmpty();
    assertThat(engine.bridges().reconcile(own).unready()).isEmpty();
    assertThat(engine.bridges().reconcile(theirs).unready()).isEmpty();
    behind.reconcile(desired());
    assertThat(docker("network ls -q")).isEqualTo(made);
    assertThat(addresses(run(task(5, to(INGRESS, 5), to(APP, 5))))).contains("10.9.1.5/24");
  }

  @Test
  void aliases_come_and_go_and_a_network_that_was_taken_away_comes_back() throws IOException {
    bridges.reconcile(desired(INGRESS, APP));
    ContainerView task = run(task(5, to(INGRESS, 5), to(APP, 5)));
    String lookUp = "exec " + task.id() + " busybox nslookup -type=a tasks.www.";
    TaskAliases aliases = engine.aliases();

    assertThat(reconnects(aliases, MemberRow.TrafficState.SERVING)).isOne();
    assertThat(reconnects(aliases, MemberRow.TrafficState.SERVING)).isZero();
    docker("network disconnect app " + task.id());
    assertThat(reconnects(aliases, MemberRow.TrafficState.SERVING)).isOne();
    assertThat(docker(lookUp)).contains("10.9.1.5");

    assertThat(reconnects(aliases, MemberRow.TrafficState.DRAINED)).isOne();
    assertThat(docker("inspect " + task.id())).doesNotContain("tasks.www");
    assertThat(addresses(task)).contains("10.9.1.5/24");
  }

  @Test
  void a_name_of_the_own_stack_does_not_lead_to_the_container_of_another() throws IOException {
    bridges.reconcile(desired(INGRESS, APP));
    ContainerView task = run(task(5, to(INGRESS, 5), to(APP, 5)));
    ContainerView other = run(task(6, to(INGRESS, 6), to(APP, 6)));
    docker("network disconnect app " + other.id());
    docker("network connect --ip 10.9.1.6 --alias www app " + other.id());
    NetworkTable table =
        LocalTables.web(List.of(), LocalTables.member(5, MemberRow.TrafficState.SERVING)).table();
    ServiceRow own = table.services().getFirst().withStack(Optional.of("copy"));
    ServiceRow foreign =
        own.withId(new ServiceId("z".repeat(25)))
            .withName("shop_web")
            .withStack(Optional.of("shop"));
    DesiredNetworks desired = LocalTables.desired(table.withServices(List.of(own, foreign)));
    TaskAliases aliases = engine.aliases();

    assertThat(reconnects(aliases, desired)).isOne();
    assertThat(reconnects(aliases, desired)).isZero();

    assertThat(docker("exec " + task.id() + " busybox nslookup -type=a www."))
        .contains("10.9.1.5")
        .doesNotContain("10.9.1.6");
  }

  private static int reconnects(TaskAliases aliases, MemberRow.TrafficState trafficState) {
    return reconnects(aliases, LocalTables.web(List.of(), LocalTables.member(5, trafficState)));
  }

  private static int reconnects(TaskAliases aliases, DesiredNetworks desired) {
    List<TaskAliases.Reconnect> steps =
        AliasPlan.steps(desired, aliases.connections(desired.table().members()));
    steps.forEach(step -> assertThat(aliases.reconnect(step)).isEmpty());
    return steps.size();
  }

  @Test
  void a_network_of_a_local_driver_stays_for_a_standalone_container_and_goes_after_it()
      throws IOException {
    Network lan = toLocal("lan", "bridge", ",'ConfigFrom':{'Network':'plan'}").network();
    DesiredNetworks without =
        new DesiredNetworks(TestTasks.SWARM, TestTasks.NODE, NetworkTable.EMPTY);
    DesiredNetworks with = without.with(NetworkTable.EMPTY.withLocalNetworks(List.of(lan)));
    String backingNetwork = EngineNetworkNames.withId("lan", lan.key());
    docker("network create --config-only --subnet 10.9.8.0/24 plan");
    try {
      engine.provide(lan);
      bridges.reconcile(with);
      docker(
          "run -d --name guest --network %s %s sleep 600"
              .formatted(backingNetwork, LocalDockerd.IMAGE));
      assertThat(bridges.standaloneContainers(with))
          .map(standaloneRow -> standaloneRow.addressOn(lan.id()))
          .containsExactly(Optional.of("10.9.8.2"));

      docker("kill guest");
      bridges.reconcile(without);
      assertThat(docker("start guest")).isEqualTo("guest");
      docker("rm -f guest");
      bridges.reconcile(without);
      assertThat(networks()).containsExactly("plan");
    } finally {
      docker("network rm plan");
    }
  }

  @Test
  void networks_of_local_drivers_come_and_go_with_their_tasks() throws IOException {
    AssignedTask task =
        task(
            5,
            toLocal("own", "bridge", ",'IPAMOptions':{'Configs':[{'Subnet':'10.9.7.0/24'}]}"),
            toLocal("lan", "bridge", ",'ConfigFrom':{'Network':'plan'}"));
    assertThatThrownBy(() -> engine.create(task))
        .isInstanceOf(EngineFailure.Fatal.class)
        .hasMessageContaining("plan");
    docker("network create --config-only --subnet 10.9.8.0/24 plan");
    engine.create(task);
    docker("network prune -f");
    assertThat(addresses(engine.start(task))).contains("10.9.7.2/24", "10.9.8.2/24");
    stop(task);
    List<String> left = networks();
    docker("network rm plan");
    assertThat(left).containsExactly("plan");
  }
}
