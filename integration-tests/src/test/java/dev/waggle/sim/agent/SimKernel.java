package dev.waggle.sim.agent;

import dev.waggle.agent.core.mesh.MeshPlan;
import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.agent.core.network.PeerProbes;
import dev.waggle.agent.core.network.TableCorrections;
import dev.waggle.manager.core.state.Overlay;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.NetworkAttachment;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StoredObject;
import dev.waggle.model.object.Task;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.ServiceRow;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import dev.waggle.testing.NetworkFixtures;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A machine's load balancers and DNS names, from the last applied network table. They survive a
 * process restart. The table is also on disk, where it survives a power cut.
 */
public final class SimKernel {
  private final Simulation world;
  private final SimHost host;
  private final Set<NetworkId> broken = new TreeSet<>();
  private Optional<DesiredNetworks> onDisk = Optional.empty();
  private Map<Place, ServiceId> leads = Map.of();
  private Map<ServiceId, Set<String>> balanced = Map.of();

  /** An address keyed by VNI, not network id: a new network may reuse a removed one's VNI. */
  private record Place(int vni, String ip) {}

  public SimKernel(Simulation world, SimHost host) {
    this.world = world;
    this.host = host;
  }

  Optional<DesiredNetworks> onDisk() {
    return onDisk;
  }

  /** The networks that cannot be set up here. */
  public Set<NetworkId> broken() {
    return broken;
  }

  public void powerOff() {
    leads = Map.of();
    balanced = Map.of();
  }

  /** Corrects and plans the table as the real agent does. */
  public void apply(DesiredNetworks told, Set<String> ended, boolean engineUnreachable) {
    onDisk = Optional.of(told);
    if (told.table().nodes().stream().noneMatch(node -> node.id().equals(told.self()))) {
      return;
    }
    NetworkTable table =
        TableCorrections.withBestMembers(told, ended, engineUnreachable, PeerProbes.UNKNOWN);
    MeshPlan plan = MeshPlan.of(told.with(table));
    leads = new HashMap<>();
    balanced = new HashMap<>();
    Map<NetworkId, Integer> vnis = new HashMap<>();
    table.networks().forEach(network -> vnis.put(network.id(), network.vni()));
    for (MemberRow member : table.members()) {
      member
          .service()
          .ifPresent(id -> member.addresses().forEach(at -> lead(vnis, at.network(), at.ip(), id)));
    }
    for (ServiceRow service : table.services()) {
      Set<String> targets = new TreeSet<>();
      for (ServiceRow.Presence on : service.networks()) {
        on.vip().ifPresent(vip -> lead(vnis, on.network(), vip, service.id()));
        plan.virtualIps().stream()
            .filter(one -> one.network().equals(on.network()))
            .filter(one -> on.vip().equals(Optional.of(one.ip())))
            .forEach(one -> targets.addAll(one.targets()));
      }
      plan.published().stream()
          .filter(
              one -> service.ports().stream().anyMatch(p -> p.published() == one.port().number()))
          .forEach(one -> one.backends().forEach(backend -> targets.add(backend.ip())));
      balanced.put(service.id(), targets);
    }
    check(world.invariants().newest().objects());
  }

  /** Records the service of a DNS address. This covers the load balancers' addresses, too. */
  private void lead(Map<NetworkId, Integer> vnis, NetworkId network, String ip, ServiceId service) {
    Optional.ofNullable(vnis.get(network)).ifPresent(vni -> leads.put(new Place(vni, ip), service));
  }

  /** Returns the task's addresses that this host sends new connections to. */
  public List<String> balancedTo(Task task) {
    Set<String> all = balanced.getOrDefault(task.serviceId().orElseThrow(), Set.of());
    return NetworkFixtures.addresses(task).stream()
        .map(Ipv4::withoutLength)
        .filter(all::contains)
        .toList();
  }

  /**
   * Asserts that no load balancer or DNS name points to an address that these objects hold for
   * another service. Skipped after a forced new cluster, which may have lost allocations.
   */
  public void check(Stream<StoredObject> holders) {
    if (!leads.isEmpty() && world.log().epochCount() == 1) {
      holders.forEach(this::check);
    }
  }

  private void check(StoredObject holder) {
    if (holder instanceof Task task) {
      for (NetworkAttachment on : task.attachmentsOrEmpty()) {
        on.addresses().forEach(cidr -> check(on.network(), cidr, task.serviceId().orElseThrow()));
      }
    } else if (holder instanceof Service service) {
      for (Network network : world.invariants().newest().networks()) {
        service.endpoint().vipOn(network.id()).ifPresent(vip -> check(network, vip, service.id()));
      }
    }
  }

  private void check(Network network, String cidr, ServiceId owner) {
    Optional<ServiceId> meant =
        Overlay.of(network)
            .map(overlay -> leads.get(new Place(overlay.vni(), Ipv4.withoutLength(cidr))));
    world
        .invariants()
        .require(
            meant.orElse(owner).equals(owner),
            () -> host + " leads " + meant + " to " + cidr + ", which belongs to " + owner);
  }
}
