package dev.waggle.agent.core.mesh;

import dev.waggle.agent.core.mesh.MeshPlan.VirtualIp;
import dev.waggle.agent.core.network.Audit;
import dev.waggle.agent.core.network.Devices;
import dev.waggle.agent.core.network.HostAddresses;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.net.Ipv4;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NodeRow;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** Translates a plan into nftables tables for virtual IPs, DNS and network isolation. */
public final class MeshRules {
  /** The chain that refuses packets for the host which no listener there should get. */
  static final String INPUT_CHAIN = "nobody";

  /** The families that have a table. */
  public static final List<String> FAMILIES = List.of("ip", "ip6", "bridge", "arp");

  /**
   * An open connection may be idle for five days, which is also the kernel's default. An unanswered
   * connect expires soon: until then its retries, and every connect from the same source port, go
   * to the same task, which may be dead. The kernel never updates such an object, so another policy
   * needs another name.
   */
  private static final String TIMEOUT =
      "ct timeout balanced { protocol tcp; l3proto %s; policy = { syn_sent : 2, established : 432000 }; }";

  static final String ANY_BRIDGE = quoted(Devices.BRIDGES + "*");
  static final String ANY_VXLAN = quoted(Devices.VXLANS + "*");

  private final MeshPlan plan;

  /** The rule that applies {@link #TIMEOUT}, overriding the host's idle timeout. */
  private final Optional<String> timeoutRule;

  private final RuleTable ip;
  private final RuleTable ip6;
  private final RuleTable bridge = new RuleTable("bridge");
  private final RuleTable arp = new RuleTable("arp");

  /**
   * The properties of the host on which the rules depend.
   *
   * @param ownsAddress whether one of its devices has the address of its data path
   * @param hasTimeouts whether its kernel has {@code ct timeout}; Raspberry Pi's has not
   * @param audit its engine's bridges, host ports and MAC addresses
   * @param source the address that its kernel picks for a packet to an overlay
   * @param engineLacksProxy whether its engine runs without its userland proxy
   * @param lacksIpv6Modules whether its kernel refuses the {@link #ipv6PortsTrial}
   * @param proxied the published ports on which its IPv6 proxies listen
   */
  public record Host(
      boolean ownsAddress,
      boolean hasTimeouts,
      Audit audit,
      HostAddresses addresses,
      Optional<String> source,
      boolean engineLacksProxy,
      boolean lacksIpv6Modules,
      Set<MeshPlan.HostPort> proxied) {}

  private MeshRules(MeshPlan plan, Host host, List<RuleTable> before) {
    this.ip = successor("ip", before);
    this.ip6 = successor("ip6", before);
    this.plan = plan;
    this.timeoutRule =
        host.hasTimeouts()
            ? Optional.of("meta l4proto tcp ct timeout set \"balanced\"")
            : Optional.empty();
  }

  private static RuleTable successor(String family, List<RuleTable> before) {
    return before.stream()
        .filter(table -> table.family().equals(family))
        .findFirst()
        .map(RuleTable::successor)
        .orElseGet(() -> new RuleTable(family));
  }

  /**
   * Builds the tables in the order of {@link #FAMILIES}, in time proportional to the tasks that
   * have changed.
   *
   * @param before the tables of an earlier plan with the same IPv6 subnets
   */
  public static List<RuleTable> of(
      MeshPlan plan, NameRules names, Host host, List<RuleTable> before) {
    MeshRules rules = new MeshRules(plan, host, before);
    HostRules hostRules = new HostRules(plan, rules.ip);
    rules.addHooks();
    rules.engineBridges(rules.ip, host);
    List<MeshPlan.DualStack> dual = plan.dualStacks();
    if (plan.machines().hasIpv6() || !dual.isEmpty()) {
      filterHooks(rules.ip6);
      rules.engineBridges(rules.ip6, host);
    }
    new DataPathRules(plan, rules.ip, plan.machines().hasIpv6() ? rules.ip6 : rules.ip)
        .write(rules.bridge);
    names.write(rules.ip);
    rules.addVipRules();
    hostRules.addGatewayRules(rules.arp, host.source());
    hostRules.addMarkRules();
    hostRules.addLoopbackRules(host.engineLacksProxy());
    hostRules.addInputRules(rules.ip6);
    rules.addLocalMemberRules(host.audit());
    hostRules.allowHostConnections(host.audit().proxied());
    new PortRules(plan, rules.ip, rules.ip6, rules.bridge, rules.timeoutRule).write(host);
    MtuRules.write(rules.ip, plan.networks());
    rules.addIsolationRules();
    if (!dual.isEmpty()) {
      rules.translationHooks(rules.ip6);
      MtuRules.write(rules.ip6, dual.stream().map(MeshPlan.DualStack::row).toList());
      new Ipv6Rules(plan, rules.ip6, rules.timeoutRule).write(rules.bridge, host);
    }
    return List.of(rules.ip, rules.ip6, rules.bridge, rules.arp);
  }

