package dev.waggle.manager.core.view.survey;

import dev.waggle.manager.core.schedule.FreeResources;
import dev.waggle.manager.core.schedule.NodeChecks;
import dev.waggle.model.constraint.Constraint;
import dev.waggle.model.constraint.ConstraintMatcher;
import dev.waggle.model.constraint.ConstraintParser;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.Placement;
import dev.waggle.model.spec.Resources;
import dev.waggle.model.task.TaskState;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Why tasks of one spec wait, and what would help. Each node is asked once, however many tasks
 * there are. Of a service with a task on each node, only the nodes where one waits are asked.
 */
public final class Waiting {
  private static final int NODES_IN_A_ROW = 3;

  private final Survey survey;
  private final ServiceHealth service;
  private final Task task;
  private final Optional<RetainedSpec> spec;
  private final Resources needed;
  private final Map<NodeId, NodeChecks.Refused> refusals = new LinkedHashMap<>();
  private final Once<String> firstAnswers = new Once<>(this::firstAnswers);

  /** False where the allocator holds the task back, or a node takes it by now. */
  private final boolean refusedByAll;

  Waiting(Survey survey, ServiceHealth service, Task task) {
    this.survey = survey;
    this.service = service;
    this.task = task;
    this.spec = survey.state().specOf(task);
    this.needed = spec.map(known -> known.taskTemplate().reservations()).orElse(Resources.NONE);
    List<Node> asked = asked();
    spec.filter(any -> task.state() == TaskState.PENDING)
        .map(survey.checks()::of)
        .ifPresent(
            check ->
                asked.stream()
                    .flatMap(node -> check.apply(node).stream())
                    .sorted(Comparator.comparing(this::isRuledOut))
                    .forEach(refused -> refusals.put(refused.node().id(), refused)));
    this.refusedByAll = !asked.isEmpty() && refusals.size() == asked.size();
  }

  private List<Node> asked() {
    Set<NodeId> bound = new HashSet<>();
    if (task.nodeId().isPresent()) {
      service.in(Attempt.Phase.WAITS).forEach(one -> one.task().nodeId().ifPresent(bound::add));
    }
    return survey.nodes().stream()
        .map(NodeHealth::node)
        .filter(node -> bound.isEmpty() || bound.contains(node.id()))
        .toList();
  }

  /**
   * The scheduler checks resources before constraints. But a node that the service may not use is
   * no answer to "where is the most free", so it does not count as short of them.
   */
  private NodeChecks.Cause cause(NodeChecks.Refused refused) {
    return refused.cause() == NodeChecks.Cause.RESOURCES
            && unmet(refused.node()).findAny().isPresent()
        ? NodeChecks.Cause.CONSTRAINTS
        : refused.cause();
  }

  private boolean isRuledOut(NodeChecks.Refused refused) {
    NodeChecks.Cause cause = cause(refused);
    return cause == NodeChecks.Cause.UNAVAILABLE || cause == NodeChecks.Cause.CONSTRAINTS;
  }

  private Stream<Constraint> unmet(Node node) {
    return constraints.get().stream().filter(one -> !ConstraintMatcher.matches(node, List.of(one)));
  }

  private final Once<List<Constraint>> constraints =
      new Once<>(
          () -> ConstraintParser.parseAll(placement().constraintsOrEmpty()).orElse(List.of()));

  private Placement placement() {
    return spec.map(known -> known.taskTemplate().placementOrDefault()).orElse(Placement.ANYWHERE);
  }

  /** Those that came closest first. */
  public Collection<NodeChecks.Refused> refusals() {
    return refusedByAll ? refusals.values() : List.of();
  }

  /** What stands in the row of a task that waits. */
  public String of(Task waiting) {
    if (!refusedByAll) {
      return Texts.error(survey.state(), waiting).orElse("");
    }
    return waiting.nodeId().map(refusals::get).map(this::named).orElseGet(firstAnswers::get);
  }

  private String firstAnswers() {
    int more = refusals.size() - NODES_IN_A_ROW;
    return Texts.cut(
            refusals.values().stream()
                .limit(NODES_IN_A_ROW)
                .map(this::named)
                .collect(Collectors.joining(" · ")))
        + (more > 0 ? " · " + Units.count(more, "more node") : "");
  }

  private String named(NodeChecks.Refused refused) {
    return Texts.name(refused.node()) + ": " + answer(survey, needed, refused);
  }

  public String answer(NodeChecks.Refused refused) {
    return answer(survey, needed, refused);
  }

  /** One node's answer with its numbers. */
  public static String answer(Survey survey, Resources needed, NodeChecks.Refused refused) {
    if (refused.cause() == NodeChecks.Cause.UNAVAILABLE) {
      return NodeHealth.of(refused.node(), survey.facts()).state();
    }
    List<String> lacks =
        Stream.of(Scarce.values())
            .filter(any -> refused.cause() == NodeChecks.Cause.RESOURCES)
            .flatMap(scarce -> scarce.lack(survey.checks().free(refused.node()), needed).stream())
            .toList();
    return lacks.isEmpty() ? Texts.cut(refused.detail().get()) : String.join("; ", lacks);
  }

