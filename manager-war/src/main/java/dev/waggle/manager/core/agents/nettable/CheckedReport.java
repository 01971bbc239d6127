package dev.waggle.manager.core.agents.nettable;

import dev.waggle.model.id.Ids;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.Ipv6;
import dev.waggle.model.net.LeaseClaims;
import dev.waggle.model.net.Subnet;
import dev.waggle.model.object.node.NodeNetwork;
import dev.waggle.protocol.ReportLimits;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkMode;
import dev.waggle.protocol.network.NetworkReport;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A node's network report, with oversized and malformed values removed.
 *
 * @param storable the part that goes into the state
 */
record CheckedReport(NodeNetwork.Reported storable, List<String> problems) {
  static final int DEFAULT_MTU = 1_500;
  private static final int MIN_MTU = 576;
  private static final int MAX_NETWORKS = 1_000;

  /** An MTU above jumbo frames is loopback's, which would not suit nodes that join later. */
  private static final int MAX_MTU = 9_216;

  /** A wider route is a default route, such as a VPN's 0.0.0.0/1, and not a host network. */
  private static final int SHORTEST_PREFIX = 8;

  static CheckedReport of(NetworkReport raw) {
    NetworkReport reported = ReportLimits.network(raw);
    boolean local = reported.mode().equals(Optional.of(NetworkMode.LOCAL));
    String address =
        reported.address().equals("::1") ? "127.0.0.1" : Ipv6.canonical(reported.address());
    boolean hasAddress = Ipv4.parse(address).isPresent() || isHostAddress(address);
    boolean hasOverlays = local || (reported.mode().isPresent() && hasAddress);
    NodeNetwork.Reported storable =
        new NodeNetwork.Reported(
            hasOverlays,
            reported.mode().isPresent() && !hasOverlays
                ? Optional.of(
                    "overlay networks need a routable address: join with --data-path-addr")
                : reported.whyNotReady(),
            local,
            hasAddress ? address : local ? "127.0.0.1" : "",
            reported.mtu() < MIN_MTU || reported.mtu() > MAX_MTU ? DEFAULT_MTU : reported.mtu(),
            subnets(reported.used()),
            reported.tunnelKey().filter(SafePatterns.TUNNEL_KEY),
            reported.standaloneContainers().stream()
                .filter(container -> SafePatterns.CONTAINER.test(container.id()))
                .sorted(Comparator.comparing(MemberRow::id))
                .map(CheckedReport::standalone)
                .toList(),
            reported.otherAddresses().stream()
                .filter(CheckedReport::isHostAddress)
                // Omit IPv6 addresses in an IPv4 swarm: it may have older nodes, which reject them.
                .filter(other -> Ipv6.isIpv6(address) || !Ipv6.isIpv6(other))
                .map(Ipv6::canonical)
                .distinct()
                .sorted()
                .toList(),
            reported.stopping().stream()
                .filter(Ids::isWellFormed)
                .map(TaskId::new)
                .sorted()
                .toList(),
            reported.leases().map(CheckedReport::claims),
            subnets(reported.shared()));

    return new CheckedReport(storable, reported.troubles());
  }

  private static List<String> subnets(List<String> reported) {
    return reported.stream()
        .flatMap(text -> Subnet.parse(text).stream())
        .filter(subnet -> subnet.length() >= SHORTEST_PREFIX)
        .distinct()
        .sorted()
        .map(Subnet::toString)
        .toList();
  }

  private static LeaseClaims claims(LeaseClaims reported) {
    List<LeaseClaims.Kept> storable = new ArrayList<>();
    int room = LeaseClaims.MAX_ADDRESSES;
    for (LeaseClaims.Kept one : reported.kept()) {
      List<String> ips = one.ips().stream().filter(CheckedReport::isIp).limit(room).toList();
      room -= ips.size();
      if (!ips.isEmpty()) {
        storable.add(new LeaseClaims.Kept(one.network(), ips));
      }
    }
    Set<String> ids = new HashSet<>();
    return new LeaseClaims(
        storable,
        reported.requests().stream()
            .filter(one -> SafePatterns.REQUEST.test(one.id()) && ids.add(one.id()))
            .filter(one -> one.ip().map(CheckedReport::isIp).orElse(true))
            .limit(LeaseClaims.MAX_REQUESTS)
            .toList(),
        reported.returned().stream().distinct().limit(MAX_NETWORKS).toList());
  }

  /** Excludes loopback and multicast, since every node accepts VXLAN from these addresses. */
  private static boolean isHostAddress(String text) {
    if (Ipv6.isIpv6(text)) {
      return Ipv6.parse(text).filter(Ipv6::isRoutable).isPresent();
    }
    return Ipv4.parse(text).stream()
        .map(number -> number >> 24)
        .anyMatch(
            first -> first != 0 && first != 127 && (first < 224 || first > 239 && first < 255));
  }

  /** Accepts only the canonical spelling, so that no address gets two leases. */
  private static boolean isIp(String text) {
    return Ipv4.parse(text).stream().anyMatch(number -> Ipv4.text(number).equals(text));
  }

  private static NodeNetwork.StandaloneContainer standalone(MemberRow reported) {
    return new NodeNetwork.StandaloneContainer(
        reported.id(),
        reported.addresses().stream()
            .filter(at -> Ipv4.parse(at.ip()).isPresent())
            .map(at ->
                new NodeNetwork.StandaloneAddress(
                    at.network(),
                    at.ip(),
                    at.mac().filter(SafePatterns.MAC),
                    SafePatterns.matching(SafePatterns.NAME, at.aliases())))
            .toList(),
        SafePatterns.matching(SafePatterns.NAME, reported.names()),
        SafePatterns.matching(SafePatterns.NAMESERVER, reported.nameservers()));
  }
}