  /** Returns the command that marks a subnet's connections from before an upgrade as overlay. */
  public static String markOldFlowsCommand(String subnet) {
    return "conntrack -U -s %1$s --mark %2$s/%2$s".formatted(subnet, Marks.OVERLAY);
  }

  /** Returns an nft script that tests for conntrack timeout policies, which are optional. */
  public static String timeoutTrial() {
    return "table ip " + RuleTable.NAME + "-trial {\n" + TIMEOUT.formatted("ip") + "\n}\n";
  }

  /** Returns an nft script that tests for the modules that {@link Ipv6PortRules} need. */
  public static String ipv6PortsTrial() {
    return "table ip6 "
        + RuleTable.NAME
        + "-trial {\nchain trial {\n"
        + Ipv6PortRules.DUP_TO_ENTRY
        + "\n}\n}\n";
  }

  /** Declares the base chains. Their priorities put them just before the engine's own rules. */
  private void addHooks() {
    filterHooks(ip);
    translationHooks(ip);
    ip.hook("leave", "type filter hook output priority 0");
    ip.hook("out", "type nat hook output priority -110");

    ip.hook(INPUT_CHAIN, "type filter hook input priority -10");
    ip.hook("lastin", "type filter hook input priority 200");
    ip.hook("last", "type filter hook input priority 100000"); // behind all firewalls
    ip6.hook(INPUT_CHAIN, "type filter hook input priority -10");
    ip6.hook("leave", "type filter hook output priority 0");
    arp.hook("in", "type filter hook input priority 0");
    arp.hook("out", "type filter hook output priority 0");
    bridge.hook("pre", "type filter hook prerouting priority -300");
    bridge.hook("post", "type filter hook postrouting priority 0");
    bridge.hook("wrap", "type filter hook postrouting priority 10");
  }

  private void translationHooks(RuleTable table) {
    timeoutRule.ifPresent(_ -> table.object(TIMEOUT.formatted(table.family())));
    table.hook("remember", "type filter hook prerouting priority -150");
    table.hook("pre", "type nat hook prerouting priority -110");
    table.hook("steer", "type filter hook prerouting priority -90");
    table.hook("steerout", "type route hook output priority -90");
    table.hook("post", "type nat hook postrouting priority 90");
  }

  private static void filterHooks(RuleTable table) {
    table.hook("first", "type filter hook prerouting priority -300");
    table.hook("firstout", "type filter hook output priority -300");
    table.hook("guard", "type filter hook forward priority -10");
  }

  /** Returns the bridges of the engine's own networks, except any that is the host's uplink. */
  public static List<String> engineBridges(MeshPlan plan, Audit audit, HostAddresses host) {
    Set<String> uplinks =
        host.devicesTowards(
            Stream.concat(Stream.of(plan.machines().here()), plan.machines().others().stream())
                .map(NodeRow::address)
                .toList());
    return Stream.concat(Stream.of("docker0"), audit.bridges().stream())
        .filter(device -> !uplinks.contains(device))
        .distinct()
        .sorted()
        .toList();
  }

  private void engineBridges(RuleTable table, Host host) {
    engineBridges(plan, host.audit(), host.addresses()).stream()
        .map(MeshRules::quoted)
        .forEach(table.set("engine", "type ifname"));
  }

