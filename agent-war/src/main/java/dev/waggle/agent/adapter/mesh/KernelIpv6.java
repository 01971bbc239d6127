package dev.waggle.agent.adapter.mesh;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.agent.adapter.mesh.IpListings.Query;
import dev.waggle.agent.core.mesh.FirewallLines;
import dev.waggle.agent.core.mesh.Ipv6Routes;
import dev.waggle.agent.core.mesh.MeshPlan;
import dev.waggle.agent.core.mesh.MeshRules;
import dev.waggle.agent.core.mesh.RoutingRules;
import dev.waggle.agent.core.network.Devices;
import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.agent.os.Programs;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Configures the host for IPv6 networks: sysctls, {@link Ipv6Routes} and ip6tables rules, but not
 * nftables. Runs no program on a host without such networks. Confined to one thread.
 */
final class KernelIpv6 {
  private static final Logger LOG = System.getLogger(KernelIpv6.class.getName());
  private static final Path SETTINGS = Path.of("/proc/sys/net/ipv6/conf");

  private final Iptables firewall = new Iptables("ip6tables");

  /** A marker file that exists while there is something to remove. It survives a restart. */
  private final Path markerFile;

  /** Empty while it is not known what the kernel holds. */
  private Optional<Ipv6Routes> appliedRoutes = Optional.empty();

  private boolean forwardsForAnyHost;
  private boolean hasPortModules;

  KernelIpv6(Path directory) {
    this.markerFile = directory.resolve("ipv6-networks");
  }

  /**
   * Sets {@code accept_ra=2} on the host's devices. Call it before the engine creates an IPv6
   * network: that enables forwarding, and the host would drop routes from router advertisements.
   *
   * @param deviceFile a file that lists the devices, since forwarding may be on already after a
   *     reboot
   */
  static void keepAdvertisements(Path deviceFile) {
    List<String> devices = HostFiles.read(deviceFile).lines().toList();
    if (get("all", "forwarding").equals("0")) {
      devices =
          HostScanner.devices().stream()
              .filter(device -> !device.matches("lo|docker.*|br-[0-9a-f]{12}|veth.*|w[bxtp]-.*"))
              .filter(device -> get(device, "forwarding").equals("0"))
              .toList();
      saveDevices(deviceFile, devices);
    }
    devices.stream()
        .filter(device -> get(device, "accept_ra").equals("1"))
        .forEach(device -> set(device, "accept_ra", "2"));
  }

  /**
   * Applies the plan's IPv6 configuration. Call it after the nftables rules are in effect.
   *
   * @param engineBridges the bridges of the engine's own networks
   * @param repair whether to check that all is still there
   * @return the error, if a step has failed
   */
  Optional<String> reconcile(
      MeshPlan plan, List<String> engineBridges, boolean repair, IpListings ip) {
    if (plan.dualStacks().isEmpty()) {
      if (repair) {
        remove();
      }
      return Optional.empty();
    }
    Optional<Ipv6Routes> cached = repair ? Optional.empty() : appliedRoutes;
    appliedRoutes = Optional.empty();
    Ipv6Routes wanted = Ipv6Routes.of(plan);
    List<String> steps =
        new ArrayList<>(cached.isEmpty() ? prepare(plan, engineBridges, ip) : List.of());
    steps.addAll(wanted.stepsFrom(cached.orElseGet(KernelIpv6::readRoutes)));
    Optional<String> fault = ip.change("ip -6", steps);
    appliedRoutes = fault.isEmpty() ? Optional.of(wanted) : Optional.empty();
    return fault;
  }

  /** Whether ingress has IPv6 but nft modules are missing, which would fail the IPv4 rules too. */
  boolean lacksPortModules(MeshPlan plan, boolean repair) {
    if (plan.dualStacks().stream().noneMatch(network -> network.row().ingress())) {
      return false;
    }
    if (repair && !hasPortModules) {
      hasPortModules = Programs.run("nft --check -f -", MeshRules.ipv6PortsTrial()).succeeded();
    }
    return !hasPortModules;
  }

  /** Returns warnings that need an action of the operator. */
  List<String> troubles(MeshPlan plan) {
    List<String> troubles = new ArrayList<>();
    if (lacksPortModules(plan, false)) {
      troubles.add(
          "tasks do not see the addresses of this node's IPv6 clients: modprobe -a nft_dup_ipv6 nft_fib_ipv6");
    }
    if (forwardsForAnyHost) {
      // Only a warning: an engine before 27 has no rules that let its own IPv6 networks through.
      troubles.add(
          "this host routes IPv6 for any machine: run ip6tables -P FORWARD DROP, or add your own rules to that chain");
    }
    return troubles;
  }

