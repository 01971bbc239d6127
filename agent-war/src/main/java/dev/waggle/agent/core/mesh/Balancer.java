package dev.waggle.agent.core.mesh;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Round-robin for all services with one nftables map. A service's chain only counts, and stores the
 * number in the packet's priority. One map per service would take quadratic time to load.
 */
final class Balancer {
  private final RuleTable ip;
  private final String pickChain;
  private final String map;
  private final Map<String, TaskElements.Tasks> services = new HashMap<>();

  /**
   * How a packet's service is identified, and how its destination is translated.
   *
   * @param name of the map
   * @param key the expression for a service
   * @param types of that expression and of a target, as a map declares them
   * @param translation the statement, up to the look-up
   */
  record Kind(String name, String key, String types, String translation) {
    Kind forIpv6() {
      return new Kind(
          name,
          key.replace("ip ", "ip6 "),
          types.replace("ipv4", "ipv6"),
          translation.replace("ip ", "ip6 "));
    }
  }

  static final Kind VIRTUAL =
      new Kind("targets", "ip daddr", "ipv4_addr . classid : ipv4_addr", "dnat to");

  static final Kind PUBLISHED =
      new Kind(
          "backends",
          "meta l4proto . th dport",
          "inet_proto . inet_service . classid : ipv4_addr . inet_service",
          "meta l4proto { tcp, udp, sctp } dnat ip addr . port to");

  /**
   * @param timeoutRule the rule that sets the conntrack timeouts, if the kernel supports it
   */
  Balancer(RuleTable ip, Kind kind, Optional<String> timeoutRule) {
    this.ip = ip;
    pickChain = "pick-" + kind.name();
    map = kind.name();
    ip.map(map, "type " + kind.types());
    String translate =
        "%s %s . meta priority map @%s".formatted(kind.translation(), kind.key(), kind.name());
    timeoutRule.ifPresent(rule -> ip.rules(pickChain, rule));
    // A packet may get its number under the old rules and look it up under the new. So fall back to
    // target 0, then drop: one untranslated packet would break its whole connection.
    ip.rules(pickChain, translate, "meta priority set 0:0", translate, "drop");
  }

  /** Ends the chain with the round-robin choice among a service's targets, at least one. */
  <T> void add(String chain, String service, List<T> choices, Function<T, String> target) {
    ip.rules(chain, "meta priority set numgen inc mod " + choices.size() + " goto " + pickChain);
    services.put(
        service,
        new TaskElements.Tasks(
            choices,
            i -> List.of(service + " . " + classid(i) + " : " + target.apply(choices.get(i)))));
  }

  /** Fills the map, after the last service. */
  void finish() {
    ip.fill(map, services);
  }

  private static String classid(int number) {
    return Integer.toHexString(number >>> 16) + ":" + Integer.toHexString(number & 0xffff);
  }
}
