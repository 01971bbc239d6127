package dev.waggle.agent.core.mesh;

import static dev.waggle.agent.core.mesh.MeshRules.ANY_BRIDGE;
import static dev.waggle.agent.core.mesh.MeshRules.quoted;

import dev.waggle.agent.core.mesh.MeshPlan.DualStack;
import dev.waggle.model.net.Ipv6Pool;
import dev.waggle.model.spec.network.PortProtocol;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.MeshPort;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Published ports where ingress has IPv6: as with {@link PortRules}, the task sees its client. A
 * client that would need source NAT is left to the port's proxy, and arrives by IPv4.
 */
final class Ipv6PortRules {
  static final String DUP_TO_ENTRY = "fib daddr type local dup to " + Ipv6Routes.ENTRY_MACHINE;

  private final MeshPlan plan;
  private final RuleTable ip6;
  private final Optional<String> timeoutRule;
  private final List<Ipv6Pool> ingress;

  Ipv6PortRules(MeshPlan plan, RuleTable ip6, Optional<String> timeoutRule) {
    this.plan = plan;
    this.ip6 = ip6;
    this.timeoutRule = timeoutRule;
    this.ingress = plan.ingresses().stream().flatMap(row -> row.ipv6().stream()).toList();
  }

  /**
   * @param hasModules whether the kernel has the nft modules; if not, the proxies serve all
   */
  void write(RuleTable bridge, boolean hasModules) {
    if (ingress.isEmpty()) {
      return;
    }
    fixUdpReplySource();
    PortRules.addEntryMaps(plan, ip6, bridge);
    PortRules.trackEntryMachine(
        plan, ip6, timeoutRule, MeshPlan.nftSet(ingress.stream().map(Ipv6Pool::subnet).toList()));
    if (!hasModules) {
      return;
    }
    addPortRules();
    // Replies must return through the machine that the client connected to, even if the client is
    // this machine. A packet to a local address cannot be routed away, so send a copy there.
    ip6.rules(
        "steer",
        "meta mark & 0xffff0000 == %s iifname @bridges %s drop"
            .formatted(Marks.RELAYED, DUP_TO_ENTRY));
  }

  private void addPortRules() {
    BiConsumer<String, String> ports = ip6.map("ports", "type inet_proto . inet_service : verdict");
    Balancer balancer = new Balancer(ip6, Balancer.PUBLISHED.forIpv6(), timeoutRule);
    boolean enabled = !plan.ipv6Ports().isEmpty() && ingress.size() == plan.ingresses().size();
    for (MeshPlan.Published one : plan.published()) {
      if (enabled && one.keepsClientAddress() && !one.backends().isEmpty()) {
        ports.accept(one.port().key(), "goto " + one.port().chain());
        balancer.add(
            one.port().chain(),
            one.port().key(),
            one.backends(),
            to -> onIngress(to.ip()).orElse("::") + " . " + to.port());
      }
    }
    balancer.finish();
    if (plan.ipv6Ports().isEmpty()) {
      // Else a connection from before ipv6=off would stay translated, and a UDP flow for ever.
      ip6.rules(
          "remember",
          "ct status dnat ct direction original iifname != "
              + ANY_BRIDGE
              + " meta l4proto . th dport @published fib daddr type local drop");
    }
    ip6.rules(
        "pre",
        "iifname != "
            + ANY_BRIDGE
            + " iifname != @engine ip6 saddr != fe80::/10 fib daddr type local meta l4proto . th dport vmap @ports");
  }

  /** Fixes the source of UDP replies, which a server sends from its default route's address. */
  private void fixUdpReplySource() {
    BiConsumer<String, String> answers =
        ip6.map("answers", "type ipv6_addr . inet_service : ipv6_addr");
    for (DualStack network : plan.dualStacks()) {
      if (network.row().ingress()) {
        continue;
      }
      ip6.rules(
          "first",
          "iifname %s ip6 daddr != %s ip6 saddr set ip6 saddr . udp sport map @answers"
              .formatted(quoted(network.bridge()), network.pool().subnet()));
      for (MemberRow task : plan.localMembers()) {
        Optional<String> taskIp = task.addressOn(network.row().id()).map(network.pool()::address);
        Optional<String> ingressIp =
            taskIp.isEmpty()
                ? Optional.empty()
                : task.addresses().stream().flatMap(at -> onIngress(at.ip()).stream()).findFirst();
        for (MeshPort port : task.ports()) {
          if (ingressIp.isPresent()
              && port.protocol() == PortProtocol.UDP
              && MeshPlanner.isPort(port.target())) {
            answers.accept(taskIp.orElseThrow() + " . " + port.target(), ingressIp.get());
          }
        }
      }
    }
  }

  private Optional<String> onIngress(String ipv4) {
    return ingress.stream()
        .filter(pool -> pool.maps(ipv4))
        .findFirst()
        .map(pool -> pool.address(ipv4));
  }
}
