package dev.waggle.manager.core.state.slot;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.constraint.Constraint;
import dev.waggle.model.constraint.ConstraintMatcher;
import dev.waggle.model.constraint.ConstraintParser;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.List;
import java.util.function.Predicate;

/**
 * Data that must be on one node, because tasks mount it together.
 *
 * @param services the services that mount the data
 */
public record DataGroup(List<LocalData> data, List<Service> services) {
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