  void remove() {
    forwardsForAnyHost = false;
    appliedRoutes = Optional.empty();
    if (Files.exists(markerFile)) {
      List<String> steps = new ArrayList<>(Ipv6Routes.NOTHING.stepsFrom(readRoutes()));
      steps.addAll(rules().remove());
      new IpListings().change("ip -6", steps); // it fails for a bridge that has just gone
      firewall.remove();
      HostFiles.delete(markerFile);
    }
  }

  /** Sets the sysctls and ip6tables rules. Returns the {@code ip} commands still to run. */
  private List<String> prepare(MeshPlan plan, List<String> engineBridges, IpListings ip) {
    if (!Files.exists(SETTINGS)) {
      throw new NetworkFailure("this kernel has no IPv6: boot it without ipv6.disable=1");
    }

    boolean forwards = !get("all", "forwarding").equals("0");
    Optional<FirewallLines> found =
        firewall.change(lines -> {
          // Mark only once ip6tables has worked, or every later removal would fail.
          HostFiles.replace(markerFile, "");
          List<String> commands = new ArrayList<>(lines.ipv6Commands(engineBridges));
          if (!forwards && lines.hasEngine()) {
            commands.add("-P FORWARD DROP"); // as the engine does if it is the first to forward
          }
          return commands;
        });
    HostFiles.replace(markerFile, ""); // also on a host without ip6tables
    forwardsForAnyHost =
        found.filter(FirewallLines::forwardsAll).isPresent()
            && new Iptables("iptables")
                .change(_ -> List.of())
                .filter(FirewallLines::dropsByPolicy)
                .isPresent();
    if (!forwards) {
      set("all", "forwarding", "1");
    }
    NeighbourTable.raiseLimits(SETTINGS.resolveSibling("neigh/default"));
    List<String> steps = new ArrayList<>(rules().ipv6Commands());
    Set<String> filtered =
        ip.of(Query.BRIDGES)
            .valueStream()
            .filter(link -> link.at("/linkinfo/info_data/nf_call_ip6tables").asInt() == 1)
            .map(link -> link.path("ifname").asText())
            .collect(Collectors.toSet());
    for (MeshPlan.DualStack network : plan.dualStacks()) {
      set(network.bridge(), "accept_ra", "0");
      set(network.bridge(), "disable_ipv6", "0");
      if (!filtered.contains(network.bridge())) {
        steps.add("link set " + network.bridge() + " type bridge nf_call_ip6tables 1");
      }
    }
    Ipv6Routes.returnHop(plan).ifPresent(steps::add);
    return steps;
  }

  /** Saves the device list. Ignores failures: a full disk must not stop the load balancers. */
  private static void saveDevices(Path deviceFile, List<String> devices) {
    try {
      HostFiles.replace(deviceFile, String.join("\n", devices));
    } catch (NetworkFailure e) {
      LOG.log(Level.DEBUG, "{0}", e.text());
    }
  }

  private static Ipv6Routes readRoutes() {
    Set<String> addresses = new HashSet<>();
    for (JsonNode link : list(Query.ADDRESSES)) {
      String name = link.path("ifname").asText();
      if (Devices.is(Devices.BRIDGES, name)) {
        link.path("addr_info")
            .forEach(one ->
                addresses.add(
                    one.path("local").asText()
                        + "/"
                        + one.path("prefixlen").asInt()
                        + " dev "
                        + name));
      }
    }
    return new Ipv6Routes(
        addresses,
        list(Query.ROUTES)
            .valueStream()
            .filter(one -> RoutingRules.TABLES.contains(one.path("table").asText()))
            .map(one ->
                Ipv6Routes.route(
                    one.path("dst").asText(),
                    one.path("gateway").asText(),
                    one.path("dev").asText(),
                    one.path("table").asText()))
            .collect(Collectors.toSet()));
  }

  private static RoutingRules rules() {
    return KernelRoutes.rules(list(Query.RULES));
  }

  private static JsonNode list(Query query) {
    return Programs.run(query.forIpv6()).json();
  }

  /** Empty if there is no such setting. */
  static String get(String device, String setting) {
    return HostFiles.read(SETTINGS.resolve(device).resolve(setting)).strip();
  }

  /** Sets a sysctl. {@code waggle clean} does not undo it, since the engine may come to need it. */
  private static void set(String device, String setting, String value) {
    try {
      if (!get(device, setting).equals(value)) {
        Files.writeString(SETTINGS.resolve(device).resolve(setting), value);
      }
    } catch (IOException e) {
      if (!get(device, setting).isEmpty()) { // else the device is gone
        throw new NetworkFailure(
            "cannot change the kernel's setting: sysctl net/ipv6/conf/%s/%s=%s"
                .formatted(device, setting, value),
            e);
      }
    }
  }
}
