package dev.waggle.agent.adapter.mesh;

import dev.waggle.agent.core.mesh.MeshPlan;
import dev.waggle.agent.core.mesh.MeshRules;
import dev.waggle.agent.core.mesh.NameRules;
import dev.waggle.agent.core.mesh.PlannedWiring;
import dev.waggle.agent.core.mesh.TcpFlows;
import dev.waggle.agent.core.mesh.TunnelIntake;
import dev.waggle.agent.core.mesh.UdpFlows;
import dev.waggle.agent.core.network.Audit;
import dev.waggle.agent.core.network.Devices;
import dev.waggle.agent.core.network.HostAddresses;
import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.agent.core.network.Site;
import dev.waggle.model.id.ClusterId;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkRow;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Applies a {@link Site}, the node's desired network state, to the kernel, in an order that loses
 * no packet. Confined to one thread.
 */
final class MeshKernel {
  private final boolean withoutEngine;
  private final WireGuard tunnel;
  private final Nftables rules;
  private final NameService names;
  private final Links links = new Links();
  private final PublicPaths publicPaths = new PublicPaths();
  private final KernelRoutes routes = new KernelRoutes();
  private final HeldPorts ports;
  private final Ipv6Proxies proxies;
  private final Iptables firewall = new Iptables("iptables");
  private final KernelIpv6 ipv6;
  private final Conntrack flows = new Conntrack();
  private final TunnelIntake intake = new TunnelIntake();
  private boolean hasTimeouts;
  private long inspections;
  private HostAddresses host = HostAddresses.NONE;
  private List<String> firewallTroubles = List.of();

  /** Empty while it is not known what the kernel holds. */
  private Optional<MeshPlan> inEffect = Optional.empty();

  MeshKernel(Path directory, WireGuard tunnel, NameService names, boolean withoutEngine) {
    this.withoutEngine = withoutEngine;
    this.tunnel = tunnel;
    this.rules = new Nftables(directory, intake);
    this.names = names;
    this.ipv6 = new KernelIpv6(directory);
    this.ports = new HeldPorts(directory);
    this.proxies = new Ipv6Proxies(directory);
  }

  /**
   * @param site must contain only networks whose bridges exist
   * @param engineRestarts whether the engine may have flushed its chains since the last call
   * @return warnings about parts that have failed
   */
  List<String> keep(Site site, Audit audit, boolean repair, boolean engineRestarts) {
    Optional<MeshPlan> before = inEffect;
    inEffect = Optional.empty(); // after any failure all is planned anew
    MeshPlan asked = before.map(old -> old.next(site)).orElseGet(() -> MeshPlan.of(site));
    boolean inspects = repair || before.isEmpty();
    boolean rewires = inspects || !before.orElseThrow().networks().equals(asked.networks());
    if (before.isEmpty()) {
      NeighbourTable.raise(NeighbourTable.SETTINGS);
      names.forget();
    }
    IpListings ip = rewires ? IpListings.ofAll(links.isSmall()) : new IpListings();
    if (inspects) {
      inspectHost(ip);
    }
    HeldPorts.Taken taken = holdPorts(site.swarm(), asked, inspects);
    MeshPlan plan = asked.without(taken.yielded());
    List<String> troubles = new ArrayList<>(taken.troubles());
    troubles.addAll(proxies.troubles());
    troubles.addAll(plan.troubles());
    boolean ownsAddress = host.owns(plan.machines().here().address());

    if (rewires) {
      HostSettings.keep(plan);
    }
    routes.prepare(plan, host, rewires, ip);
    Optional<String> source =
        plan.networks().stream()
            .findFirst()
            .flatMap(network -> HostSurvey.sourceTowards(network.gateway()))
            .filter(host::owns);
    NameRules nameRules = names.start(site, plan, inspects);
    boolean newTask = before.filter(old -> !serving(old).containsAll(serving(plan))).isPresent();
    if (inspects || newTask) {
      Links.hairpin(ip);
    }
    // Rules come before devices, so that no device is ever unfiltered. A task gets its neighbour
    // entries long before it serves.
    boolean rewritten =
        rules.keep(
            MeshRules.of(
                plan,
                nameRules,
                new MeshRules.Host(
                    ownsAddress,
                    hasTimeouts,
                    audit,
                    host,
                    source,
                    HostSettings.engineLacksProxy(),
                    ipv6.lacksPortModules(plan, rewires),
                    proxies.ports()),
                before
                    .filter(old -> old.ipv6Pools().equals(plan.ipv6Pools()))
                    .map(any -> rules.last())
                    .orElse(List.of())),
            inspects);
    List<String> projects = MeshRules.engineBridges(plan, audit, host);
    // A new task may be the first after a restart of the engine, which empties its chains.
    if (inspects || newTask || rewritten || engineRestarts) {
      firewallTroubles = keepFirewall(projects, engineRestarts);
    }
    troubles.addAll(firewallTroubles);
    intake.trouble(plan).ifPresent(troubles::add);
    runOrReport(troubles, () -> tunnel.keep(plan, inspects));
    Stream.of(
            links.keep(new PlannedWiring(plan, ownsAddress, tunnel.device()), rewires, ip),
            routes.complete(plan, ip),
            keepIpv6(plan, projects, rewires || rewritten || engineRestarts, ip))
        .flatMap(Optional::stream)
        .findFirst()
        .filter(why -> hasBridges(plan.networks(), HostSurvey.devices(Devices.BRIDGES)))
        .ifPresent(why -> troubles.add("a network is only partly set up: " + why));
    troubles.addAll(ipv6.troubles(plan));
    troubles.addAll(names.publish(inspects));
    runOrReport(troubles, () -> publicPaths.keep(plan, host.uplinkMtu(), inspects, ip));
    runOrReport(troubles, () -> flows.keep(new UdpFlows(plan), rewritten, host));
    before.ifPresent(
        old -> runOrReport(troubles, () -> flows.forget(new TcpFlows(old, plan), host)));
    inEffect = Optional.of(plan);
    return troubles;
  }

