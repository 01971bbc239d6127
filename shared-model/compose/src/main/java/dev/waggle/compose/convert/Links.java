package dev.waggle.compose.convert;

import dev.waggle.compose.keys.KeyType;
import dev.waggle.compose.keys.Scalar;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Reads {@code links}. Each names a service that starts first, and may give it an alias. */
final class Links {
  record Link(Value at, String from, String target, String alias) {}

  private final Conversion stack;
  private final Map<String, Value> services;
  private final List<Link> links = new ArrayList<>();

  /**
   * For each name, the services that have it, each with all networks of those who may call it so.
   */
  private final Map<String, Map<String, Set<String>>> owners = new HashMap<>();

  Links(Conversion stack) {
    this.stack = stack;
    services = stack.root.get("services").entries();
    services.forEach(this::claimNames);
    services.forEach((key, service) -> read(key, service.get("links")));
    for (Link link : links) {
      if (isAmbiguous(link)) {
        stack.warning(
            link.at(),
            "gives no alias, because an alias counts on the whole network, and another service has it: choose another");
      }
    }
  }

  List<Link> all() {
    return links;
  }

  /** Returns the aliases that a service needs on one of its networks. */
  List<String> aliases(String service, String network) {
    return links.stream()
        .filter(link -> link.target().equals(service) && !link.alias().equals(service))
        .filter(link -> networks(link.from()).contains(network) && !isAmbiguous(link))
        .map(Link::alias)
        .distinct()
        .toList();
  }

  /** Whether several services have this name. */
  boolean isShared(String name) {
    return owners.getOrDefault(name, Map.of()).size() > 1;
  }

  /** Whether the alias would reach a service that knows another by that name. */
  private boolean isAmbiguous(Link link) {
    return !link.alias().equals(link.target())
        && owners.getOrDefault(link.alias(), Map.of()).entrySet().stream()
            .filter(owner -> !owner.getKey().equals(link.target()))
            .flatMap(owner -> owner.getValue().stream())
            .filter(networks(link.from())::contains)
            .anyMatch(networks(link.target())::contains);
  }

  private void read(String key, Value written) {
    if (!written.isPresent() || stack.isDocker()) {
      stack.warnNoEffect(
          written, "in this stack: deploy with --dialect compose, or use aliases and depends_on");
      return;
    }
    for (Value item : stack.reader.read(written.node(), KeyType.listOf(Scalar.NAME)).items()) {
      String[] parts = item.text().split(":", 2);
      Link link = new Link(item, key, parts[0], parts[parts.length - 1]);
      if (!services.containsKey(link.target())) {
        stack.warnNoEffect(item, "without that service: correct the name, or turn its profile on");
      } else if (!Networks.NAME.matcher(link.alias()).matches()) {
        stack.warnNoEffect(
            item, "with this alias: write SERVICE:ALIAS, with letters, digits, . - and _");
      } else {
        if (!meet(key, link.target())) {
          stack.warning(
              item,
              "gives no name without a shared network: list one under networks of both, without network_mode");
        }
        links.add(link);
        claim(link.alias(), link.target(), networks(key));
      }
    }
  }

  private void claimNames(String key, Value service) {
    Set<String> reach = new HashSet<>();
    services.keySet().stream()
        .filter(other -> meet(key, other))
        .forEach(other -> reach.addAll(networks(other)));
    Networks.names(key, service).forEach(name -> claim(name, key, reach));
  }

  private void claim(String name, String service, Set<String> networks) {
    owners
        .computeIfAbsent(name, _ -> new HashMap<>())
        .computeIfAbsent(service, _ -> new HashSet<>())
        .addAll(networks);
  }

  private boolean meet(String one, String other) {
    return !Collections.disjoint(networks(one), networks(other));
  }

  private Set<String> networks(String key) {
    Value service = Objects.requireNonNull(services.get(key));
    Set<String> listed = service.get("networks").entries().keySet();
    return listed.isEmpty() && !service.get("network_mode").isPresent()
        ? Set.of("default")
        : listed;
  }
}
