package dev.waggle.agent.core.mesh;

import dev.waggle.protocol.network.NetworkRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The rules that keep TCP segments within the MTU of each network. */
final class MtuRules {
  /** The size of the IPv4 and TCP headers together, in bytes. */
  private static final int TCP_HEADERS = 40;

  private MtuRules() {}

  static void write(RuleTable table, List<NetworkRow> networks) {
    // Clients outside, and containers from before a node with a smaller MTU joined, would send
    // oversized segments.
    clamp(table, "oifname", networks);
    // A container with a WideLink would announce an MSS that the uplink may not carry.
    clamp(table, "iifname", networks.stream().filter(WideLink::isNeededOn).toList());
  }

  private static void clamp(RuleTable table, String side, List<NetworkRow> networks) {
    int headers = table.isIpv6() ? TCP_HEADERS + 20 : TCP_HEADERS;
    Map<Integer, List<String>> bySize = new TreeMap<>();
    for (NetworkRow network : networks) {
      bySize
          .computeIfAbsent(network.mtu() - headers, _ -> new ArrayList<>())
          .add(MeshRules.device(network.id()));
    }
    bySize.forEach((size, devices) ->
        table.rules(
            "guard",
            "tcp flags syn %1$s { %2$s } tcp option maxseg size > %3$s tcp option maxseg size set %3$s"
                .formatted(side, String.join(", ", devices), size)));
  }
}