  /**
   * Whether all planned bridges exist. If not, failed steps are not reported: the engine has just
   * removed an idle bridge, and another pass follows without that network.
   */
  static boolean hasBridges(List<NetworkRow> planned, Set<String> devices) {
    return planned.stream().map(NetworkRow::id).map(Devices::bridge).allMatch(devices::contains);
  }

  /** Returns the plan of the last {@link #keep}, which must have succeeded. */
  MeshPlan plan() {
    return inEffect.orElseThrow();
  }

  /** Removes the whole mesh except the bridges. */
  void remove() {
    inEffect = Optional.empty();
    proxies.retain(List.of(), true);
    links.remove();
    tunnel.remove();
    names.remove();
    routes.remove();
    ipv6.remove();
    rules.remove();
    ports.giveUp();
    flows.keep(UdpFlows.NONE, false, host);
    firewall.remove();
  }

  void releasePorts() {
    ports.release();
  }

  /** Binds each port before its IPv6 proxy starts, so that no proxy displaces another program. */
  private HeldPorts.Taken holdPorts(ClusterId swarm, MeshPlan asked, boolean inspects) {
    Set<MeshPlan.HostPort> wanted =
        asked.published().stream().map(MeshPlan.Published::port).collect(Collectors.toSet());
    proxies.retain(asked.ipv6Ports(), inspects);
    HeldPorts.Taken taken = ports.keep(swarm, wanted, proxies.ports());
    List<MeshPlan.HostPort> own = asked.without(taken.yielded()).ipv6Ports();
    proxies.retain(own, false); // a proxy on another program's port would expose that program
    boolean released = proxies.start(own, ports::release);
    return released ? ports.keep(swarm, wanted, proxies.ports()) : taken;
  }

  private void inspectHost(IpListings ip) {
    // The check may fail temporarily, so repeat it at the 2nd, 4th, 8th … inspection.
    inspections++;
    if (!hasTimeouts && Long.bitCount(inspections) == 1) {
      hasTimeouts = HostNeeds.kernelHasTimeouts();
    }
    HostNeeds.loadBridgeFilter();
    host = HostSurvey.scan(ip);
  }

  /** Returns an IPv6 failure instead of throwing it, so that IPv4 keeps working. */
  private Optional<String> keepIpv6(
      MeshPlan plan, List<String> projects, boolean repair, IpListings ip) {
    try {
      return ipv6.keep(plan, projects, repair, ip);
    } catch (NetworkFailure e) {
      return Optional.of(e.text());
    }
  }

  private List<String> keepFirewall(List<String> projects, boolean engineRestarts) {
    List<String> troubles = new ArrayList<>();
    // Do not warn during an engine restart, when its rules are briefly missing.
    runOrReport(
        troubles,
        () ->
            firewall
                .keep(withoutEngine, projects)
                .filter(advice -> !engineRestarts)
                .ifPresent(troubles::add));
    return troubles;
  }

  private static Set<String> serving(MeshPlan plan) {
    return plan.own().stream()
        .filter(member -> member.duty() == MemberRow.Duty.SERVING)
        .map(MemberRow::id)
        .collect(Collectors.toSet());
  }

  /** Runs one part, and records its failure in {@code troubles} instead of throwing. */
  private static void runOrReport(List<String> troubles, Runnable part) {
    try {
      part.run();
    } catch (NetworkFailure e) {
      troubles.add(e.text());
    }
  }
}
