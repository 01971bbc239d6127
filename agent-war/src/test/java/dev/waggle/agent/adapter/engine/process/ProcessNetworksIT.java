package dev.waggle.agent.adapter.engine.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.waggle.agent.adapter.engine.EngineContractTest;
import dev.waggle.agent.adapter.engine.StopRule;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.agent.core.network.Devices;
import dev.waggle.agent.core.task.ContainerView;
import dev.waggle.json.EngineJson;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.meta.Version;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.NetworkAttachment;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.network.IpamOptions;
import dev.waggle.model.spec.network.NetworkSpec;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NetworkTable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests process tasks on bridges. The host is a temporary network namespace. */
@EnabledOnOs(OS.LINUX)
class ProcessNetworksIT {
  private static final NetworkRow INNER = row("i", 1, true);
  private static final NetworkRow OUTER = row("o", 2, false);

  @TempDir Path data;
  private Process holder;
  private HostLinks host;
  private ProcessEngine engine;

  @BeforeEach
  void make_a_host() throws IOException {
    holder =
        new ProcessBuilder(
                "sh", "-c", "unshare --net sh -c 'ip link set lo up && echo $$ && exec cat'")
            .start();
    String pid = holder.inputReader(StandardCharsets.UTF_8).readLine();
    List<String> enter = List.of("nsenter", "--net=/proc/" + pid + "/ns/net");
    host = new HostLinks(enter);
    engine = new ProcessEngine(data.resolve("tasks"), "boot", enter);
    assumeTrue(pid != null, "a network namespace needs root and iproute2");
  }

  @AfterEach
  void end_it() throws IOException {
    engine.remove(new TaskRef(TestTasks.NODE, TestTasks.id(1)), StopRule.DEFAULT);
    holder.getOutputStream().close();
  }

  @Test
  void a_task_has_its_addresses_a_way_out_and_a_nameserver() throws IOException {
    String hosts = Files.readString(Path.of("/etc/resolv.conf"));
    keep(INNER, OUTER);
    String said =
        said(
            started(
                "ip address; ip route; cat /etc/resolv.conf; "
                    + "cd /proc/sys/net/ipv4; grep . ip_unpriv* conf/all/rp_filter tcp_keepalive_*",
                INNER,
                OUTER));
    assertThat(said)
        .containsSubsequence("eth0", "mtu 1400", "02:42:0a:c8:01:05", "10.200.1.5/24")
        .containsSubsequence("eth1", "mtu 1400", "02:42:0a:c8:02:05", "10.200.2.5/24")
        .contains("default via 10.200.2.1", "nameserver 10.200.1.1", "port_start:0", "rp_filter:2")
        .contains("keepalive_time:10", "keepalive_intvl:10");
    assertThat(Files.readString(Path.of("/etc/resolv.conf"))).isEqualTo(hosts);
    await().atMost(EngineContractTest.BUDGET).until(() -> masters().isEmpty());
  }

  @Test
  void a_task_on_internal_networks_has_no_way_out_and_no_hold_on_the_hosts() throws IOException {
    keep(INNER);
    assertThat(said(started("ip route; ls -l /proc/self/fd/", INNER)))
        .contains("10.200.1.0/24")
        .doesNotContain("default", "net:");
  }

  @Test
  void a_task_without_its_bridge_does_not_run_and_says_why() {
    ContainerView view = ended(started("true", OUTER));
    assertThat(view.exitCode()).isNotZero();
    assertThat(view.error().orElseThrow()).contains("joining its networks", bridge(OUTER));
  }

  @Test
  void a_bridge_stays_while_a_task_is_on_it_and_another_swarms_for_ever() {
    engine.bridges().reconcile(desired(new ClusterId("x".repeat(25)), INNER));
    keep(OUTER);
    AssignedTask task = started("exec sleep 100", OUTER);
    engine.start(task);
    keep();
    assertThat(masters()).containsExactly(bridge(OUTER));
    engine.remove(TaskRef.of(task), StopRule.DEFAULT);
    keep();
    assertThat(host.links())
        .map(HostLinks.Link::name)
        .contains(bridge(INNER))
        .doesNotContain(bridge(OUTER));
  }

