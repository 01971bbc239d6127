package dev.waggle.agent.core.mesh;

import static dev.waggle.agent.core.mesh.MeshDevices.HOST;
import static dev.waggle.agent.core.mesh.MeshRules.ANY_BRIDGE;
import static dev.waggle.agent.core.mesh.MeshRules.device;

import dev.waggle.agent.core.network.Audit;
import dev.waggle.protocol.network.NetworkRow;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The rules between the host and its overlays. Only a marked packet finds the {@link HostRoutes},
 * and only translated connections and replies to containers are marked.
 */
final class HostRules {
  /** Translates the source to the gateway of the outgoing bridge. */
  static final String SNAT_GATEWAY = "snat to oifname map @gateways";

  static final String MARK_OVERLAY = "meta mark set meta mark | " + Marks.OVERLAY;

  private final MeshPlan plan;
  private final RuleTable ip;

  HostRules(MeshPlan plan, RuleTable ip) {
    this.plan = plan;
    this.ip = ip;
  }

  /**
   * Makes the host the gateway: it answers ARP for that address, and sends ARP requests from it.
   *
   * @param source the address from which a UDP server of the host replies to a container
   */
  void addGatewayRules(RuleTable arp, Optional<String> source) {
    String type = "type ifname : ipv4_addr";
    // The map is not named "gateway", which nft may parse as a keyword in a saved ruleset.
    BiConsumer<String, String> gateway =
        ip.map("gateways", type).andThen(arp.map("gateways", type));
    Consumer<String> gates = ip.set("gates", "type ifname . ipv4_addr");
    Consumer<String> bridges = ip.set("bridges", "type ifname");
    for (NetworkRow network : plan.networks()) {
      gateway.accept(device(network.id()), network.gateway());
      gates.accept(device(network.id()) + " . " + network.gateway());
      bridges.accept(device(network.id()));
    }
    arp.rules("in", "iifname " + ANY_BRIDGE + " meta mark set " + Marks.OVERLAY);
    arp.rules("out", "arp operation request arp saddr ip set oifname map @gateways");
    ip.rules(
        "pre",
        "iifname . ip daddr @gates meta l4proto . th dport vmap @ports",
        "iifname . ip daddr @gates meta l4proto udp dnat to " + source.orElse(HOST),
        "iifname . ip daddr @gates dnat to " + HOST);
    ip.rules("firstout", "oifname " + ANY_BRIDGE + " icmp type redirect drop");
  }

  void addMarkRules() {
    ip.rules(
        "inward",
        "ct direction original ct status dnat " + MARK_OVERLAY,
        "ct direction reply " + Marks.has(Marks.OVERLAY) + " " + MARK_OVERLAY);
    ip.rules(
        "steer",
        "iifname @bridges ct direction original " + Marks.set(Marks.OVERLAY),
        "jump inward");
    ip.rules("steerout", "jump inward");
  }

  /**
   * Allows the two connections that the host opens itself: {@code docker-proxy} to a container with
   * a host port, and the {@link PeerChecks}.
   */
  void allowHostConnections(List<Audit.Proxied> proxied) {
    Consumer<String> targets = ip.set("proxied", "type ipv4_addr . inet_proto . inet_service");
    proxied.forEach(one -> targets.accept(one.ip() + " . " + one.protocol() + " . " + one.port()));
    Consumer<String> peers = ip.set("peers", "type ipv4_addr");
    plan.machines().others().forEach(other -> other.ingressAddress().ifPresent(peers));
    String untranslated = "ct direction original ct status & dnat == 0 ";
    String allow = Marks.set(Marks.HOST);
    ip.rules(
        "steerout",
        untranslated + "meta skuid 0 ip daddr . meta l4proto . th dport @proxied " + allow,
        untranslated + "ip saddr " + HOST + " ip daddr @peers " + allow,
        "ct direction original " + Marks.has(Marks.HOST) + " " + MARK_OVERLAY);
    // Also block sockets bound to a bridge, which need no route. Drop rather than reject, because
    // docker-proxy may connect just before its rule exists, and its next SYN then passes.
    ip.rules(
        "leave",
        "oifname @bridges ct state new ct status & dnat == 0 " + Marks.lacks(Marks.HOST) + " drop");
    String own = Marks.has(Marks.HOST) + " oifname @bridges ";
    plan.machines()
        .here()
        .ingressAddress()
        .ifPresent(here -> ip.rules("post", own + "ip daddr @peers snat to " + here));
    ip.rules("post", own + SNAT_GATEWAY);
  }

  /** Serves published ports on 127.0.0.1 without {@code route_localnet}, which exposes loopback. */
  void addLoopbackRules(boolean engineLacksProxy) {
    if (engineLacksProxy) {
      // Such an engine DNATs host ports on 127.0.0.1 itself, so the mark must be set earlier.
      ip.rules("firstout", "ip daddr 127.0.0.0/8 " + MARK_OVERLAY);
    }
    ip.rules(
        "firstout", "ip saddr 127.0.0.1 meta l4proto . th dport @published ip saddr set " + HOST);
    ip.rules("lastin", "ip saddr 127.0.0.0/8 ip daddr " + HOST + " ip daddr set 127.0.0.1");
    // An engine without its userland proxy sets route_localnet itself.
    ip.rules("first", "iifname " + ANY_BRIDGE + " ip daddr 127.0.0.0/8 drop");
  }

  /** Filters what containers send to their host. DNS and virtual addresses are handled earlier. */
  void addInputRules(RuleTable ip6) {
    for (NetworkRow network : plan.networks()) {
      // rp_filter is loose, so check sources here. A machine's ingress address fits any ingress.
      List<NetworkRow> sources = network.ingress() ? plan.ingresses() : List.of(network);
      String own =
          MeshPlan.nftSet(sources.stream().flatMap(row -> row.subnets().stream()).toList());
      ip.rules("forged", "iifname " + device(network.id()) + " ip saddr != " + own + " drop");
    }
    ip.rules("forged");
    ip.rules(
        MeshRules.INPUT_CHAIN,
        "iifname @bridges ct state new jump forged",
        "iifname @internal ct state new ip daddr " + HOST + " icmp type echo-request accept",
        "iifname @internal ct state != { established, related } drop");
    // Without IPv6 on its network, a device still has a link-local address.
    String others = plan.dualStacks().isEmpty() ? "" : " %1$s != @bridges";
    ip6.rules(
        MeshRules.INPUT_CHAIN, ("%1$s " + ANY_BRIDGE + others + " drop").formatted("iifname"));
    ip6.rules("leave", ("%1$s " + ANY_BRIDGE + others + " drop").formatted("oifname"));
  }

  /**
   * As in Docker, the operator's NAT rules must see only traffic that leaves an overlay. So traffic
   * inside gets an identity NAT, because the first translation wins. Call it after all other rules.
   */
  void addIdentityNat() {
    // Only an IPv4 subnet may hold an address of the host, and some kernels have no fib for IPv6.
    String notHost = ip.isIpv6() ? "" : " fib daddr type != local";
    ip.rules(
        "pre",
        "iifname @bridges %1$s daddr @nets%2$s dnat to %1$s daddr".formatted(ip.family(), notHost));
    ip.rules(
        "post",
        "oifname @bridges " + Marks.has(Marks.OVERLAY) + " snat to " + ip.family() + " saddr");
    // Behind iptables (100) and firewalld (110).
    ip.hook("outward", "type nat hook postrouting priority 190");
    ip.rules("outward", "iifname " + ANY_BRIDGE + " oifname != " + ANY_BRIDGE + " masquerade");
  }
}
