package dev.waggle.agent.core.names;

import dev.waggle.agent.core.network.CollectionDiff;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.ServiceRow;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The DNS names on all networks of one network table. */
public final class DnsCatalog {
  public static final DnsCatalog EMPTY = new DnsCatalog(NetworkTable.EMPTY, Map.of());

  /** At this many names, about 250 tasks, a resolver needs 10 ms to reload a network. */
  static final int LARGE_NETWORK_NAMES = 2000;

  private final NetworkTable table;
  private final Map<NetworkId, NetworkNames> networks;

  /** The removed and added rows of one network. */
  private record Rows(CollectionDiff<ServiceRow> services, CollectionDiff<MemberRow> members) {
    Rows() {
      this(new CollectionDiff<>(), new CollectionDiff<>());
    }
  }

  private DnsCatalog(NetworkTable table, Map<NetworkId, NetworkNames> networks) {
    this.table = table;
    this.networks = networks;
  }

  /** Returns the catalog of a newer table, in time proportional to the changed rows. */
  public DnsCatalog next(NetworkTable other) {
    Map<NetworkId, NetworkNames> next = new HashMap<>();
    Map<NetworkId, Rows> kept = new HashMap<>();
    Map<NetworkId, Rows> fresh = new HashMap<>();
    for (NetworkRow network : other.networks()) {
      if (!network.ingress()) {
        Optional<NetworkNames> reusable =
            Optional.ofNullable(networks.get(network.id()))
                .filter(names -> names.network().name().equals(network.name()))
                .filter(names -> names.network().subnet().equals(network.subnet()))
                .filter(names -> names.network().pools().equals(network.pools()));
        next.put(network.id(), reusable.orElseGet(() -> new NetworkNames(network)));
        (reusable.isPresent() ? kept : fresh).put(network.id(), new Rows());
      }
    }
    if (!kept.isEmpty()) {
      distribute(table, other, kept);
    }
    if (!fresh.isEmpty()) {
      distribute(NetworkTable.EMPTY, other, fresh);
    }
    kept.putAll(fresh);
    next.replaceAll((id, names) ->
        Optional.ofNullable(kept.get(id))
            .filter(rows -> !rows.services().isEmpty() || !rows.members().isEmpty())
            .map(rows -> new NetworkNames(names, rows.services(), rows.members()))
            .orElse(names));
    return new DnsCatalog(other, next);
  }

  /** Hands the rows that differ to the networks that they are on. */
  private static void distribute(NetworkTable before, NetworkTable after, Map<NetworkId, Rows> to) {
    CollectionDiff<ServiceRow> services =
        CollectionDiff.between(
            before.services(), after.services(), Comparator.comparing(ServiceRow::id));
    Set<ServiceId> stackChanges = stackChanges(services);
    CollectionDiff<MemberRow> members =
        CollectionDiff.between(
            before.members(),
            after.members(),
            Comparator.comparing(MemberRow::id),
            row ->
                !stackChanges.isEmpty()
                    && row.service().filter(stackChanges::contains).isPresent());
    Function<ServiceRow, Stream<Rows>> ofService =
        row -> rowsOf(row.networks().stream().map(ServiceRow.Presence::network), to);
    Function<MemberRow, Stream<Rows>> ofMember =
        row -> rowsOf(row.addresses().stream().map(MemberRow.Address::network), to);
    services
        .removed()
        .forEach(row -> ofService.apply(row).forEach(on -> on.services.removed().add(row)));
    services
        .added()
        .forEach(row -> ofService.apply(row).forEach(on -> on.services.added().add(row)));
    members
        .removed()
        .forEach(row -> ofMember.apply(row).forEach(on -> on.members.removed().add(row)));
    members.added().forEach(row -> ofMember.apply(row).forEach(on -> on.members.added().add(row)));
  }

  private static Stream<Rows> rowsOf(Stream<NetworkId> networks, Map<NetworkId, Rows> all) {
    return networks.distinct().flatMap(id -> Optional.ofNullable(all.get(id)).stream());
  }

  /** The services whose tasks belong to another stack on some network, or to none any more. */
  private static Set<ServiceId> stackChanges(CollectionDiff<ServiceRow> services) {
    Map<ServiceId, List<Object>> before = stacks(services.removed());
    Map<ServiceId, List<Object>> after = stacks(services.added());
    return services
        .items()
        .map(ServiceRow::id)
        .filter(id -> !Objects.equals(before.get(id), after.get(id)))
        .collect(Collectors.toSet());
  }

  private static Map<ServiceId, List<Object>> stacks(List<ServiceRow> rows) {
    Map<ServiceId, List<Object>> stacks = new HashMap<>();
    for (ServiceRow row : rows) {
      List<NetworkId> on = row.networks().stream().map(ServiceRow.Presence::network).toList();
      row.stack().ifPresent(stack -> stacks.put(row.id(), List.of(stack, on)));
    }
    return stacks;
  }

  public Zone zone(NameView view) {
    return new Zone(
        view,
        view.networks().stream()
            .flatMap(id -> Optional.ofNullable(networks.get(id)).stream())
            .toList());
  }

  /**
   * Returns a view of only the large networks, so that many views can share one resolver for them.
   * Empty if there are none, or if the view forwards: over TCP dnsmasq stops at the first refusal.
   */
  public Optional<NameView> sharedView(NameView view) {
    List<NetworkId> large =
        view.networks().stream()
            .filter(
                id -> networks.containsKey(id) && networks.get(id).size() >= LARGE_NETWORK_NAMES)
            // A view would filter the AAAA records out of the shared resolver's answers.
            .filter(id -> networks.containsKey(id) && networks.get(id).network().ipv6().isEmpty())
            .toList();
    return large.isEmpty() || !view.outside().isEmpty()
        ? Optional.empty()
        : Optional.of(NameView.of(large, Optional.empty()));
  }
}
