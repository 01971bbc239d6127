package dev.waggle.manager.core.reading.health;

import dev.waggle.manager.core.rules.diagnosis.Health;
import dev.waggle.model.meta.Words;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/** The health of a stack, with all objects that carry its label. */
public record StackHealth(
    String name,
    List<ServiceHealth> services,
    List<NetworkUse> networks,
    List<PayloadUse> secrets,
    List<PayloadUse> configs) {
  /** The stacks that the examples' {@code setup} scripts deploy. */
  static final Set<String> RECIPES = Set.of("https", "alerts");

  public static final Comparator<StackHealth> BY_NAME =
      Comparator.comparing((StackHealth stack) -> RECIPES.contains(stack.name))
          .thenComparing(StackHealth::name);

  /** Returns the stacks {@link #BY_NAME}. A stack is listed while any object has its label. */
  static List<StackHealth> all(SwarmHealth swarmHealth) {
    Map<String, StackHealth> stacks = new TreeMap<>();
    Function<String, StackHealth> stackOf =
        name -> stacks.computeIfAbsent(name, StackHealth::empty);
    swarmHealth
        .services()
        .forEach(one -> one.stack().map(stackOf).ifPresent(stack -> stack.services.add(one)));
    swarmHealth
        .networks()
        .forEach(one -> one.stack().map(stackOf).ifPresent(stack -> stack.networks.add(one)));
    swarmHealth
        .secrets()
        .forEach(one -> one.stack().map(stackOf).ifPresent(stack -> stack.secrets.add(one)));
    swarmHealth
        .configs()
        .forEach(one -> one.stack().map(stackOf).ifPresent(stack -> stack.configs.add(one)));
    return stacks.values().stream().sorted(BY_NAME).toList();
  }

  private static StackHealth empty(String name) {
    return new StackHealth(
        name, new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
  }

  public Health health() {
    return services.stream().map(ServiceHealth::withSites).reduce(Health.IDLE, Health::orWorse);
  }

  public List<SiteHealth> sites() {
    return services.stream()
        .flatMap(one -> one.sites().stream())
        .sorted(SiteHealth.PROBLEMS_FIRST)
        .toList();
  }

  public String text() {
    long stopped = services.stream().filter(ServiceHealth::isStopped).count();
    if (stopped > 0 && health().isAsWanted()) {
      return Words.of(stopped, services.size(), "service", "is stopped", "are stopped");
    }
    long healthy = services.stream().filter(service -> service.health().isAsWanted()).count();
    return services.isEmpty()
        ? "No services"
        : SiteHealth.summary(sites()).map(text -> text + "; ").orElse("")
            + Words.of(healthy, services.size(), "service", "runs as wanted", "run as wanted");
  }
}
