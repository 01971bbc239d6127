package dev.waggle.agent.core.mesh;

import dev.waggle.agent.core.mesh.MeshPlan.Backend;
import dev.waggle.agent.core.mesh.MeshPlan.Published;
import dev.waggle.agent.core.network.Devices;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.Ipv6;
import dev.waggle.model.net.Subnet;
import dev.waggle.model.spec.network.PortProtocol;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.MeshPort;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NodeRow;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The rules of published ports. The entry machine, which the client connects to, translates only
 * the destination, so the task sees the client's address. The task's machine records the entry
 * machine in the connection mark and sends replies there, since only it can undo the translation.
 */
final class PortRules {
  /**
   * The source address that tasks see for proxied IPv6 clients. It belonged to 6to4 relays (RFC
   * 7526), so no real client has it and no allow-list of private networks includes it.
   */
  private static final String IPV6_CLIENTS = "192.88.99.6";

  private final MeshPlan plan;
  private final RuleTable ip;
  private final RuleTable ip6;
  private final RuleTable bridge;
  private final Optional<String> timeoutRule;

  PortRules(
      MeshPlan plan, RuleTable ip, RuleTable ip6, RuleTable bridge, Optional<String> timeoutRule) {
    this.plan = plan;
    this.ip = ip;
    this.ip6 = ip6;
    this.bridge = bridge;
    this.timeoutRule = timeoutRule;
  }

  void write(MeshRules.Host host) {
    addPortRules(host.proxied());
    addLoopbackPorts();
    addMachineMaps();
    fixUdpReplySource();
    Consumer<String> nets = ip.set("nets", "type ipv4_addr; flags interval");
    plan.networks().forEach(network -> network.subnets().forEach(nets));
    if (plan.ingress().isPresent()) {
      addReturnRules();
      plan.machines()
          .here()
          .ingressAddress()
          .ifPresent(own -> addSourceNat(own, host.ownsAddress()));
    }
    // Source NAT for a host port's client whose address lies in the subnet of an overlay.
    ip.rules(
        "post",
        "ct status dnat oifname @bridges %s ip saddr @nets %s"
            .formatted(Marks.lacks(Marks.OVERLAY), HostRules.SNAT_GATEWAY));
  }

  private void addPortRules(Set<MeshPlan.HostPort> proxied) {
    String type = "type inet_proto . inet_service";
    BiConsumer<String, String> ports = ip.map("ports", type + " : verdict");
    Consumer<String> published = ip.set("published", type);
    Consumer<String> refusedByIpv6 = ip6.set("published", type);
    Balancer balancer = new Balancer(ip, Balancer.PUBLISHED, timeoutRule);
    for (Published one : plan.published()) {
      String key = one.port().key();
      boolean isPublic = one.port().loopback().isEmpty();
      if (isPublic) {
        published.accept(key);
        if (one.backends().isEmpty() || !proxied.contains(one.port())) {
          refusedByIpv6.accept(key);
        }
      }
      if (!one.backends().isEmpty()) {
        String chain = one.port().chain();
        if (isPublic) {
          ports.accept(key, "goto " + chain);
        }
        if (!one.keepsClientAddress()) {
          ip.rules(chain, Marks.set(Marks.MASQUERADED));
        }
        balancer.add(chain, key, one.backends(), to -> to.ip() + " . " + to.port());
      }
    }
    balancer.finish();
    String balance = "fib daddr type local meta l4proto . th dport vmap @ports";
    ip.rules("pre", balance);
    ip.rules("out", balance);
    // Without a task, or an IPv6 proxy, a client is refused at once and can try the next address.
    List.of(ip, ip6).forEach(table -> refuse(table, "meta l4proto . th dport @published"));
  }

  /** Only the output hook translates these ports, and no other machine or container passes it. */
  private void addLoopbackPorts() {
    List<Published> all =
        plan.published().stream().filter(one -> one.port().loopback().isPresent()).toList();
    if (all.isEmpty()) {
      return;
    }
    String type = "type ipv4_addr . inet_proto . inet_service";
    Consumer<String> published = ip.set("lopublished", type);
    BiConsumer<String, String> ports = ip.map("loports", type + " : verdict");
    for (Published one : all) {
      String key = one.port().loopback().orElseThrow() + " . " + one.port().key();
      published.accept(key);
      if (!one.backends().isEmpty()) {
        ports.accept(key, "goto " + one.port().chain());
      }
    }
    String port = "ip daddr . meta l4proto . th dport ";
    ip.rules(
        "firstout", "ip saddr 127.0.0.1 " + port + "@lopublished ip saddr set " + MeshDevices.HOST);
    ip.rules("out", port + "vmap @loports");
    refuse(ip, port + "@lopublished");
  }

  private static void refuse(RuleTable table, String ports) {
    String unserved = "ct state new " + ports;
    table.rules(
        MeshRules.INPUT_CHAIN,
        unserved + " meta l4proto tcp reject with tcp reset",
        unserved + " reject");
  }

  /** Declares the maps that identify the entry machine by a frame's source MAC address. */
  static void addEntryMaps(MeshPlan plan, RuleTable ip, RuleTable bridge) {
    BiConsumer<String, String> marks = ip.map("asked", "type ether_addr : mark");
    BiConsumer<String, String> zones = ip.map("zones", "typeof ether saddr : ct zone");
    BiConsumer<String, String> macs = bridge.map("asked", "type mark : ether_addr");
    for (NodeRow other : plan.machines().others()) {
      String mark = "0x" + Long.toHexString(Long.decode(Marks.RELAYED) + other.number());
      marks.accept(Machines.mac(other), mark);
      zones.accept(Machines.mac(other), String.valueOf(other.number()));
      macs.accept(mark, Machines.mac(other));
    }
  }

