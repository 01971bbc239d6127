package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What must not run while a person has services stopped, since data may be being restored. A deploy
 * stores their new specs all the same, and a start runs those.
 *
 * @param specs of all services of the stack, as they will be
 * @param byHand the services that a person has stopped, and that stay so
 */
record KeptStops(List<ServiceSpec> specs, Set<String> byHand) {
  /**
   * @param written the specs that replace or join those of the stack
   * @param starts whether a person has chosen to start the service of that name
   */
  static KeptStops of(Stack stack, List<ServiceSpec> written, Predicate<String> starts) {
    Map<String, ServiceSpec> specs = new TreeMap<>();
    stack.services().forEach(service -> specs.put(service.name(), service.spec()));
    Set<String> byHand =
        specs.values().stream()
            .filter(spec -> Stopped.isByHand(spec) && !starts.test(spec.nameOrEmpty()))
            .map(ServiceSpec::nameOrEmpty)
            .collect(Collectors.toSet());
    written.forEach(spec -> specs.put(spec.nameOrEmpty(), spec));
    return new KeptStops(List.copyOf(specs.values()), byHand);
  }

  boolean keeps(ServiceSpec spec) {
    return byHand.contains(spec.nameOrEmpty());
  }

  /**
   * Whether the job may be the migration of a stopped service. It belongs to the services that wait
   * for it, or else to those with its image, or else to all.
   */
  boolean defers(ServiceSpec job) {
    if (byHand.isEmpty() || !job.isJob() || Labels.policies(job).cron().isPresent()) {
      return false;
    }
    return Stream.<Predicate<ServiceSpec>>of(
            spec -> waitsFor(spec, job.nameOrEmpty(), new HashSet<>()),
            spec -> spec.imageOrEmpty().equals(job.imageOrEmpty()),
            _ -> true)
        .map(owns -> specs.stream().filter(spec -> !spec.isJob()).filter(owns).toList())
        .filter(owners -> !owners.isEmpty())
        .limit(1)
        .flatMap(List::stream)
        .anyMatch(this::keeps);
  }

  private boolean waitsFor(ServiceSpec spec, String job, Set<String> seen) {
    List<String> needed = Labels.policies(spec).dependsOn();
    return needed.contains(job)
        || specs.stream()
            .filter(next -> needed.contains(next.nameOrEmpty()) && seen.add(next.nameOrEmpty()))
            .anyMatch(next -> waitsFor(next, job, seen));
  }
}
