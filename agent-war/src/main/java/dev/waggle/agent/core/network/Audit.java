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

/**
 * The differences between running tasks and the network table. The mesh translates a wrong MAC
 * address; the rest is reported.
 *
 * @param macs by task id, the MAC addresses that do not follow from the task's IP addresses
 * @param troubles each with what to do about it
 */
public record Audit(Map<String, Map<NetworkId, String>> macs, List<String> troubles) {
  public static final Audit CLEAN = new Audit(Map.of(), List.of());

  public Audit {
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
    return new Audit(macs, troubles);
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
