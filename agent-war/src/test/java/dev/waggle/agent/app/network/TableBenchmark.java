package dev.waggle.agent.app.network;

import com.sun.management.ThreadMXBean;
import dev.waggle.agent.adapter.engine.process.ProcessEngine;
import dev.waggle.agent.adapter.mesh.HostScanner;
import dev.waggle.agent.adapter.mesh.MeshPlane;
import dev.waggle.agent.adapter.store.NetworkFile;
import dev.waggle.agent.core.network.Bridges;
import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.agent.core.network.DnsClients;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.spec.network.PortProtocol;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.MemberRow.TrafficState;
import dev.waggle.protocol.network.MeshPort;
import dev.waggle.protocol.network.NetworkReport;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NetworkRowBuilder;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.NodeRow;
import dev.waggle.protocol.network.ServiceRow;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The cost of a large network table for one node, on a real kernel: the first load, one changed
 * task, and an idle second. {@code bench/run tables} compiles this file and runs it as the first
 * process of new PID, mount and network namespaces. So all processes that it sees are the node's.
 */
public final class TableBenchmark {
  private static final int TASKS_OF_A_NODE = 50;
  private static final int CHANGED_TASKS = Integer.getInteger("tasks", 2);
  private static final int IDLE_SECONDS = Integer.getInteger("idle", 0);
  private static final ClusterId SWARM = new ClusterId(id("swarm", 0));
  private static final NetworkRow INGRESS = network("ingress", 200).withIngress(true);
  private static final NetworkRow SHARED = network("shared", 201);

  private final NetworkCoordinator coordinator = new NetworkCoordinator();
  private final int nodes;
  private final int services;
  private long index;

  private TableBenchmark(int nodes, int services) {
    this.nodes = nodes;
    this.services = services;
  }

  /** Arguments: a data directory, and the numbers of nodes and of services. */
  public static void main(String[] arguments) throws Exception {
    new TableBenchmark(Integer.parseInt(arguments[1]), Integer.parseInt(arguments[2]))
        .run(Path.of(arguments[0]));
  }

  private void run(Path data) throws IOException, InterruptedException {
    Files.createDirectories(data.resolve("agent"));
    NetworkFile file = new NetworkFile(data);
    Bridges bridges = new EngineLike(new ProcessEngine(data, "boot").bridges());
    coordinator.updateNode(
        Optional.of(new NetworkCoordinator.Self(node(0).id(), node(0).address())),
        true,
        List.of(),
        Set.of());
    new NetworkReconciler(
            coordinator, new MeshPlane(bridges, file.tunnelKey()), file, HostScanner::scan)
        .start();
    Cost begin = Cost.now();
    applyChange(true, table(), List.of());
    Cost.now().print("first load", begin, 1);
    replace(0); // the first change of each kind runs in the interpreter
    begin = Cost.now();
    for (int i = 1; i <= CHANGED_TASKS; i++) {
      replace(i);
    }
    Cost.now().print("one change", begin, 4 * CHANGED_TASKS);
    if (IDLE_SECONDS > 0) {
      begin = Cost.now();
      Thread.sleep(IDLE_SECONDS * 1_000L);
      Cost.now().print("idle second", begin, IDLE_SECONDS);
    }
    System.gc();
    long heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    System.out.println("heap MB\t" + heap / 1_000_000);
    List<String> troubles = coordinator.report().map(NetworkReport::troubles).orElseThrow();
    if (!troubles.isEmpty()) {
      throw new AssertionError("the node reports " + troubles);
    }
  }

  /** Applies the four table changes that replace a task on another node. */
  private void replace(int turn) throws IOException, InterruptedException {
    MemberRow old = task(1 + turn);
    MemberRow fresh = task(nodes * TASKS_OF_A_NODE + 1 + turn);
    put(fresh.withTrafficState(TrafficState.NOT_YET_SERVING));
    put(fresh);
    put(old.withTrafficState(TrafficState.LEAVING));
    applyChange(false, NetworkTable.EMPTY, List.of(old.id()));
  }

  private void put(MemberRow row) throws IOException, InterruptedException {
    applyChange(false, NetworkTable.EMPTY.withMembers(List.of(row)), List.of());
  }

  /** Returns when the change is in the kernel, in the resolvers and on the disk. */
  private void applyChange(boolean whole, NetworkTable put, List<String> removed)
      throws IOException, InterruptedException {
    Fence fence = new Fence(SWARM, 1, 1, ++index);
    coordinator.onTable(new ManagerMessage.Networks(fence, whole, put, removed), node(0).id());
    while (coordinator.report().filter(report -> report.applied() == index).isEmpty()
        || !coordinator.brokenNetworks().isEmpty()
        || coordinator
            .appliedNetworks()
            .filter(desired -> desired.table().networks().size() == 2)
            .isEmpty()
        || !coordinator.savedNetworks().equals(coordinator.fromLeader())) {
      Thread.sleep(100);
    }
    for (long before = -1; before != Cost.resolverNanos(); Thread.sleep(100)) {
      before = Cost.resolverNanos();
    }
  }

