package dev.waggle.agent.core.localnet;

import dev.waggle.model.id.NetworkId;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.ServiceRow;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps the names of a task's stack from leading to another stack. The engine answers an alias with
 * all containers that have it. But it answers the name of a link only with the link's target.
 */
public final class StackLinks {
  private StackLinks() {}

  /** Returns the task's links on a network, as {@code SERVICE:NAME}. */
  public static List<String> of(NetworkTable table, MemberRow task, NetworkId network) {
    Optional<String> stack =
        table.services().stream()
            .filter(row -> task.service().equals(Optional.of(row.id())))
            .findFirst()
            .flatMap(ServiceRow::stack);
    Set<String> foreign =
        table.services().stream()
            .filter(row -> stack.isPresent() && !row.stack().equals(stack) && !row.name().isEmpty())
            .flatMap(row -> names(row, network::equals))
            .collect(Collectors.toSet());
    Map<String, String> targets = new TreeMap<>();
    for (ServiceRow own : table.services()) {
      // A nameless row has the names of services that are not deployed.
      names(own, on -> own.stack().equals(stack) && task.addressOn(on).isPresent())
          .filter(foreign::contains)
          .forEach(name ->
              targets.putIfAbsent(name, own.name().isEmpty() ? own.id().value() : own.name()));
    }
    return targets.entrySet().stream()
        .flatMap(link -> Stream.of(":", ":tasks.").map(to -> link.getValue() + to + link.getKey()))
        .toList();
  }

  private static Stream<String> names(ServiceRow row, Predicate<NetworkId> counts) {
    return row.networks().stream()
        .filter(on -> counts.test(on.network()))
        .flatMap(on -> Stream.concat(Stream.of(row.name()), on.aliases().stream()));
  }
}
