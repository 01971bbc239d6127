package dev.waggle.manager.core.deciders.schedule;

import dev.waggle.model.constraint.Constraint;
import dev.waggle.model.constraint.ConstraintMatcher;
import java.util.List;
import java.util.stream.Collectors;

/** The node satisfies the placement constraints. */
final class ConstraintFilter implements PlacementFilter {
  @Override
  public boolean accepts(NodeView view, Requirements requirements) {
    return ConstraintMatcher.matches(view.node(), requirements.constraints());
  }

  @Override
  public String name() {
    return "constraints";
  }

  @Override
  public String detail(NodeView view, Requirements requirements) {
    return requirements.constraints().stream()
        .filter(constraint -> !ConstraintMatcher.matches(view.node(), List.of(constraint)))
        .map(constraint -> constraint + ", " + actual(view, constraint))
        .collect(Collectors.joining("; "));
  }

  private static String actual(NodeView view, Constraint constraint) {
    return ConstraintMatcher.attribute(view.node(), constraint)
        .map(text -> "the node has \"" + text + "\"")
        .orElse("no node can have this key");
  }

  @Override
  public String explain(long nodes) {
    return PlacementFilter.plural(
        nodes,
        "scheduling constraints not satisfied on 1 node",
        "scheduling constraints not satisfied on %d nodes");
  }
}
