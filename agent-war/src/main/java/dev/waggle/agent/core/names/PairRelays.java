package dev.waggle.agent.core.names;

import dev.waggle.agent.core.mesh.NameRules.QuerySource;
import dev.waggle.agent.core.network.DnsClients.Client;
import dev.waggle.model.net.ServerPair;
import dev.waggle.protocol.network.NetworkRow;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The resolvers that forward to a {@link ServerPair} of nameservers. Their addresses may clash. */
final class PairRelays {
  private final Map<String, Set<ServerPair>> pairs = new TreeMap<>();
  private final Map<QuerySource, NameView> senders = new LinkedHashMap<>();

  /** Adds the pair of an existing container. */
  void add(Client client, Map<NetworkRow, String> addresses) {
    ServerPair.fromDns(client.dns()).ifPresent(pair -> add(pair, addresses));
  }

  private void add(ServerPair pair, Map<NetworkRow, String> addresses) {
    pairs.computeIfAbsent(pair.relay(), _ -> new HashSet<>()).add(pair);
    addresses.forEach((on, ip) -> {
      if (!on.internal()) {
        senders.put(new QuerySource(on.id(), ip, pair.relay()), view(pair));
      }
    });
  }

  /** Adds the pair of a task that will be created with these servers. */
  void expect(List<String> nameservers, Map<NetworkRow, String> addresses) {
    if (!addresses.keySet().stream().allMatch(NetworkRow::internal)) {
      ServerPair.of(nameservers)
          .filter(pair ->
              pair.canBeRelayed(addresses.keySet().stream().map(NetworkRow::subnet).toList()))
          .ifPresent(pair -> add(pair, addresses));
    }
  }

  /** Returns the relay addresses that only one pair uses. They serve any sender. */
  Map<String, NameView> byAddress() {
    Map<String, NameView> relays = new TreeMap<>();
    pairs.values().stream()
        .filter(all -> all.size() == 1)
        .flatMap(Set::stream)
        .forEach(pair -> relays.put(pair.relay(), view(pair)));
    return relays;
  }

  /** Shared relay addresses serve only known senders, or a query could reach the wrong pair. */
  Map<QuerySource, NameView> bySender() {
    Set<String> unique = byAddress().keySet();
    Map<QuerySource, NameView> relays = new LinkedHashMap<>(senders);
    relays.keySet().removeIf(source -> unique.contains(source.to()));
    return relays;
  }

  private static NameView view(ServerPair pair) {
    return NameView.relay(Views.usable(pair.servers()));
  }
}
