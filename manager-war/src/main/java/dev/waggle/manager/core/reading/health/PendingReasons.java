package dev.waggle.manager.core.reading.health;

import dev.waggle.manager.core.deciders.data.DataSearch;
import dev.waggle.manager.core.deciders.schedule.FreeResources;
import dev.waggle.manager.core.deciders.schedule.NodeChecks;
import dev.waggle.manager.core.deciders.update.UpdateRules;
import dev.waggle.manager.core.rules.diagnosis.Attempt;
import dev.waggle.manager.core.rules.diagnosis.Memo;
import dev.waggle.manager.core.rules.text.Texts;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.slot.TaskSlot;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.task.TaskState;
import java.util.Collection;
import java.util.Collections;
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
 * Explains why the tasks of one spec are pending, and suggests remedies. Each node is checked once
 * for all tasks. For a global service, only nodes with a pending task are checked.
 */
public final class PendingReasons {
  private static final int NAMED_NODES = 3;

  private final SwarmHealth swarmHealth;
  private final String service;
  private final ServiceSpec serviceSpec;
  private final Task task;
  private final boolean startsFirst;

  /** A volume that ties the task to a node. The task's own error names both. */
  private final Optional<LocalData> pin;

  private final Map<NodeId, NodeRefusals.Refusal> byNode = new LinkedHashMap<>();
  private final Memo<String> refusalSummary = new Memo<>(this::refusalSummary);

  /** Empty if the task's own error is more useful: it awaits allocation, or a node now fits. */
  private final Optional<NodeRefusals> refusals;

  PendingReasons(
      SwarmHealth swarmHealth, ServiceHealth service, Task task, List<LocalData> pinned) {
    this.swarmHealth = swarmHealth;
    this.service = service.name();
    this.serviceSpec = service.service().spec();
    this.task = task;
    this.pin =
        pinned.stream().filter(volume -> swarmHealth.pins().holder(volume).isPresent()).findFirst();
    this.startsFirst =
        UpdateRules.of(service.service()).isStartFirst() && service.replicas().runsInSlotOf(task);
    List<Node> nodesToCheck = nodesToCheck(swarmHealth, service);
    Optional<RetainedSpec> spec =
        task.state() == TaskState.PENDING ? swarmHealth.state().specOf(task) : Optional.empty();
    Optional<NodeRefusals> available =
        spec.isPresent()
                && DataSearch.whyWaits(swarmHealth.state(), swarmHealth.pins(), task).isEmpty()
            ? Optional.of(new NodeRefusals(swarmHealth, spec.get(), pinned))
            : Optional.empty();
    List<NodeRefusals.Refusal> all =
        available.map(checks -> checks.refusalOf(nodesToCheck)).orElse(List.of());
    this.refusals =
        !all.isEmpty() && all.size() == nodesToCheck.size() ? available : Optional.empty();
    if (refusals.isPresent()) {
      all.forEach(one -> byNode.put(one.node().id(), one));
    }
  }

  private static List<Node> nodesToCheck(SwarmHealth swarmHealth, ServiceHealth service) {
    Set<NodeId> bound = new HashSet<>();
    service
        .replicas()
        .inPhase(Attempt.Phase.WAITS)
        .forEach(one -> one.task().nodeId().ifPresent(bound::add));
    return swarmHealth.nodes().stream()
        .map(NodeHealth::node)
        .filter(node -> !TaskSlot.isGlobal(service.service()) || bound.contains(node.id()))
        .toList();
  }

  /** Returns the nodes' refusals, starting with the node that is closest to fitting. */
  public Collection<NodeRefusals.Refusal> refusals() {
    return byNode.values();
  }

  /** Returns the reason shown in a pending task's row. */
  public String of(Task waiting) {
    if (refusals.isEmpty() || pin.isPresent()) {
      return Texts.error(swarmHealth.state(), waiting).orElse("");
    }
    return waiting
        .nodeId()
        .map(byNode::get)
        .map(NodeRefusals.Refusal::withNodeName)
        .orElseGet(refusalSummary::get);
  }

  private String refusalSummary() {
    int more = byNode.size() - NAMED_NODES;
    return refusals().stream()
            .limit(NAMED_NODES)
            .map(NodeRefusals.Refusal::withNodeName)
            .collect(Collectors.joining(" · "))
        + (more > 0 ? " · " + Words.count(more, "more node") : "");
  }

  /** Returns the reason that completes "2 of 5 tasks are pending: …". */
  String summary() {
    if (refusals.isEmpty() || pin.isPresent() || task.nodeId().isPresent()) {
      return of(task);
    }
    NodeRefusals checks = refusals.get();
    NodeRefusals.Refusal nearest = nearest();
    boolean allEligible =
        refusals().stream().allMatch(one -> one.eligible() && !one.isUnavailable());
    String node = allEligible ? "node" : "eligible node";
    if (!nearest.eligible()) {
      return "no node meets " + unmet(checks);
    }
    return switch (nearest.cause()) {
      case UNAVAILABLE ->
          refusals().stream().filter(NodeRefusals.Refusal::eligible).count() == 1
              ? "only %s is eligible, and it is %s".formatted(nearest.name(), nearest.text().get())
              : "no eligible node is Ready and active";
      case RESOURCES -> shortage(checks, node);
      case MAX_REPLICAS ->
          "each "
              + node
              + " has the limit of "
              + Words.count(checks.placement().maxReplicasOrZero(), "replica");
      case HOST_PORT -> "its host port is taken on each " + node;
      case CONSTRAINTS, PLATFORM, OTHER -> "no node takes it; " + nearest.withNodeName();
    };
  }

