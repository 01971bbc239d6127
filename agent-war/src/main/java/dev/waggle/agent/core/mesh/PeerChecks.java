package dev.waggle.agent.core.mesh;

import dev.waggle.agent.core.network.Site;
import dev.waggle.dispatch.network.MemberRow;
import dev.waggle.dispatch.network.NetworkRow;
import dev.waggle.dispatch.network.NetworkTable;
import dev.waggle.dispatch.network.NodeRow;
import dev.waggle.model.id.NetworkId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What a node finds out about other machines by itself: whether its networks reach them, and while
 * no leader says so, whether they live. A check is a bare connect; a refusal is an answer. Confined
 * to one thread.
 */
public final class PeerChecks {
  /** The UDP port of the tunnel. */
  public static final int TUNNEL_PORT = 51871;

  /** So many checks in a row go unanswered before it means something. */
  private static final int SILENT = 3;

  /** So many that were answered are repeated in one round while a leader watches all machines. */
  private static final int AT_ONCE = 16;

  /** Any port will do: the rules of the other machine refuse them all. */
  private static final String ANY_PORT = ":9";

  private final Map<Check, Integer> misses = new LinkedHashMap<>();

  /**
   * A question to a machine.
   *
   * @param machine the address of its data path
   * @param from the address to ask from; empty for any
   * @param to host and port
   * @param trouble what silence means while the machine lives; empty if nothing
   */
  public record Check(String machine, Optional<String> from, String to, Optional<String> trouble) {}

  /**
   * The checks of the next round.
   *
   * @param site with only the networks that are in effect
   * @param led whether a leader says which machines live
   */
  public List<Check> due(Site site, boolean led) {
    Set<Check> all = all(site, led);
    misses.keySet().retainAll(all);
    all.forEach(check -> misses.putIfAbsent(check, 0));
    List<Check> due = new ArrayList<>();
    misses.forEach(
        (check, count) -> {
          if (!led || count > 0 || due.size() < AT_ONCE) {
            due.add(check);
          }
        });
    return due;
  }

  /** What came of a round. */
  public void answered(List<Check> asked, Set<Check> answered) {
    for (Check check : asked) {
      int before = misses.getOrDefault(check, 0);
      misses.remove(check); // to the end of the line
      misses.put(check, answered.contains(check) ? 0 : Math.min(SILENT, before + 1));
    }
  }

  /** By the address of each machine of which it is known: whether it answers in any way. */
  public Map<String, Boolean> alive() {
    Map<String, Integer> least = new HashMap<>();
    misses.forEach((check, count) -> least.merge(check.machine(), count, Math::min));
    Map<String, Boolean> alive = new HashMap<>();
    least.forEach(
        (machine, count) -> {
          if (count == 0 || count == SILENT) {
            alive.put(machine, count == 0);
          }
        });
    return alive;
  }

  /** The ways that are closed. */
  public List<String> troubles() {
    return misses.entrySet().stream()
        .filter(one -> one.getValue() == SILENT)
        .flatMap(one -> one.getKey().trouble().stream())
        .sorted()
        .toList();
  }

  private static Set<Check> all(Site site, boolean led) {
    NetworkTable table = site.table();
    Set<Check> all = new LinkedHashSet<>();
    if (table.networks().isEmpty()) {
      return all;
    }
    Machines machines = new Machines(site);
    Set<NetworkId> encrypted =
        table.networks().stream()
            .filter(NetworkRow::encrypted)
            .map(NetworkRow::id)
            .collect(Collectors.toSet());
    // Only a machine with a member is sure to have its networks in effect.
    Map<NodeRow, Boolean> tunnelled = new LinkedHashMap<>();
    for (MemberRow member : table.members()) {
      machines
          .of(member.node())
          .filter(machine -> !machines.isHere(machine.id()) && (machine.reachable() || !led))
          .ifPresent(
              machine ->
                  tunnelled.merge(
                      machine,
                      member.addresses().stream()
                          .anyMatch(one -> encrypted.contains(one.network())),
                      Boolean::logicalOr));
    }
    Optional<String> own = machines.here().ingressAddress();
    Optional<NetworkRow> ingress =
        table.networks().stream()
            .filter(row -> row.ingress() && !row.encrypted() && own.isPresent())
            .findFirst();
    tunnelled.forEach(
        (other, hasTunnel) -> {
          if (!led) {
            other
                .probe()
                .ifPresent(
                    probe ->
                        all.add(
                            new Check(other.address(), Optional.empty(), probe, Optional.empty())));
          }
          ingress.ifPresent(
              network ->
                  other
                      .ingressAddress()
                      .ifPresent(
                          ip -> all.add(way(other, own, ip, "the overlay", network.port()))));
          if (hasTunnel) {
            all.add(
                way(
                    other,
                    Optional.of(Machines.tunnelAddress(machines.here())),
                    Machines.tunnelAddress(other),
                    "encrypted networks",
                    TUNNEL_PORT));
          }
        });
    return all;
  }

  private static Check way(NodeRow other, Optional<String> from, String to, String over, int port) {
    return new Check(
        other.address(),
        from,
        to + ANY_PORT,
        Optional.of(
            "no way to " + other.hostname() + " over " + over + ": is " + port + "/udp open?"));
  }
}