  private NetworkTable table() {
    return new NetworkTable(
        IntStream.range(0, nodes).mapToObj(TableBenchmark::node).toList(),
        List.of(INGRESS, SHARED),
        IntStream.range(0, services).mapToObj(this::service).toList(),
        IntStream.range(0, nodes * TASKS_OF_A_NODE).mapToObj(this::task).toList());
  }

  private static NetworkRow network(String name, int second) {
    return NetworkRowBuilder.builder()
        .id(new NetworkId(id(name, 0)))
        .name(name)
        .vni(4096 + second)
        .port(4789)
        .subnet("10." + second + ".0.0/16")
        .gateway("10." + second + ".0.1")
        .mtu(1450)
        .slices(Map.of())
        .build();
  }

  private static NodeRow node(int number) {
    return new NodeRow(
        new NodeId(id("node", number)),
        "host" + number,
        number + 1,
        Ipv4.text(Ipv4.number("10.71.0.1") + number),
        Optional.of(address(INGRESS, 2 + number)),
        Optional.empty(),
        Optional.empty(),
        true,
        List.of(),
        false,
        List.of());
  }

  private ServiceRow service(int number) {
    return new ServiceRow(
        new ServiceId(id("service", number)),
        "service" + number,
        Optional.empty(),
        true,
        Stream.of(INGRESS, SHARED)
            .map(on ->
                new ServiceRow.Presence(
                    on.id(), Optional.of(address(on, 2_000 + number)), List.of()))
            .toList(),
        List.of(new MeshPort(PortProtocol.TCP, 10_000 + number, 80)),
        List.of());
  }

  /** Builds a row that shares no object with another row, like a decoded one. */
  private MemberRow task(int number) {
    ServiceRow service = service(number / TASKS_OF_A_NODE % services);
    String id = id("task", number);
    return new MemberRow(
        id,
        Optional.of(service.id()),
        new NodeId(id("node", number % nodes)),
        TrafficState.SERVING,
        List.of(
            MemberRow.Address.of(new NetworkId(id("ingress", 0)), address(INGRESS, 4_000 + number)),
            MemberRow.Address.of(new NetworkId(id("shared", 0)), address(SHARED, 4_000 + number))),
        List.of(service.name() + "." + number + "." + id, id.substring(0, 12)),
        List.of(),
        service.ports());
  }

  private static String address(NetworkRow network, int number) {
    return Ipv4.text(Ipv4.number(network.gateway()) - 1 + number);
  }

  private static String id(String kind, int number) {
    Random random = new Random((long) kind.hashCode() << 32 | number);
    return new BigInteger(160, random).setBit(160).toString(36).substring(2, 27);
  }

  /** The process runtime's bridges, with DNS served as it is for a Docker Engine. */
  private record EngineLike(Bridges real) implements Bridges {
    @Override
    public Reconciled reconcile(DesiredNetworks desired) {
      return real.reconcile(desired);
    }

    @Override
    public List<MemberRow> standaloneContainers(DesiredNetworks desired) {
      return List.of();
    }

    @Override
    public Optional<DnsClients> dnsClients(Reconciled kept) {
      return Optional.of(new DnsClients(List.of(), List.of()));
    }

    @Override
    public boolean needsFirewallRules() {
      return true;
    }

    @Override
    public void watch(Runnable changed) {
      real.watch(changed);
    }

    @Override
    public void close() {
      real.close();
    }
  }

  /** The resources used so far, in the order of the printed columns. */
  private record Cost(List<Double> values) {
    private static final List<String> COLUMNS =
        List.of("agent ms", "programs ms", "dnsmasq ms", "allocated MB", "written kB", "clock ms");

    static Cost now() throws IOException {
      String[] stat = Files.readString(Path.of("/proc/self/stat")).split(" ");
      ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
      long allocated = 0;
      for (long bytes : threads.getThreadAllocatedBytes(threads.getAllThreadIds())) {
        allocated += bytes;
      }
      String written = Files.readAllLines(Path.of("/proc/self/io")).get(1).split(" ")[1];
      return new Cost(
          List.of(
              10.0 * (Long.parseLong(stat[13]) + Long.parseLong(stat[14])),
              10.0 * (Long.parseLong(stat[15]) + Long.parseLong(stat[16])),
              resolverNanos() / 1e6,
              allocated / 1e6,
              Long.parseLong(written) / 1e3,
              System.nanoTime() / 1e6));
    }

    static long resolverNanos() throws IOException {
      long nanos = 0;
      for (ProcessHandle other : ProcessHandle.allProcesses().toList()) {
        if (other.info().command().filter(path -> path.endsWith("dnsmasq")).isPresent()) {
          nanos +=
              Long.parseLong(
                  Files.readString(Path.of("/proc/" + other.pid() + "/schedstat")).split(" ")[0]);
        }
      }
      return nanos;
    }

    void print(String what, Cost before, int times) {
      for (int i = 0; i < COLUMNS.size(); i++) {
        double each = (values.get(i) - before.values.get(i)) / times;
        System.out.printf(Locale.ROOT, "%s: %s\t%.1f%n", what, COLUMNS.get(i), each);
      }
    }
  }
}
