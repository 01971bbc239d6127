package dev.waggle.manager.core.state.data;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.constraint.Constraint;
import dev.waggle.model.constraint.ConstraintMatcher;
import dev.waggle.model.constraint.ConstraintParser;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * Data that must be on one node, because tasks mount it together.
 *
 * @param services the services that mount the data, sorted by name
 */
public record DataGroup(List<LocalData> data, List<Service> services) {
  /** Adds a service that follows the data, unless it pins the data itself. */
  DataGroup with(Service user) {
    int at = Collections.binarySearch(services, user, Comparator.comparing(Service::name));
    if (at >= 0) {
      return this;
    }
    List<Service> all = new ArrayList<>(services);
    all.add(-at - 1, user);
    return new DataGroup(data, List.copyOf(all));
  }

  /** The nodes that meet the constraints of all its services. */
  public Predicate<Node> allowed() {
    return allowedFor(services.stream().map(Service::spec).toList());
  }

  public static Predicate<Node> allowedFor(List<ServiceSpec> specs) {
    List<Constraint> all =
        specs.stream()
            .map(spec -> spec.taskTemplateOrEmpty().placementOrDefault().constraintsOrEmpty())
            .distinct()
            .flatMap(texts -> ConstraintParser.parseAll(texts).orElse(List.of()).stream())
            .toList();
    return node -> ConstraintMatcher.matches(node, all);
  }

  /** Whether each spec's constraints match some node, but no node matches all of them. */
  public static boolean areKeptApart(ClusterState state, List<ServiceSpec> specs) {
    return specs.size() > 1
        && state.nodes().stream().noneMatch(allowedFor(specs))
        && specs.stream()
            .allMatch(spec -> state.nodes().stream().anyMatch(allowedFor(List.of(spec))));
  }
}
