package dev.waggle.agent.core.mesh;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Round-robin for many services with one map: a service's chain only counts, and leaves the number
 * in the packet's priority. The time to load a map for each service grows with their square.
 */
final class Balancer {
  private final RuleTable ip;
  private final String pick;
  private final String map;
  private final Map<String, TaskElements.Tasks> services = new HashMap<>();

  /**
   * What tells services apart, and what they are translated to.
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
   * @param longLived the rule that lets a connection be idle for long
   */
  Balancer(RuleTable ip, Kind kind, Optional<String> longLived) {
    this.ip = ip;
    pick = "pick-" + kind.name();
    map = kind.name();
    ip.map(map, "type " + kind.types());
    String translate =
        "%s %s . meta priority map @%s".formatted(kind.translation(), kind.key(), kind.name());
    longLived.ifPresent(rule -> ip.rules(pick, rule));
    // A packet may count under the old rules and look up under the new ones. If it went on
    // untranslated, so would all of its connection.
    ip.rules(pick, translate, "meta priority set 0:0", translate, "drop");
  }

  /**
   * Ends a chain with the choice among the targets of a service, of which there is at least one.
   */
  <T> void add(String chain, String service, List<T> choices, Function<T, String> target) {
    ip.rules(chain, "meta priority set numgen inc mod " + choices.size() + " goto " + pick);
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
