package dev.waggle.manager.core.rules.write;

import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.data.DataClaims;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.data.TaskData;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.decision.SpecFaults;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.LabelFault;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.Policies;
import dev.waggle.model.spec.NodeSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Checks whether the swarm can apply the policy labels in a client's spec. */
public final class PolicyAdmission {
  private PolicyAdmission() {}

  /**
   * Checks the spec's policies, and enables policies on the service. If an older version stored
   * labels that would be refused, they stay inactive, so that the service can still be changed.
   */
  static Verdict<Service> admit(ClusterState state, Service service, Service next) {
    Policies wanted = Labels.policies(next.spec());
    if (wanted.isEmpty()) {
      return Verdict.accepted(next);
    }
    Optional<Rejection> refusal = conflict(state, service, next.spec(), wanted);
    if (refusal.isEmpty()) {
      return Verdict.accepted(next.withPolicyState(same -> same));
    }
    boolean isAlreadyStored =
        state.services().contains(service.id())
            && service.bookkeeping().policy().isEmpty()
            && wanted.equals(Labels.policies(service.spec()));
    return isAlreadyStored ? Verdict.accepted(next) : Verdict.refused(refusal.get());
  }

  /** Whether the service's policy labels are inactive because an older version stored them. */
  public static boolean hasInactivePolicies(Service service) {
    return service.policies().isEmpty() && !Labels.policies(service.spec()).isEmpty();
  }

  /** Whether writing the unchanged spec would activate the service's inactive policy labels. */
  public static boolean writeWouldActivate(ClusterState state, Service service) {
    return hasInactivePolicies(service)
        && conflict(state, service, service.spec(), Labels.policies(service.spec())).isEmpty();
  }

  /** Returns a rejection if the policies cause a dependency cycle or conflicting pins. */
  static Optional<Rejection> conflict(
      ClusterState state, Service service, ServiceSpec spec, Policies wanted) {
    return dependencyCycle(state, service, wanted)
        .or(() -> wanted.pinned() ? scatteredData(state, service, spec, wanted) : Optional.empty())
        .map(SpecFaults::rejection);
  }

  private static Optional<LabelFault> dependencyCycle(
      ClusterState state, Service service, Policies wanted) {
    Map<ServiceId, Service> neededBy = new HashMap<>();
    Deque<Service> queue = new ArrayDeque<>(List.of(service));
    while (!queue.isEmpty() && !wanted.dependsOn().equals(service.policies().dependsOn())) {
      Service next = queue.remove();
      for (String name : (next.id().equals(service.id()) ? wanted : next.policies()).dependsOn()) {
        if (name.equalsIgnoreCase(service.name())) {
          Deque<String> names = new ArrayDeque<>(List.of(service.name()));
          for (Service step = next; step != null; step = neededBy.get(step.id())) {
            names.addFirst(step.name());
          }
          return Optional.of(
              LabelFault.of(
                  Label.DEPENDS_ON,
                  "these services would wait for each other: " + String.join(" -> ", names)));
        }
        state
            .serviceNamed(name)
            .filter(found -> neededBy.putIfAbsent(found.id(), next) == null)
            .ifPresent(queue::add);
      }
    }
    return Optional.empty();
  }

  /** Refuses to pin data that is spread over several nodes: the right copy is unknown. */
  private static Optional<LabelFault> scatteredData(
      ClusterState state, Service service, ServiceSpec spec, Policies wanted) {
    VolumePins pins = null; // built lazily: a deploy may update hundreds of pinned services
    for (Task task : state.tasksOf(service.id())) {
      Node node = DesiredState.isWanted(task) ? VolumePins.boundTo(state, task).orElse(null) : null;
      List<LocalData> next = DataClaims.of(spec, wanted, task.slot());
      List<LocalData> mounted = next.stream().filter(new TaskData(state, task)::mounts).toList();
      boolean addsPins =
          !service.policies().pinned()
              || !mounted.equals(next)
              || !next.stream().allMatch(service.policies().volumeRules()::covers);
      if (node != null && addsPins && !mounted.isEmpty()) {
        pins = pins == null ? VolumePins.of(state) : pins;
        Optional<Node> earlier =
            service.policies().pinned() || RestartRule.hasStarted(task)
                ? Optional.empty()
                : lastRanOn(state, task, mounted);
        if (earlier.isPresent()) {
          pins.assign(mounted, earlier.get());
        }
        Optional<String> refusal = pins.refusal(next, node);
        if (refusal.isPresent()) {
          return Optional.of(
              LabelFault.of(
                  Label.VOLUMES,
                  "%s, and a task runs on %s. Scale the service to 0, and name the node with the data: %s"
                      .formatted(refusal.get(), node.displayName(), NodePins.command(mounted))));
        }
        pins.assign(mounted, node);
      }
    }
    return Optional.empty();
  }

  /** Returns the node on which the service last ran with one of these volumes. */
  private static Optional<Node> lastRanOn(ClusterState state, Task task, List<LocalData> mounted) {
    return state.tasksOf(task.serviceId().orElseThrow()).stream()
        .filter(RestartRule::hasStarted)
        .filter(other -> mounted.stream().anyMatch(new TaskData(state, other)::mounts))
        .max(Comparator.comparingLong(other -> other.bookkeeping().createdAtMillis()))
        .flatMap(Task::nodeId)
        .flatMap(state.nodes()::get);
  }

  /** Why the node cannot have these labels. */
  public static Optional<Rejection> refusal(ClusterState state, Node node, NodeSpec spec) {
    Set<String> oldPins = Set.copyOf(Labels.pins(node.spec()));
    List<LocalData> added =
        Labels.pins(spec).stream()
            .filter(volume -> !oldPins.contains(volume))
            .map(LocalData::volume)
            .toList();
    return added.isEmpty()
        ? Optional.empty()
        : VolumePins.of(state)
            .refusal(added, node.withSpec(spec))
            .map(why ->
                Rejection.invalidArgument(
                    "invalid label %sNAME: %s. Use \"waggle volume move\". To move only the pin, scale the services of the volume to 0, then remove its label there with \"docker node update --label-rm\""
                        .formatted(Label.PIN.key(), why)));
  }
}
