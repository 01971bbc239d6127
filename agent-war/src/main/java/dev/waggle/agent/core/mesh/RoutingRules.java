package dev.waggle.agent.core.mesh;

import dev.waggle.agent.core.network.HostAddresses;
import dev.waggle.model.net.Subnet;
import dev.waggle.protocol.network.NetworkRow;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The policy routing rules that lead to the tables of the mesh.
 *
 * @param found all rules of the host
 */
public record RoutingRules(List<Rule> found) {
  private static final int FIRST_PRIORITY = 5187;
  private static final int LAST_PRIORITY = 40187;
  public static final List<String> TABLES =
      List.of(MeshDevices.ROUTES, HostRoutes.OVERLAYS, HostRoutes.DEAD_ENDS);

  /**
   * A rule as {@code ip rule} lists it.
   *
   * @param selector empty for all packets
   * @param ofKernel whether its protocol is "kernel": systemd-networkd deletes all others
   */
  public record Rule(int priority, String selector, String table, boolean ofKernel) {
    private String arguments() {
      return "pref %s %s lookup %s%s"
          .formatted(priority, selector, table, ofKernel ? " protocol kernel" : "");
    }
  }

  /** Returns lines for {@code ip -batch}. They add before they delete, to leave no gap. */
  public List<String> commands(List<NetworkRow> networks, HostAddresses host) {
    List<Rule> wanted = markRules();
    wanted.add(new Rule(LAST_PRIORITY, "", HostRoutes.DEAD_ENDS, true));
    for (NetworkRow network : networks) {
      // A blackhole or unreachable route would end the lookup before the dead-end table.
      network.subnets().stream()
          .filter(subnet -> host.rejects(Subnet.of(subnet)))
          .forEach(subnet ->
              wanted.add(new Rule(FIRST_PRIORITY + 2, "to " + subnet, HostRoutes.DEAD_ENDS, true)));
    }
    return steps(wanted);
  }

  /** Like {@link #commands}, for {@link Ipv6Routes}. */
  public List<String> ipv6Commands() {
    List<Rule> wanted = markRules();
    wanted.add(new Rule(FIRST_PRIORITY + 2, "", HostRoutes.DEAD_ENDS, true));
    return steps(wanted);
  }

  private List<Rule> markRules() {
    // Stay ahead of foreign rules. wg-quick adds its rules in front of all others, and they would
    // send marked packets into the VPN.
    int ahead =
        found.stream()
            .filter(rule -> !TABLES.contains(rule.table()) && rule.priority() > 1)
            .mapToInt(rule -> rule.priority() - 1)
            .min()
            .orElse(Integer.MAX_VALUE);
    int second = Math.min(FIRST_PRIORITY + 1, ahead);
    List<Rule> wanted = new ArrayList<>();
    wanted.add(
        new Rule(
            Math.min(FIRST_PRIORITY, ahead),
            "fwmark " + Marks.RELAYED + "/0xffff0000",
            MeshDevices.ROUTES,
            true));
    wanted.add(
        new Rule(
            second, "fwmark " + Marks.OVERLAY + "/" + Marks.OVERLAY, HostRoutes.OVERLAYS, true));
    return wanted;
  }

  /** Lines that delete all of ours. */
  public List<String> remove() {
    return steps(List.of());
  }

  /** Adds first. Of two rules that differ only in protocol, the kernel then deletes the older. */
  private List<String> steps(List<Rule> wanted) {
    return Stream.concat(
            wanted.stream()
                .filter(rule -> !found.contains(rule))
                .map(rule -> "rule add " + rule.arguments()),
            found.stream()
                .filter(rule -> TABLES.contains(rule.table()) && !wanted.contains(rule))
                .map(rule -> "rule del " + rule.arguments()))
        .toList();
  }
}
