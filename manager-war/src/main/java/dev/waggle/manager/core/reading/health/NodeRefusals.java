package dev.waggle.manager.core.reading.health;

import dev.waggle.manager.core.deciders.schedule.NodeChecks;
import dev.waggle.manager.core.rules.text.Texts;
import dev.waggle.model.constraint.Constraint;
import dev.waggle.model.constraint.ConstraintMatcher;
import dev.waggle.model.constraint.ConstraintParser;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.spec.Resources;
import dev.waggle.model.spec.service.Placement;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Explains why nodes refuse the tasks of one spec, from the scheduler's filters. */
public final class NodeRefusals {
  private final SwarmHealth swarmHealth;
  private final RetainedSpec spec;
  private final List<LocalData> pinned;
  private final List<Constraint> constraints;
  private final Function<Node, Optional<NodeChecks.Refused>> check;

  /**
   * One node's refusal.
   *
   * @param eligible whether the node meets the constraints, and no pinned volume ties the task
   *     elsewhere
   * @param text the reason, computed only if the node is shown
   */
  public record Refusal(
      Node node, NodeChecks.Cause cause, boolean eligible, Supplier<String> text) {
    String name() {
      return Texts.name(node);
    }

    /** Returns a text such as "host4: Down". */
    String withNodeName() {
      return name() + ": " + text.get();
    }

    boolean isUnavailable() {
      return cause == NodeChecks.Cause.UNAVAILABLE;
    }
  }

  NodeRefusals(SwarmHealth swarmHealth, RetainedSpec spec, List<LocalData> pinned) {
    this.pinned = pinned;
    this.swarmHealth = swarmHealth;
    this.spec = spec;
    this.constraints =
        ConstraintParser.parseAll(placement().constraintsOrEmpty()).orElse(List.of());
    this.check = swarmHealth.checks().of(spec);
  }

  /** Returns the node's refusal, or empty if it would take a task. */
  public Optional<Refusal> refusalOf(Node node) {
    Optional<String> pin =
        pinned.isEmpty() ? Optional.empty() : swarmHealth.pins().refusal(pinned, node);
    return pin.map(why -> new Refusal(node, NodeChecks.Cause.OTHER, false, () -> Texts.cut(why)))
        .or(() -> check.apply(node).map(this::refusal));
  }

  private Refusal refusal(NodeChecks.Refused refused) {
    Node node = refused.node();
    boolean eligible = ConstraintMatcher.matches(node, constraints);
    if (refused.cause() == NodeChecks.Cause.UNAVAILABLE) {
      return new Refusal(
          node, refused.cause(), eligible, () -> NodeHealth.of(node, swarmHealth.facts()).state());
    }
    // The scheduler checks resources first, but more of them would not help a node that is ruled
    // out.
    if (!eligible) {
      return new Refusal(
          node,
          NodeChecks.Cause.CONSTRAINTS,
          false,
          () -> "does not meet " + unmetBy(List.of(node)));
    }
    return new Refusal(node, refused.cause(), true, () -> text(refused));
  }

  private String text(NodeChecks.Refused refused) {
    List<ResourceKind> shortages = shortages(refused.node());
    return shortages.isEmpty()
        ? Texts.cut(refused.detail().get())
        : shortages.stream()
            .map(one -> one.shortageText(free(refused.node()), needed()))
            .collect(Collectors.joining("; "));
  }

  /** The constraints that none of the nodes meets; all, if each is met somewhere. */
  String unmetBy(List<Node> nodes) {
    List<Constraint> nowhere =
        constraints.stream()
            .filter(one ->
                nodes.stream().noneMatch(node -> ConstraintMatcher.matches(node, List.of(one))))
            .toList();
    return Texts.cut(
        (nowhere.isEmpty() ? constraints : nowhere)
            .stream().map(Constraint::toString).collect(Collectors.joining(" and ")));
  }

  /** The refusals of these nodes; the node that is nearest to taking a task comes first. */
  List<Refusal> refusalOf(List<Node> nodes) {
    return nodes.stream()
        .flatMap(node -> refusalOf(node).stream())
        .map(refusal -> Map.entry(distance(refusal), refusal))
        .sorted(Map.Entry.comparingByKey())
        .map(Map.Entry::getValue)
        .toList();
  }

  /** Rates how far a node is from fitting: up to 2 for lacking resources, otherwise 3 or more. */
  private double distance(Refusal refusal) {
    if (refusal.cause() != NodeChecks.Cause.RESOURCES) {
      return 3 + (refusal.eligible() ? 0 : 2) + (refusal.isUnavailable() ? 1 : 0);
    }
    Resources free = free(refusal.node());
    return ResourceKind.MEMORY.shortfall(free, needed())
        + ResourceKind.CPU.shortfall(free, needed());
  }

  /** Returns the resources of which the node has too little. */
  List<ResourceKind> shortages(Node node) {
    return Stream.of(ResourceKind.values())
        .filter(one -> one.shortfall(free(node), needed()) > 0)
        .toList();
  }

  Resources free(Node node) {
    return swarmHealth.checks().free(node);
  }

  Resources needed() {
    return spec.taskTemplate().reservations();
  }

  Placement placement() {
    return spec.taskTemplate().placementOrDefault();
  }
}