  /** A lingering connection can hold the namespace. Its link would duplicate a reused address. */
  @Test
  void a_removed_task_has_no_link_though_something_holds_its_namespace() throws IOException {
    keep(OUTER);
    TaskRef task = TaskRef.of(started("exec sleep 100", OUTER));
    InputStream held =
        Files.newInputStream(
            Path.of("/proc/" + engine.inspect(task).orElseThrow().pid() + "/ns/net"));
    try (held) {
      engine.remove(task, StopRule.DEFAULT);
      assertThat(masters()).isEmpty();
    }
  }

  @Test
  void a_bridge_that_was_deleted_comes_back_with_its_tasks() {
    keep(OUTER);
    started("exec sleep 100", OUTER);
    host.delete(bridge(OUTER));
    keep(OUTER);
    assertThat(masters()).containsExactly(bridge(OUTER));
  }

  @Test
  void a_bridge_that_cannot_be_made_does_not_hold_up_the_others() {
    assertThat(
            engine.bridges().reconcile(desired(TestTasks.SWARM, INNER.withMtu(1), OUTER)).unready())
        .containsOnlyKeys(INNER.id());
    assertThat(host.links()).map(HostLinks.Link::name).contains(bridge(OUTER));
  }

  @Test
  void a_task_in_a_namespace_cannot_listen_on_the_host() {
    AssignedTask task = task("true", OUTER);
    engine.accept(task.withPorts(List.of(ProcessEngineTest.port("ingress", 8080, 80))));
    assertThatThrownBy(
            () -> engine.accept(task.withPorts(List.of(ProcessEngineTest.port("host", 80, 80)))))
        .hasMessageContaining("leave out mode=host");
  }

  private void keep(NetworkRow... networks) {
    assertThat(engine.bridges().reconcile(desired(TestTasks.SWARM, networks)).unready()).isEmpty();
  }

  private static DesiredNetworks desired(ClusterId swarm, NetworkRow... networks) {
    return new DesiredNetworks(
        swarm, TestTasks.NODE, NetworkTable.EMPTY.withNetworks(List.of(networks)));
  }

  private List<String> masters() {
    return host.links().stream()
        .filter(link -> link.name().startsWith(ProcessNetworks.LINK_PREFIX))
        .map(HostLinks.Link::master)
        .toList();
  }

  private AssignedTask started(String script, NetworkRow... networks) {
    AssignedTask task = task(script, networks);
    engine.accept(task);
    engine.create(task);
    engine.start(task);
    return task;
  }

  private ContainerView ended(AssignedTask task) {
    return await()
        .atMost(EngineContractTest.BUDGET)
        .until(
            () -> engine.inspect(TaskRef.of(task)).orElseThrow(),
            view -> view.phase() == ContainerView.Phase.EXITED);
  }

  private String said(AssignedTask task) throws IOException {
    assertThat(ended(task)).isEqualTo(ContainerView.exited(task.id().value(), 0));
    return Files.readString(data.resolve("tasks/" + task.id().value() + "/stdout.log"));
  }

  private static AssignedTask task(String script, NetworkRow... networks) {
    AssignedTask task =
        TestTasks.assigned(
            1,
            TaskState.RUNNING,
            ContainerSpec.of("none").withCommand(List.of("sh", "-c", script)));
    return task.withTask(
        task.task()
            .withNetworksAttachments(
                Optional.of(Stream.of(networks).map(ProcessNetworksIT::attachment).toList())));
  }

  private static NetworkAttachment attachment(NetworkRow row) {
    NetworkSpec spec =
        EngineJson.api().fromJson("{\"Internal\":" + row.internal() + "}", NetworkSpec.class);
    IpamOptions pools =
        EngineJson.api()
            .fromJson("{\"Configs\":[{\"Gateway\":\"" + row.gateway() + "\"}]}", IpamOptions.class);
    return new NetworkAttachment(
        new Network(
            row.id(),
            new Version(1),
            TestTasks.THEN,
            TestTasks.THEN,
            spec,
            Optional.empty(),
            Optional.of(pools)),
        List.of(row.subnet().replace("0/", "5/")),
        Optional.empty(),
        Optional.empty());
  }

  private static String bridge(NetworkRow network) {
    return Devices.bridge(network.id());
  }

  private static NetworkRow row(String name, int number, boolean internal) {
    String net = "10.200." + number;
    return new NetworkRow(
        new NetworkId(name.repeat(25)),
        name,
        number,
        4789,
        net + ".0/24",
        net + ".1",
        1400,
        internal,
        false,
        false,
        false,
        Map.of(),
        Optional.empty(),
        Optional.empty(),
        false,
        Optional.empty());
  }
}
