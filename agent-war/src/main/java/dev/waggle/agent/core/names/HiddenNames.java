package dev.waggle.agent.core.names;

import dev.waggle.agent.core.names.NetworkNames.Claim;
import dev.waggle.agent.core.network.HostsEntry;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.net.Ipv4;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The names that the engine would answer wrongly. It knows neither stacks nor other machines, and
 * answers first for the host name or alias of any container on a shared network, even on ingress.
 */
final class HiddenNames {
  private static final int MAX_PINS_OF_A_NAME = 16;

  private final Set<NetworkId> ingress;
  private final Map<String, List<MemberRow>> holders = new TreeMap<>();

  private final Map<Zone, List<Conflict>> conflicts = new HashMap<>();

  /**
   * A name of a local container for which the zone has more or other addresses.
   *
   * @param unrelated whether the zone's answer is unrelated to that container
   */
  private record Conflict(
      String name, MemberRow holder, boolean unrelated, boolean ownStack, boolean hidesService) {}

  HiddenNames(List<NetworkRow> networks, List<MemberRow> localMembers) {
    ingress =
        networks.stream()
            .filter(NetworkRow::ingress)
            .map(NetworkRow::id)
            .collect(Collectors.toSet());
    for (MemberRow member : localMembers) {
      List<String> names = new ArrayList<>(member.names());
      member.addresses().forEach(address -> names.addAll(address.aliases()));
      for (String name : names) {
        holders.computeIfAbsent(name.toLowerCase(Locale.ROOT), _ -> new ArrayList<>()).add(member);
      }
    }
  }

  /** Returns a warning if a name on these networks would resolve to an unrelated container. */
  Optional<String> warning(Set<NetworkId> networks, Zone zone) {
    return conflicts(networks, zone)
        .filter(Conflict::unrelated)
        .filter(conflict ->
            conflict.ownStack() || ingress.containsAll(sharedNetworks(conflict, networks)))
        .findFirst()
        .map(conflict ->
            "container %s has the name \"%s\", which tasks on this node also use for another service. A program that ignores /etc/hosts may find the wrong one at its start: give it another hostname or alias"
                .formatted(
                    conflict.holder().names().stream().findFirst().orElse(conflict.holder().id()),
                    conflict.name()));
  }

  /**
   * Whether a container on these networks would miss some addresses of a name, or a service. Among
   * standalone containers the engine's answer stands, since they may be one Compose project.
   */
  boolean isIncomplete(Set<NetworkId> networks, Zone zone, boolean task) {
    return conflicts(networks, zone)
        .anyMatch(conflict ->
            !conflict.unrelated()
                || (conflict.hidesService() && (task || conflict.holder().service().isPresent())));
  }

  /** Returns the right addresses for names that would resolve to an unrelated container. */
  List<HostsEntry> overrides(Set<NetworkId> networks, Zone zone) {
    return conflicts(networks, zone)
        .filter(Conflict::unrelated)
        .map(Conflict::name)
        .distinct()
        .flatMap(name ->
            (zone.addresses(name).isEmpty() ? List.of(Ipv4.NOWHERE) : zone.addresses(name))
                .stream().limit(MAX_PINS_OF_A_NAME).map(ip -> new HostsEntry(name, ip)))
        .toList();
  }

  private Stream<Conflict> conflicts(Set<NetworkId> networks, Zone zone) {
    return conflicts.computeIfAbsent(zone, this::conflicts).stream()
        .filter(conflict -> !sharedNetworks(conflict, networks).isEmpty());
  }

  private List<Conflict> conflicts(Zone zone) {
    List<Conflict> found = new ArrayList<>();
    holders.forEach((name, members) -> {
      List<Claim> winners = zone.winners(name);
      Set<String> groups = winners.stream().map(Claim::group).collect(Collectors.toSet());
      List<String> addresses = zone.addresses(name);
      // A single address is never incomplete: a replica can stand in for its virtual IP.
      boolean incomplete = addresses.size() > 1 && !addressesOf(members).containsAll(addresses);
      for (MemberRow holder : members) {
        String group = holder.service().map(ServiceId::value).orElse(holder.id());
        if (!winners.isEmpty() && (incomplete || !groups.contains(group))) {
          found.add(
              new Conflict(
                  name,
                  holder,
                  !groups.contains(group),
                  zone.isOwnStack(winners.getFirst()),
                  winners.getFirst().kind().compareTo(NetworkNames.Kind.ALIAS) <= 0));
        }
      }
    });
    return found;
  }

  private static Set<String> addressesOf(List<MemberRow> members) {
    return members.stream()
        .flatMap(member -> member.addresses().stream().map(MemberRow.Address::ip))
        .collect(Collectors.toSet());
  }

  private static List<NetworkId> sharedNetworks(Conflict conflict, Set<NetworkId> networks) {
    return conflict.holder().addresses().stream()
        .map(MemberRow.Address::network)
        .filter(networks::contains)
        .toList();
  }
}
