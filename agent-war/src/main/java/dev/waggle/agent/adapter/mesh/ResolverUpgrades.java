package dev.waggle.agent.adapter.mesh;

import dev.waggle.agent.core.network.NetworkFailure;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Replaces the resolvers that run an outdated {@code dnsmasq}. Each alternates between two file
 * names, so that the new process can start before the old one stops. Confined to one thread.
 */
final class ResolverUpgrades {
  /** Limits the replacements per check, because each start delays other changes of the mesh. */
  private static final int MAX_PER_CHECK = 8;

  private final Map<String, Resolver> running;
  private Set<Resolver> outdated = Set.of();
  private final Set<Resolver> replaced = new HashSet<>();
  private Optional<String> trouble = Optional.empty();
  private boolean newBinaryFails;

  /**
   * @param running the resolvers by file name; this class adds those that it starts
   */
  ResolverUpgrades(Map<String, Resolver> running) {
    this.running = running;
  }

  void findOutdated() {
    outdated =
        running.values().stream()
            .filter(resolver -> Dnsmasq.isOutdated(resolver.process()))
            .collect(Collectors.toSet());
    replaced.clear();
    newBinaryFails = false;
    trouble = Optional.empty();
  }

  /**
   * The resolver to use. An outdated one serves until its successor runs.
   *
   * @param kind identifies the role and the options
   * @param start starts a resolver whose files have that name
   */
  Resolver resolver(String kind, Function<String, Resolver> start) {
    List<String> names = List.of(name(kind), name(kind + "successor"));
    Resolver best =
        names.stream()
            .flatMap(name -> Stream.ofNullable(running.get(name)))
            .min(Comparator.comparing(outdated::contains))
            .orElseGet(() -> running.computeIfAbsent(names.getFirst(), start));
    Optional<String> freeName =
        names.stream().filter(name -> !running.containsKey(name)).findFirst();
    if (!outdated.contains(best)
        || freeName.isEmpty()
        || newBinaryFails
        || replaced.size() >= MAX_PER_CHECK) {
      return best;
    }
    try {
      Resolver successor = running.computeIfAbsent(freeName.get(), start);
      replaced.add(best);
      return successor;
    } catch (NetworkFailure e) {
      // Only the shared resolvers of large networks need inotify, so others can still be replaced.
      newBinaryFails = !e.text().equals(Resolvers.NO_WATCH);
      trouble =
          Optional.of(
              newBinaryFails
                  ? "the new dnsmasq does not start (%s), so the old one runs on: reinstall its package"
                      .formatted(e.text())
                  : "an outdated resolver runs on, because the new " + e.text());
      return best;
    }
  }

  /** Returns the resolvers replaced since the last check. They still finish their queries. */
  Set<Resolver> replaced() {
    return replaced;
  }

  Optional<String> trouble() {
    return trouble;
  }

  private static String name(String kind) {
    return "names-" + UUID.nameUUIDFromBytes(kind.getBytes(StandardCharsets.UTF_8));
  }
}