  private void addMachineMaps() {
    addEntryMaps(plan, ip, bridge);
    ip.set("home", "type ipv4_addr . ipv4_addr");
    Map<String, TaskElements.Tasks> taskHosts = new HashMap<>();
    for (Published one : plan.published()) {
      List<Backend> tasks = one.backends();
      taskHosts.put(
          one.port().toString(), new TaskElements.Tasks(tasks, i -> taskHosts(tasks.get(i))));
    }
    ip.fill("home", taskHosts);
  }

  private static List<String> taskHosts(Backend task) {
    return Stream.concat(Stream.of(task.machine()), task.otherAddresses().stream())
        .filter(machine -> !Ipv6.isIpv6(machine))
        .map(machine -> machine + " . " + task.ip())
        .toList();
  }

  /** Fixes the source of UDP replies, which a server sends from its default route's address. */
  private void fixUdpReplySource() {
    BiConsumer<String, String> answers =
        ip.map("answers", "type ipv4_addr . inet_service : ipv4_addr");
    Set<NetworkId> used = new HashSet<>();
    for (MemberRow task : plan.localMembers()) {
      Optional<String> ingressIp =
          plan.ingresses().stream().flatMap(one -> task.addressOn(one.id()).stream()).findFirst();
      for (MeshPort port : task.ports()) {
        if (port.protocol() == PortProtocol.UDP
            && MeshPlanner.isPort(port.target())
            && ingressIp.isPresent()) {
          task.addresses()
              .forEach(own -> answers.accept(own.ip() + " . " + port.target(), ingressIp.get()));
          task.addresses().forEach(own -> used.add(own.network()));
        }
      }
    }
    for (NetworkRow network : plan.networks()) {
      if (used.contains(network.id()) && !network.ingress()) {
        ip.rules(
            "first",
            "iifname "
                + MeshRules.device(network.id())
                + " ip daddr != "
                + MeshPlan.nftSet(network.subnets())
                + " ip saddr set ip saddr . udp sport map @answers");
      }
    }
  }

  private String ingressBridges() {
    return plan.anyIngress(one -> MeshRules.device(one.id()));
  }

  /**
   * Records the entry machine, marks replies for it, and drops other connections within ingress.
   *
   * @param subnets of ingress, in the table's family
   */
  static void trackEntryMachine(
      MeshPlan plan, RuleTable ip, Optional<String> timeoutRule, String subnets) {
    String bridges = plan.anyIngress(one -> MeshRules.device(one.id()));
    String from = "iifname " + bridges;
    // A client may use one source port towards two machines, which may pick the same task. In zones
    // of their own these are two connections, and the kernel gives one another port.
    ip.rules("first", from + " ct original zone set ether saddr map @zones");
    timeoutRule.ifPresent(rule -> ip.rules("remember", from + " ct state new " + rule));
    ip.rules("remember", from + " ct state new ct mark set ether saddr map @asked");
    ip.rules(
        "steer",
        "%s saddr %s ct direction reply %s meta mark set ct mark & 0x8000ffff"
            .formatted(ip.family(), subnets, Marks.has(Marks.RELAYED)));
    ip.rules(
        "guard",
        "%s oifname %s ct state new ct status & dnat == 0 %s drop"
            .formatted(from, bridges, Marks.lacks(Marks.RELAYED)));
  }

  private void addReturnRules() {
    trackEntryMachine(plan, ip, timeoutRule, plan.anyIngress(NetworkRow::subnet));
    bridge.rules(
        "post", "ether daddr " + MeshDevices.RETURN_MAC + " ether daddr set meta mark map @asked");
    // A task's request to its own machine is bridged, not routed, and would keep the task's MAC.
    bridge.rules(
        "post",
        "oifname "
            + plan.anyIngress(one -> MeshRules.quoted(Devices.vxlan(one.id())))
            + " ether type ip ether saddr set "
            + Machines.mac(plan.machines().here()));
  }

  /**
   * Applies source NAT where the task's reply would bypass this machine's translation: the client
   * is on this machine or the task's, or the task would look for its address on its own link.
   */
  private void addSourceNat(String onIngress, boolean ownsAddress) {
    String address = plan.machines().here().address();
    boolean unreachable =
        Ipv6.isIpv6(address)
            || plan.networks().stream()
                .anyMatch(network -> Subnet.of(network.subnet()).contains(Ipv4.number(address)));
    String asMachine = " snat to " + (ownsAddress && !unreachable ? address : onIngress);
    String to = "oifname " + ingressBridges() + " ";
    String translated = "ct status dnat " + to;
    ip.rules("post", translated + Marks.has(Marks.MASQUERADED) + " snat to " + onIngress);
    ip.rules(
        "post",
        translated + "ct original ip daddr " + MeshDevices.HOST + " snat to " + IPV6_CLIENTS);
    for (String inside :
        List.of(
            "fib saddr type local",
            Marks.has(Marks.OVERLAY),
            "iifname @engine",
            "ip saddr @nets",
            "ip saddr . ip daddr @home")) {
      ip.rules("post", translated + inside + asMachine);
    }
    // Identity NAT, or the engine would masquerade its own networks' containers as the gateway,
    // whose address is the same on every machine.
    ip.rules("post", translated + "snat to ip saddr");
    // Repeat the subnet check here, since the entry machine may not know the task's networks.
    ip.rules(
        "post",
        to
            + Marks.has(Marks.RELAYED)
            + " ip saddr != "
            + plan.anyIngress(NetworkRow::subnet)
            + " ip saddr @nets"
            + asMachine);
  }
}