  private void addVipRules() {
    BiConsumer<String, String> vips = ip.map("vips", "type ifname . ipv4_addr : verdict");
    Balancer balancer = new Balancer(ip, Balancer.VIRTUAL, timeoutRule);
    for (VirtualIp one : plan.virtualIps()) {
      if (!one.targets().isEmpty()) {
        String chain = "v-" + one.ip();
        vips.accept(device(one.network()) + " . " + one.ip(), "goto " + chain);
        balancer.add(chain, one.ip(), one.targets(), Function.identity());
      }
    }
    balancer.finish();
    Consumer<String> arpAddresses = ip.set("answered", "type ifname . ipv4_addr");
    plan.arpAddresses()
        .forEach(at -> arpAddresses.accept(quoted(at.device()) + " . " + at.address()));
    String hasPorts = "meta l4proto { tcp, udp, sctp } ";
    // Without a task the client is refused at once: no program listens on port 0.
    ip.rules(
        "pre",
        hasPorts + "iifname . ip daddr vmap @vips",
        "iifname . ip daddr @answered " + hasPorts + "dnat to " + MeshDevices.HOST + ":0",
        "iifname . ip daddr @answered meta l4proto icmp dnat to " + MeshDevices.HOST);
    // A rejected datagram leaves no conntrack entry, so its sender reaches the first new task.
    ip.rules(
        INPUT_CHAIN,
        "ip daddr " + MeshDevices.HOST + " tcp dport 0 accept",
        "ip daddr " + MeshDevices.HOST + " meta l4proto { udp, sctp } th dport 0 reject");
  }

  private void addLocalMemberRules(Audit audit) {
    Consumer<String> self = ip.set("self", "type ipv4_addr . ipv4_addr");
    BiConsumer<String, String> macMap = bridge.map("known", "type ether_addr : ether_addr");
    String machine = Machines.mac(plan.machines().here());
    macMap.accept(machine, machine);
    for (MemberRow member : plan.localMembers()) {
      for (MemberRow.Address address : member.addresses()) {
        self.accept(address.ip() + " . " + address.ip());
        String derived = Ipv4.mac(address.ip());
        macMap.accept(
            derived, audit.strangeMacs().getOrDefault(address.ip(), address.mac().orElse(derived)));
      }
    }
    ip.rules(
        "post",
        "ct status dnat ip saddr . ip daddr @self "
            + Marks.has(Marks.OVERLAY)
            + (plan.ingress().isEmpty()
                ? ""
                : " oifname != " + plan.anyIngress(one -> device(one.id())))
            + " "
            + HostRules.SNAT_GATEWAY);
    // Other machines send to the MAC address that follows from the IP address. The frame for a
    // container that is not known yet is routed into its own bridge, and ARP finds it.
    bridge.rules(
        "pre",
        "iifname " + ANY_VXLAN + " ether daddr set ether daddr map @known accept",
        "iifname %s ether type ip ether daddr set %s meta pkttype set host meta mark set %s"
            .formatted(ANY_VXLAN, machine, Marks.OVERLAY));
  }

  private void addIsolationRules() {
    Consumer<String> same = ip.set("same", "type ifname . ifname");
    Consumer<String> internal = ip.set("internal", "type ifname");
    for (NetworkRow network : plan.networks()) {
      same.accept(device(network.id()) + " . " + device(network.id()));
      if (network.internal() && !network.ingress()) {
        internal.accept(device(network.id()));
      }
      // Otherwise traffic to a removed virtual IP could reach an unrelated host on the LAN.
      ip.rules(
          "stray",
          "iifname "
              + device(network.id())
              + " ip daddr "
              + MeshPlan.nftSet(network.subnets())
              + " drop");
    }
    ip.rules("stray");
    ip.rules(
        "guard",
        // Packets that conntrack cannot match miss the reverse NAT, and would provoke a reset.
        "oifname " + ANY_BRIDGE + " ct state invalid drop",
        "iifname . oifname @same accept",
        "iifname " + ANY_BRIDGE + " ct state invalid drop",
        "iifname @internal ct state new drop",
        "iifname @bridges ct state new jump stray",
        "oifname " + ANY_BRIDGE + " ct state new ct status & dnat == 0 drop");
    new HostRules(plan, ip).addIdentityNat();
  }

  static String device(NetworkId network) {
    return quoted(Devices.bridge(network));
  }

  static String quoted(String name) {
    return '"' + name + '"';
  }
}