  /** Names a single resource only if every eligible node lacks it. */
  private String shortage(NodeRefusals checks, String node) {
    List<NodeRefusals.Refusal> candidates =
        refusals().stream().filter(one -> one.eligible() && !one.isUnavailable()).toList();
    for (ResourceKind scarce : ResourceKind.values()) {
      NodeRefusals.Refusal roomiest =
          Collections.min(
              candidates,
              Comparator.comparingDouble(
                  one -> scarce.shortfall(checks.free(one.node()), checks.needed())));
      if (checks.shortages(roomiest.node()).contains(scarce)) {
        return "no %s has %s free; the most is %s on %s"
            .formatted(
                node,
                scarce.neededText(checks.needed()),
                scarce.freeText(checks.free(roomiest.node())),
                roomiest.name());
      }
    }
    return "no " + node + " has room; " + nearest().withNodeName();
  }

  List<String> remedies() {
    return refusals
        .map(checks ->
            Stream.of(stopFirst(), nodeRemedies(checks), specRemedies(checks))
                .flatMap(some -> some)
                .toList())
        .orElse(List.of());
  }

  /** Suggests stop-first, since the old task may hold the resources that the new one needs. */
  private Stream<String> stopFirst() {
    boolean lacksRoom =
        switch (nearest().cause()) {
          case RESOURCES, MAX_REPLICAS, HOST_PORT -> nearest().eligible();
          default -> false;
        };
    return startsFirst && lacksRoom
        ? Stream.of(
            "Stop the old task first: docker service update --update-order stop-first " + service)
        : Stream.empty();
  }

  private Stream<String> nodeRemedies(NodeRefusals checks) {
    return refusals().stream()
        .filter(one -> one.isUnavailable() && one.eligible() && isLargeEnough(checks, one))
        .limit(NAMED_NODES)
        .map(one ->
            one.node().spec().availabilityOrDefault() == Availability.ACTIVE
                ? "Bring " + one.name() + " back."
                : "Set " + one.name() + " to active.");
  }

  private Stream<String> specRemedies(NodeRefusals checks) {
    NodeRefusals.Refusal nearest = nearest();
    if (pin.isPresent()) {
      return Stream.concat(
          nearest.cause() == NodeChecks.Cause.RESOURCES
              ? reserveLess(checks, nearest).stream()
              : Stream.empty(),
          swarmHealth
              .pins()
              .holder(pin.get())
              .map(node ->
                  NodePins.howToMove(swarmHealth.state(), node, pin.get(), serviceSpec) + ".")
              .stream());
    }
    return switch (nearest.eligible() ? nearest.cause() : NodeChecks.Cause.CONSTRAINTS) {
      case RESOURCES ->
          Stream.concat(reserveLess(checks, nearest).stream(), Stream.of(moreRoom(checks)));
      case CONSTRAINTS ->
          Stream.of(
              "Label or add a node so that it meets " + unmet(checks) + ".",
              "Change the constraints of " + service + ".");
      case MAX_REPLICAS -> Stream.of("Raise --replicas-max-per-node.", "Add a node.");
      case HOST_PORT -> Stream.of("Publish the port in ingress mode.", "Add a node.");
      case PLATFORM -> Stream.of("Use an image that exists for the nodes' platform.");
      case UNAVAILABLE, OTHER -> Stream.of();
    };
  }

  private Optional<String> reserveLess(NodeRefusals checks, NodeRefusals.Refusal nearest) {
    String less =
        checks.shortages(nearest.node()).stream()
            .map(scarce -> scarce.reductionText(checks.free(nearest.node()), checks.needed()))
            .collect(Collectors.joining(" and "));
    return less.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "Reserve %s for %s: then %s has room for a task."
                .formatted(less, service, nearest.name()));
  }

  private String moreRoom(NodeRefusals checks) {
    Optional<NodeRefusals.Refusal> large =
        refusals().stream()
            .filter(one -> one.cause() == NodeChecks.Cause.RESOURCES && isLargeEnough(checks, one))
            .findFirst();
    if (task.nodeId().isPresent()) {
      return large
          .map(one -> "Move other tasks off " + one.name() + ".")
          .orElse("Add a constraint that leaves out the nodes that are too small.");
    }
    return large.map(one -> "Add a node like " + one.name() + ".").orElse("Add a larger node.");
  }

  private static boolean isLargeEnough(NodeRefusals checks, NodeRefusals.Refusal refusal) {
    return FreeResources.of(refusal.node().description().resources()).has(checks.needed());
  }

  private String unmet(NodeRefusals checks) {
    return checks.unmetBy(refusals().stream().map(NodeRefusals.Refusal::node).toList());
  }

  private NodeRefusals.Refusal nearest() {
    return refusals().iterator().next();
  }
}
