package dev.waggle.manager.core.slot;

import dev.waggle.model.constraint.ConstraintMatcher;
import dev.waggle.model.constraint.ConstraintParser;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.List;

/**
 * Data that must be on one node, because tasks mount it together.
 *
 * @param services whose tasks do so
 */
public record DataGroup(List<LocalData> data, List<Service> services) {
  /** Whether the constraints of all its services let them run there. */
  public boolean allows(Node node) {
    return services.stream().allMatch(service -> allows(service.spec(), node));
  }

  public static boolean allows(ServiceSpec spec, Node node) {
    return ConstraintMatcher.matches(
        node,
        ConstraintParser.parseAll(
                spec.taskTemplateOrEmpty().placementOrDefault().constraintsOrEmpty())
            .orElse(List.of()));
  }
}
