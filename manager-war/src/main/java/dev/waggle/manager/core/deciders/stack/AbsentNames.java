package dev.waggle.manager.core.deciders.stack;

import dev.waggle.model.id.NetworkId;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.Service;
import dev.waggle.model.stack.KeptSource;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.RemovedStack;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The DNS names that a stack's file gives to services which are not deployed. The stack reserves
 * them. Otherwise a copy on the network of its original would find the original's services.
 */
public record AbsentNames(Stack stack, KeptSource file) {
  /** Empty if no deploy has stored the stack's names. */
  public static Optional<AbsentNames> reservedBy(Stack stack) {
    return stack.revisions().stream()
        .flatMap(revision -> revision.source().stream())
        .filter(source -> source.names().isPresent())
        .findFirst()
        .map(source -> new AbsentNames(stack, source));
  }

  /**
   * A stack that has reserved nothing may rely on another's service, and keeps it. It also does
   * when it returns after a removal, but not as the part that {@code --only} makes for a rehearsal.
   */
  public KeptSource toStore() {
    boolean mayRely =
        stack.state().hasStack(stack.name())
            ? reservedBy(stack).isEmpty()
            : stack.removed().flatMap(RemovedStack::hadNoReservedNames).orElse(false)
                && !file.isPartial();
    return mayRely && !taken().isEmpty() ? file.withNames(Optional.empty()) : file;
  }

  public Stream<Note> warnings() {
    return taken().entrySet().stream()
        .map(taken ->
            Note.warning(
                    "the name %s belongs to a service of this file that is not deployed, so it does not lead to another stack's. To reach that one, use its full name, %s"
                        .formatted(taken.getKey(), taken.getValue()))
                .asAdvice());
  }

  public Map<NetworkId, List<String>> byNetwork() {
    Map<String, List<String>> names = file.names().orElse(Map.of());
    Map<NetworkId, List<String>> absent = new TreeMap<>();
    for (Network network : stack.state().networks()) {
      if (names.containsKey(network.name())) {
        Set<String> deployed = aliases(stack.services().stream(), network.key()::equals).keySet();
        absent.put(
            network.id(),
            names.get(network.name()).stream().filter(name -> !deployed.contains(name)).toList());
      }
    }
    absent.values().removeIf(List::isEmpty);
    return absent;
  }

  /**
   * The names that other services have on a network of the stack or its file, with their full
   * names.
   */
  public Map<String, String> taken() {
    Map<NetworkId, List<String>> absent = byNetwork();
    Set<String> networks =
        Stream.concat(
                absent.keySet().stream().map(NetworkId::value),
                stack.services().stream()
                    .flatMap(own -> own.spec().taskNetworks().stream())
                    .flatMap(on -> on.target().stream()))
            .collect(Collectors.toSet());
    Map<String, String> foreign =
        aliases(
            stack.state().services().stream()
                .filter(one -> !stack.owns(one.spec().labelsOrEmpty())),
            networks::contains);
    foreign.keySet().retainAll(absent.values().stream().flatMap(List::stream).toList());
    return foreign;
  }

  private static Map<String, String> aliases(
      Stream<Service> services, Predicate<String> isOnNetwork) {
    Map<String, String> aliases = new TreeMap<>();
    for (Service service : services.toList()) {
      service.spec().taskNetworks().stream()
          .filter(on -> on.target().filter(isOnNetwork).isPresent())
          .flatMap(on ->
              Stream.concat(Stream.of(service.name()), on.aliases().orElse(List.of()).stream()))
          .forEach(alias -> aliases.putIfAbsent(alias, service.name()));
    }
    return aliases;
  }
}