  /** The end of "2 of 5 tasks wait: …". */
  public String summary() {
    if (!refusedByAll) {
      return Texts.error(survey.state(), task).orElse("");
    }
    NodeChecks.Refused closest = closest();
    if (task.nodeId().isPresent()) {
      return named(closest);
    }
    String others =
        refusals.values().stream().anyMatch(this::isRuledOut) ? "eligible node" : "node";
    return switch (cause(closest)) {
      case UNAVAILABLE ->
          isOnlyMatch(closest)
              ? "only " + named(closest).replaceFirst(": ", " meets the constraints, and it is ")
              : "no node is Ready and active";
      case RESOURCES ->
          scarce(closest)
              .map(
                  scarce ->
                      "no %s has %s free; the most is %s on %s"
                          .formatted(
                              others,
                              scarce.need(needed),
                              scarce.free(free(closest)),
                              Texts.name(closest.node())))
              .orElseGet(() -> "no " + others + " has enough free; " + named(closest));
      case CONSTRAINTS -> "no node meets " + Texts.cut(unmetByAll());
      case MAX_REPLICAS ->
          "each "
              + others
              + " has the limit of "
              + Units.count(placement().maxReplicasOrZero(), "replica");
      case HOST_PORT -> "its host port is taken on each " + others;
      case PLATFORM, OTHER -> named(closest);
    };
  }

  private boolean isOnlyMatch(NodeChecks.Refused refused) {
    return !constraints.get().isEmpty()
        && refusals.values().stream()
            .filter(one -> unmet(one.node()).findAny().isEmpty())
            .toList()
            .equals(List.of(refused));
  }

  private String unmetByAll() {
    List<Constraint> nowhere =
        constraints.get().stream()
            .filter(
                one ->
                    refusals.values().stream()
                        .noneMatch(
                            refused -> ConstraintMatcher.matches(refused.node(), List.of(one))))
            .toList();
    return (nowhere.isEmpty() ? constraints.get() : nowhere)
        .stream().map(Constraint::toString).collect(Collectors.joining(" and "));
  }

  /** The node that is nearest to taking a task: one that meets the constraints, if there is one. */
  private NodeChecks.Refused closest() {
    return refusals.values().stream()
        .min(
            Comparator.<NodeChecks.Refused, Boolean>comparing(
                    one -> unmet(one.node()).findAny().isPresent())
                .thenComparing(one -> one.cause() == NodeChecks.Cause.UNAVAILABLE)
                .thenComparingDouble(this::shortfall))
        .orElseThrow();
  }

  private double shortfall(NodeChecks.Refused refused) {
    return refused.cause() != NodeChecks.Cause.RESOURCES
        ? Double.MAX_VALUE
        : Stream.of(Scarce.values())
            .mapToDouble(scarce -> scarce.shortfall(free(refused), needed))
            .sum();
  }

  private Optional<Scarce> scarce(NodeChecks.Refused refused) {
    return Stream.of(Scarce.values())
        .filter(scarce -> scarce.lack(free(refused), needed).isPresent())
        .findFirst();
  }

  private Resources free(NodeChecks.Refused refused) {
    return survey.checks().free(refused.node());
  }

  /** What would help, a sentence each. */
  public List<String> help() {
    if (!refusedByAll) {
      return List.of();
    }
    NodeChecks.Refused closest = closest();
    String name = Texts.name(closest.node());
    Stream<String> own =
        switch (cause(closest)) {
          case UNAVAILABLE -> Stream.of();
          case RESOURCES ->
              Stream.concat(
                  Stream.of(Scarce.values())
                      .flatMap(scarce -> scarce.less(free(closest), needed).stream())
                      .map(
                          less ->
                              "Reserve %s for %s: then a task fits on %s."
                                  .formatted(less, service.name(), name)),
                  Stream.of(
                      task.nodeId().isPresent()
                          ? "Move other tasks off " + name + "."
                          : moreNodes()));
          case CONSTRAINTS ->
              Stream.of(
                  "Label or add a node so that it meets " + Texts.cut(unmetByAll()) + ".",
                  "Change the constraints of " + service.name() + ".");
          case MAX_REPLICAS -> Stream.of("Raise --replicas-max-per-node.", "Add a node.");
          case HOST_PORT -> Stream.of("Publish the port in ingress mode.", "Add a node.");
          case PLATFORM ->
              Stream.of("Use an image for the nodes' platform, or add a node of the image's.");
          case OTHER -> Stream.of();
        };
    Stream<String> back =
        refusals.values().stream()
            .filter(
                one ->
                    one.cause() == NodeChecks.Cause.UNAVAILABLE
                        && unmet(one.node()).findAny().isEmpty()
                        && wouldHold(one.node()))
            .limit(NODES_IN_A_ROW)
            .map(
                one ->
                    one.node().spec().availabilityOrDefault() == Availability.ACTIVE
                        ? "Bring " + Texts.name(one.node()) + " back."
                        : "Set " + Texts.name(one.node()) + " to active.");
    return Stream.concat(back, own).toList();
  }

  private String moreNodes() {
    return refusals.values().stream()
        .filter(one -> cause(one) == NodeChecks.Cause.RESOURCES && wouldHold(one.node()))
        .findFirst()
        .map(one -> "Add a node like " + Texts.name(one.node()) + ".")
        .orElse("Add a larger node.");
  }

  private boolean wouldHold(Node node) {
    return FreeResources.of(node.description().resources()).has(needed);
  }
}
