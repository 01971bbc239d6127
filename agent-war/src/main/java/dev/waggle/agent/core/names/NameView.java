package dev.waggle.agent.core.names;

import dev.waggle.agent.core.mesh.NameRules;
import dev.waggle.model.id.NetworkId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The DNS names that a group of containers can resolve. Each view has a resolver of its own.
 *
 * @param networks in which names are looked for, in this order
 * @param stack whose services come first
 * @param outside where all other queries are forwarded; if empty they are refused
 * @param except names that are forwarded although the networks have them
 * @param links the names that aliases of {@code --link} stand for
 */
public record NameView(
    List<NetworkId> networks,
    Optional<String> stack,
    List<String> outside,
    List<String> except,
    Map<String, String> links) {
  /** Creates a view that has only these networks' names, and refuses all other queries. */
  static NameView of(List<NetworkId> networks, Optional<String> stack) {
    return new NameView(networks, stack, List.of(), List.of(), Map.of());
  }

  /** Creates a view without names, which only forwards. */
  static NameView relay(List<String> outside) {
    return new NameView(List.of(), Optional.empty(), outside, List.of(), Map.of());
  }

  /** Whether it forwards to the engine's resolver in one container. */
  public boolean isOfDnsRedirect() {
    return outside.stream().anyMatch(server -> server.endsWith("#" + NameRules.ENGINE_PORT));
  }

  NameView forwarding(List<String> servers, List<String> exceptions) {
    return new NameView(networks, stack, servers, exceptions, links);
  }

  /** Sorts the aliases, because the resolver's file name derives from the view's toString. */
  NameView linking(Map<String, String> aliases) {
    return new NameView(networks, stack, outside, except, new TreeMap<>(aliases));
  }
}
