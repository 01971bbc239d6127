package dev.waggle.agent.core.mesh;

import static dev.waggle.agent.core.mesh.MeshRules.ANY_BRIDGE;
import static dev.waggle.agent.core.mesh.MeshRules.ANY_VXLAN;
import static dev.waggle.agent.core.mesh.MeshRules.quoted;

import dev.waggle.agent.core.mesh.MeshPlan.DualStack;
import dev.waggle.agent.core.network.Audit;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The IPv6 rules of dual-stack networks, with the same load balancing and isolation as IPv4. Unlike
 * in IPv4, gateways and virtual addresses are assigned to the bridge ({@link Ipv6Routes}).
 */
final class Ipv6Rules {
  private static final String DISCOVERY =
      "icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } ip6 hoplimit 255";

  /** Matches unsolicited packets. State "new" would miss the ICMPv6 that is never tracked. */
  private static final String UNSOLICITED = "ct state != { established, related } ";

  private final MeshPlan plan;
  private final List<DualStack> networks;
  private final RuleTable ip6;
  private final Optional<String> timeoutRule;

  Ipv6Rules(MeshPlan plan, RuleTable ip6, Optional<String> timeoutRule) {
    this.plan = plan;
    this.networks = plan.dualStacks();
    this.ip6 = ip6;
    this.timeoutRule = timeoutRule;
  }

  void write(RuleTable bridge, MeshRules.Host host) {
    new HostRules(plan, ip6).addMarkRules();
    addVipRules();
    addLocalMemberRules(bridge);
    new Ipv6PortRules(plan, ip6, timeoutRule).write(bridge, !host.lacksIpv6Modules());
    addInputRules();
    addOutputRules(host.audit());
    addIsolationRules();
  }

  private void addVipRules() {
    BiConsumer<String, String> vips = ip6.map("vips", "type ifname . ipv6_addr : verdict");
    Consumer<String> allVips = ip6.set("answered", "type ipv6_addr");
    Balancer balancer = new Balancer(ip6, Balancer.VIRTUAL.forIpv6(), timeoutRule);
    for (DualStack network : networks) {
      for (MeshPlan.VirtualIp one : plan.virtualIpsOn(network.row().id())) {
        String address = network.pool().address(one.ip());
        allVips.accept(address);
        if (!one.targets().isEmpty()) {
          String chain = "v-" + one.ip();
          vips.accept(quoted(network.bridge()) + " . " + address, "goto " + chain);
          balancer.add(chain, address, one.targets(), network.pool()::address);
        }
      }
    }
    balancer.finish();
    ip6.rules("pre", "meta l4proto { tcp, udp, sctp } iifname . ip6 daddr vmap @vips");
  }

  private void addLocalMemberRules(RuleTable bridge) {
    Consumer<String> self = ip6.set("self", "type ipv6_addr . ipv6_addr");
    BiConsumer<String, String> gateway = ip6.map("gateways", "type ifname : ipv6_addr");
    for (DualStack network : networks) {
      gateway.accept(quoted(network.bridge()), network.pool().gateway());
      plan.localMembers().stream()
          .flatMap(member -> member.addressOn(network.row().id()).stream())
          .map(network.pool()::address)
          .forEach(ip -> self.accept(ip + " . " + ip));
    }
    ip6.rules("post", "ct status dnat ip6 saddr . ip6 daddr @self " + HostRules.SNAT_GATEWAY);
    // As on IPv4, the frame for a container that is not known yet is routed into its own bridge.
    bridge.rules(
        "pre",
        "iifname " + ANY_VXLAN + " icmpv6 type nd-neighbor-advert accept",
        "iifname %s ether type ip6 ether daddr set %s meta pkttype set host meta mark set %s"
            .formatted(ANY_VXLAN, Machines.mac(plan.machines().here()), Marks.OVERLAY));
  }

  /** Filters traffic to the host's own programs. */
  private void addInputRules() {
    for (DualStack network : networks) {
      String device = quoted(network.bridge());
      String subnet = network.pool().subnet();
      ip6.rules(
          "forged",
          "iifname " + device + " ip6 saddr != " + subnet + " drop",
          "iifname != " + device + " ip6 daddr " + subnet + " drop",
          "ip6 daddr " + subnet + " icmpv6 type echo-request accept");
    }
    ip6.rules(
        MeshRules.INPUT_CHAIN,
        "iifname @bridges " + DISCOVERY + " accept",
        UNSOLICITED + "jump forged",
        "ip6 daddr @answered meta l4proto tcp reject with tcp reset",
        "ip6 daddr @answered reject",
        "iifname @internal " + UNSOLICITED + "drop");
  }

  /**
   * The host opens only the connections of {@code docker-proxy} to a container with a host port.
   */
  private void addOutputRules(Audit audit) {
    Consumer<String> proxied = ip6.set("proxied", "type ipv6_addr . inet_proto . inet_service");
    for (DualStack network : networks) {
      audit.proxied().stream()
          .filter(one -> network.row().has(one.ip()))
          .forEach(one ->
              proxied.accept(
                  network.pool().address(one.ip()) + " . " + one.protocol() + " . " + one.port()));
    }
    ip6.rules(
        "steerout",
        "ct direction original meta skuid 0 ip6 daddr . meta l4proto . th dport @proxied "
            + Marks.set(Marks.HOST),
        "ct direction original " + Marks.has(Marks.HOST) + " " + HostRules.MARK_OVERLAY);
    ip6.rules(
        "leave",
        "oifname @bridges icmpv6 type nd-redirect drop",
        "oifname @bridges ct state new ct status & dnat == 0 " + Marks.lacks(Marks.HOST) + " drop");
  }

  private void addIsolationRules() {
    Consumer<String> bridges = ip6.set("bridges", "type ifname");
    Consumer<String> same = ip6.set("same", "type ifname . ifname");
    Consumer<String> internal = ip6.set("internal", "type ifname");
    for (DualStack network : networks) {
      String device = quoted(network.bridge());
      bridges.accept(device);
      same.accept(device + " . " + device);
      if (network.row().ingress()) {
        ip6.rules(
            "guard",
            "oifname " + device + " " + DISCOVERY + " accept",
            "oifname " + device + " ct state untracked drop");
      } else if (network.row().internal()) {
        internal.accept(device);
      }
    }
    ip6.rules(
        "guard",
        "oifname @bridges ct state invalid drop",
        "iifname . oifname @same accept",
        // The host forwards IPv6 now, but not for the networks that have none.
        "iifname " + ANY_BRIDGE + " iifname != @bridges drop",
        "iifname @bridges ct state { invalid, untracked } drop",
        "iifname @internal ct state new drop",
        "oifname @bridges ct status dnat accept",
        "oifname " + ANY_BRIDGE + " " + UNSOLICITED + "drop");
    Consumer<String> nets = ip6.set("nets", "type ipv6_addr; flags interval");
    networks.forEach(network -> nets.accept(network.pool().subnet()));
    new HostRules(plan, ip6).addIdentityNat();
  }
}
