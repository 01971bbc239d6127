package dev.waggle.agent.core.mesh;

import dev.waggle.agent.core.names.DnsCatalog;
import dev.waggle.agent.core.names.NameView;
import dev.waggle.agent.core.names.Views;
import dev.waggle.agent.core.network.Devices;
import dev.waggle.agent.core.network.Shop;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.Subnet;
import dev.waggle.model.spec.network.PortProtocol;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NetworkTable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Follows a connection through the plans of all machines, without a kernel. */
class PlayedMeshTest extends MeshContract {
  private NetworkTable table = NetworkTable.EMPTY;
  private List<MeshPlan> plans = List.of();

  @Override
  protected void applyTable(NetworkTable told) {
    table = told;
    plans = Stream.of(1, 2, 3).map(machine -> MeshPlan.of(Shop.desired(machine, told))).toList();
  }

  @Override
  protected Set<String> ask(String from, String address, int port) {
    Optional<String> outside =
        Optional.of(Map.of("desk", "10.200.1.77", "project", "10.71.0.1").getOrDefault(from, from))
            .map(name -> name.replace("host", "10.71.0."))
            .filter(ip -> Ipv4.parse(ip).isPresent());
    String machine = outside.orElseGet(() -> planOf(from).machines().here().address());
    Stream<String> answers =
        planAt(address.equals("127.0.0.1") ? machine : address)
            .map(asked -> byPort(asked, port, machine))
            .orElseGet(
                () -> outside.isPresent() ? byHost(machine, address) : byOverlay(from, address));
    Set<String> all = answers.collect(Collectors.toSet());
    return all.isEmpty() ? Set.of(REFUSED) : all;
  }

  @Override
  protected List<String> resolve(String task, String name) {
    MemberRow.Address own = Shop.member(table, task).addresses().getFirst();
    DnsCatalog catalog = DnsCatalog.EMPTY.next(table);
    Views.Host host = new Views.Host(Optional.empty(), List.of(), true, Set.of());
    NameView view =
        new Views(planOf(task), table.services(), catalog, host)
            .knownSenders()
            .get(new NameRules.QuerySource(own.network(), own.ip(), networkOf(own.ip()).gateway()));
    return catalog.zone(view).addresses(name);
  }

  private Stream<String> byPort(MeshPlan asked, int port, String client) {
    return asked.published().stream()
        .filter(one -> one.port().equals(new MeshPlan.HostPort(PortProtocol.TCP, port)))
        .flatMap(one ->
            one.backends().stream()
                .map(task ->
                    deliver(
                        asked,
                        task.ip(),
                        one.keepsClientAddress()
                            ? client
                            : asked.machines().here().ingressAddress().orElseThrow())));
  }

  /** A packet that was not NATed has no mark, so it cannot use the overlay routing tables. */
  private Stream<String> byHost(String machine, String address) {
    MeshPlan plan = planAt(machine).orElseThrow();
    boolean routed =
        HostRoutes.of(plan).routes().stream()
            .filter(route -> route.to().equals(networkOf(address).subnet()))
            .map(HostRoutes.Route::table)
            .anyMatch(table -> !List.of(HostRoutes.OVERLAYS, HostRoutes.DEAD_ENDS).contains(table));
    return Stream.of(routed ? deliver(plan, address, machine) : SILENCE);
  }

  private Stream<String> byOverlay(String task, String address) {
    MeshPlan plan = planOf(task);
    NetworkRow network = networkOf(address);
    Optional<String> own =
        Shop.member(table, task).addressOn(network.id()).filter(_ -> !network.ingress());
    Optional<List<String>> targets =
        plan.virtualIps().stream()
            .filter(one -> one.ip().equals(address))
            .map(MeshPlan.VirtualIp::targets)
            .findFirst();
    if (own.isEmpty()) {
      return Stream.of(SILENCE);
    }
    return targets.orElse(List.of(address)).stream()
        .map(target ->
            deliver(plan, target, target.equals(own.get()) ? network.gateway() : own.get()));
  }

  private String deliver(MeshPlan from, String ip, String source) {
    MeshDevices meshDevices = MeshDevices.of(from, true, Optional.of("tunnel"));
    String device = Devices.vxlan(networkOf(ip).id());
    MeshPlan there =
        Optional.ofNullable(meshDevices.arp().get(new MeshDevices.DeviceAddress(device, ip)))
            .map(mac -> meshDevices.fdb().get(new MeshDevices.DeviceAddress(device, mac)))
            .flatMap(via -> planAt(via.split(" ")[0]))
            .orElse(from);
    return there.localMembers().stream()
        .filter(member -> member.addressOn(networkOf(ip).id()).equals(Optional.of(ip)))
        .map(member -> member.names().getFirst() + " sees " + source)
        .findFirst()
        .orElse(SILENCE);
  }

  private Optional<MeshPlan> planAt(String address) {
    return plans.stream()
        .filter(plan ->
            List.of(
                    plan.machines().here().address(),
                    Machines.tunnelAddress(plan.machines().here()))
                .contains(address))
        .findFirst();
  }

  private MeshPlan planOf(String task) {
    return plans.stream()
        .filter(plan -> plan.localMembers().contains(Shop.member(table, task)))
        .findFirst()
        .orElseThrow();
  }

  private NetworkRow networkOf(String ip) {
    return table.networks().stream()
        .filter(row -> Subnet.of(row.subnet()).contains(Ipv4.number(ip)))
        .findFirst()
        .orElseThrow();
  }
}
