package dev.waggle.agent.core.network;

import dev.waggle.dispatch.network.MemberRow;
import dev.waggle.dispatch.network.MemberRow.Duty;
import dev.waggle.dispatch.network.NetworkRow;
import dev.waggle.dispatch.network.NetworkTable;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.net.Ipv4;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Where the runtime differs from what it was asked for. A wrong MAC address is worked around, since
 * the mesh can translate it. The rest is told.
 *
 * @param bridges the runtime's own ids of its bridges; a recreated one has a new id
 * @param macs by task id, the MAC addresses that do not follow from the task's IP addresses
 * @param troubles each with what to do about it
 */
public record Audit(
    Set<String> bridges, Map<String, Map<NetworkId, String>> macs, List<String> troubles) {
  public static final Audit CLEAN = new Audit(Set.of(), Map.of(), List.of());

  public Audit {
    bridges = Set.copyOf(bridges);
    macs = Map.copyOf(macs);
    troubles = List.copyOf(troubles);
  }

  /** What a running container has on one network. */
  public record Endpoint(String ip, String mac) {}

  /**
   * Compares running containers with the table.
   *
   * @param running their endpoints, by task id
   */
  public static Audit ofTasks(NetworkTable table, Map<String, Map<NetworkId, Endpoint>> running) {
    Map<String, Map<NetworkId, String>> macs = new HashMap<>();
    List<String> troubles = new ArrayList<>();
    for (MemberRow task : table.members()) {
      Map<NetworkId, Endpoint> held = running.get(task.id());
      if (held == null) {
        continue;
      }
      for (NetworkRow network : table.networks()) {
        Optional<String> wanted = task.addressOn(network.id());
        Optional<Endpoint> found =
            Optional.ofNullable(held.get(network.id()))
                .filter(endpoint -> wanted.equals(Optional.of(endpoint.ip())));
        found
            .filter(own -> !own.mac().isEmpty() && !own.mac().equals(Ipv4.mac(own.ip())))
            .ifPresent(
                own ->
                    macs.computeIfAbsent(task.id(), id -> new HashMap<>())
                        .put(network.id(), own.mac()));
        if (wanted.isPresent() && found.isEmpty() && isToRun(task)) {
          troubles.add(unreachable(task, network, wanted.get()));
        }
      }
    }
    return new Audit(Set.of(), macs, troubles);
  }

  /** With what was found of the bridges themselves. */
  public Audit withBridges(Set<String> ids, List<String> theirTroubles) {
    List<String> all = new ArrayList<>(theirTroubles);
    all.addAll(troubles);
    return new Audit(ids, macs, all);
  }

  /** The table with the MAC addresses that tasks really have. */
  public NetworkTable corrected(NetworkTable table) {
    return macs.isEmpty()
        ? table
        : table.withMembers(table.members().stream().map(this::corrected).toList());
  }

  private MemberRow corrected(MemberRow member) {
    Map<NetworkId, String> own = macs.get(member.id());
    if (own == null) {
      return member;
    }
    return member.withAddresses(
        member.addresses().stream()
            .map(
                at ->
                    new MemberRow.Address(
                        at.network(),
                        at.ip(),
                        Optional.ofNullable(own.get(at.network())),
                        at.aliases()))
            .toList());
  }

  private static boolean isToRun(MemberRow task) {
    return task.duty() == Duty.COMING || task.duty() == Duty.SERVING;
  }

  private static String unreachable(MemberRow task, NetworkRow network, String ip) {
    String name = task.names().stream().findFirst().orElse(task.id());
    return "network %s: task %s is unreachable, since its container lacks the address %s: remove the container, and the swarm replaces it"
        .formatted(network.name(), name, ip);
  }
}
