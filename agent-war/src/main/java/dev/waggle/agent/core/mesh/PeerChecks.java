package dev.waggle.agent.core.mesh;

import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.agent.core.network.PeerProbes;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.NodeRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides which probes this node sends to other machines. They show whether its networks reach them
 * and, while there is no leader, whether they are alive. A probe is a TCP connect, and a refusal
 * counts as an answer. Confined to one thread.
 */
public final class PeerChecks {
  public static final int TUNNEL_PORT = 51871;

  /** A machine counts as unreachable after this many unanswered probes in a row. */
  private static final int MAX_MISSES = 3;

  /** Limits the healthy probes per round while there is a leader, which monitors all machines. */
  private static final int MAX_PER_ROUND = 16;

  /** Any port will do: the rules of the other machine refuse them all. */
  private static final String ANY_PORT = ":9";

  /** VXLAN bypasses connection tracking, so a rule for the state NEW never matches it. */
  private static final String CONNTRACK_HINT =
      " (whatever its conntrack state). If it is, run \"waggle doctor\" on both";

  private final Map<Check, Integer> misses = new LinkedHashMap<>();
  private Set<String> reachable = Set.of();
  private boolean hasLeader;
  private Optional<DesiredNetworks> plannedNetworks = Optional.empty();

  /**
   * A probe of one machine.
   *
   * @param machine the address of its data path
   * @param from the source address; empty for any
   * @param to host and port
   * @param tunnelled whether the probe tests the tunnel of encrypted networks
   * @param trouble the warning, if any, when the probe fails although the machine is alive
   * @param vxlanPort the port that also gets an empty datagram, for {@link TunnelCheck}
   */
  public record Check(
      String machine,
      Optional<String> from,
      String to,
      boolean tunnelled,
      Optional<String> trouble,
      OptionalInt vxlanPort) {
    Check(String machine, Optional<String> from, String to, Optional<String> trouble) {
      this(machine, from, to, false, trouble, OptionalInt.empty());
    }
  }

  /**
   * The checks of the next round.
   *
   * @param desired with only the networks that are in effect
   * @param hasLeader whether a leader reports which machines are alive
   */
  public List<Check> due(DesiredNetworks desired, boolean hasLeader) {
    if (this.hasLeader != hasLeader || !plannedNetworks.equals(Optional.of(desired))) {
      Set<Check> all = allChecks(desired, hasLeader);
      misses.keySet().retainAll(all);
      all.forEach(check -> misses.putIfAbsent(check, 0));
      reachable =
          desired.table().nodes().stream()
              .filter(NodeRow::reachable)
              .map(NodeRow::address)
              .collect(Collectors.toSet());
    }
    this.hasLeader = hasLeader;
    plannedNetworks = Optional.of(desired);
    List<Check> due = new ArrayList<>();
    misses.forEach((check, count) -> {
      if (!hasLeader || count > 0 || due.size() < MAX_PER_ROUND) {
        due.add(check);
      }
    });
    return due;
  }

  public void recordResults(List<Check> sent, Set<Check> answered) {
    for (Check check : sent) {
      int before = misses.getOrDefault(check, 0);
      misses.remove(check); // moves it to the end of the queue
      misses.put(check, answered.contains(check) ? 0 : Math.min(MAX_MISSES, before + 1));
    }
  }

  /** Returns the probe results that override the leader's view of reachability. */
  public PeerProbes reach() {
    return new PeerProbes(alive(false), alive(true));
  }

  private Map<String, Boolean> alive(boolean tunnelled) {
    Map<String, Boolean> alive = new HashMap<>();
    misses.forEach((check, count) -> {
      if (check.tunnelled() == tunnelled && (count == MAX_MISSES || count == 0 && !hasLeader)) {
        alive.put(check.machine(), count == 0);
      }
    });
    return alive;
  }

  /** Returns warnings about blocked paths to machines that the leader reports as alive. */
  public List<String> troubles() {
    return misses.entrySet().stream()
        .filter(one ->
            hasLeader && one.getValue() == MAX_MISSES && reachable.contains(one.getKey().machine()))
        .flatMap(one -> one.getKey().trouble().stream())
        .sorted()
        .toList();
  }

  private static Set<Check> allChecks(DesiredNetworks desired, boolean hasLeader) {
    NetworkTable table = desired.table();
    Set<Check> all = new LinkedHashSet<>();
    if (table.networks().isEmpty()) {
      return all;
    }
    Machines machines = new Machines(desired);
    Set<NetworkId> encrypted =
        table.networks().stream()
            .filter(NetworkRow::encrypted)
            .map(NetworkRow::id)
            .collect(Collectors.toSet());
    // Probe only machines with a container, because only they surely have their networks set up.
    Map<NodeId, Boolean> nodes = new LinkedHashMap<>();
    for (MemberRow member : table.members()) {
      nodes.merge(
          member.node(),
          !encrypted.isEmpty()
              && member.addresses().stream().anyMatch(one -> encrypted.contains(one.network())),
          Boolean::logicalOr);
    }
    Map<NodeRow, Boolean> tunnelled = new LinkedHashMap<>();
    nodes.forEach((node, hasTunnel) ->
        machines
            .of(node)
            .filter(machine -> !machines.isHere(machine.id()))
            .ifPresent(machine -> tunnelled.merge(machine, hasTunnel, Boolean::logicalOr)));
    Optional<String> ownIp = machines.here().ingressAddress();
    Optional<NetworkRow> ingress =
        table.networks().stream()
            .filter(row -> row.ingress() && !row.encrypted() && ownIp.isPresent())
            .findFirst();
    tunnelled.forEach((other, hasTunnel) -> {
      ingress
          .flatMap(network ->
              other
                  .ingressAddress()
                  // Skip a broken ingress: its failure says nothing about other networks.
                  .filter(ip ->
                      hasWorkingIngress(table, other, ip)
                          && hasWorkingIngress(table, machines.here(), ownIp.orElseThrow()))
                  .map(ip ->
                      new Check(
                          other.address(),
                          Optional.of(MeshDevices.HOST),
                          ip + ANY_PORT,
                          portWarning(other, "the overlay", network.port(), CONNTRACK_HINT))))
          .or(() ->
              hasLeader && other.reachable()
                  ? Optional.empty()
                  : other
                      .probe()
                      .map(probe ->
                          new Check(other.address(), Optional.empty(), probe, Optional.empty())))
          .ifPresent(all::add);
      if (hasTunnel) {
        all.add(
            new Check(
                other.address(),
                Optional.of(Machines.tunnelAddress(machines.here())),
                Machines.tunnelAddress(other) + ANY_PORT,
                true,
                portWarning(other, "encrypted networks", TUNNEL_PORT, ""),
                table.networks().stream()
                    .filter(NetworkRow::encrypted)
                    .mapToInt(MeshDevices::port)
                    .findFirst()));
      }
    });
    return all;
  }

  /** Whether the address is on an ingress network, and the machine reports none as broken. */
  private static boolean hasWorkingIngress(NetworkTable table, NodeRow machine, String ip) {
    List<NetworkRow> ingress = table.networks().stream().filter(NetworkRow::ingress).toList();
    return ingress.stream().anyMatch(network -> network.has(ip))
        && ingress.stream().map(NetworkRow::id).noneMatch(machine.broken()::contains);
  }

  private static Optional<String> portWarning(NodeRow other, String path, int port, String hint) {
    return Optional.of(
        "cannot reach "
            + other.hostname()
            + " over "
            + path
            + ": is "
            + port
            + "/udp open?"
            + hint);
  }
}
