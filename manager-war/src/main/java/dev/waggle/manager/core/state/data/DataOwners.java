package dev.waggle.manager.core.state.data;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.TaskSlot;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.OneOff;
import dev.waggle.model.policy.VolumeRules;
import dev.waggle.model.policy.WriterIdentity;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.RevisionSummary.Origin;
import dev.waggle.model.task.TaskState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Keeps a service from beginning to write what its duplicate owns. A service owns the data that its
 * slots' last assigned tasks write. So it owns the data between two tasks, too, and gives it up
 * when it is removed, scaled to 0, or runs without the mount. An owner never waits, and of two
 * duplicates that wait, the first to be assigned becomes the owner.
 */
public final class DataOwners {
  public static final String ADVICE =
      "Give each its own data, remove that service first, as --prune does within a stack, or allow both with the label %s=%s"
          .formatted(Label.VOLUMES.key(), VolumeRules.OVERLAP);

  /**
   * @param node empty while the data's pin has no node: the owner will follow it to any
   */
  public record Owner(
      ServiceId service, String name, WriterIdentity identity, Optional<NodeId> node) {}

  private final ClusterState state;
  private final VolumePins pins;
  private final Map<String, Set<Owner>> byLocation = new HashMap<>();

  /** The services of each file that a stack is known to have had. */
  private final Map<String, List<Set<String>>> files = new HashMap<>();

  public DataOwners(ClusterState state, VolumePins pins) {
    this.state = state;
    this.pins = pins;
    state.retainedSpecs().stream()
        .filter(spec -> !spec.taskTemplate().containerOrEmpty().mountsOrEmpty().isEmpty())
        .map(RetainedSpec::serviceId)
        .distinct()
        .forEach(this::addTasksOf);
  }

  public VolumePins pins() {
    return pins;
  }

  private void addTasksOf(ServiceId service) {
    for (Task task : state.tasksOf(service)) {
      VolumePins.boundTo(state, task).ifPresent(node -> add(task, node.id()));
    }
    for (List<Task> slot : TaskSlot.group(state, service).values()) {
      if (slot.stream().anyMatch(DesiredState::isWanted)) {
        lastAssigned(slot).ifPresent(last -> add(last, last.nodeId().orElseThrow()));
      }
    }
  }

  /** The task that shows what a slot owns. */
  public static Optional<Task> lastAssigned(List<Task> slot) {
    return slot.stream()
        .filter(task -> !task.state().isBefore(TaskState.ASSIGNED) && task.nodeId().isPresent())
        .filter(task -> task.desiredState() != TaskState.REMOVE && task.jobIteration().isEmpty())
        .max(Comparator.comparingLong(task -> task.bookkeeping().createdAtMillis()));
  }

  /** A job is no server, unless it is a one-off run of a service's own command. */
  private void add(Task task, NodeId node) {
    RetainedSpec spec = state.specOf(task).orElse(null);
    if (spec == null
        || (task.jobIteration().isPresent() && !spec.serviceLabels().containsKey(OneOff.SERVER))) {
      return;
    }
    TaskData taskData = new TaskData(state, task);
    for (LocalData data : taskData.declared()) {
      if (data.writable()) {
        // Ownership follows a pin that has moved, or that a rejoined machine has taken over.
        boolean follows =
            taskData
                .service()
                .filter(own -> pins.pinnedData(own, task.slot()).contains(data))
                .isPresent();
        Optional<NodeId> where = follows ? pins.holder(data).map(Node::id) : Optional.of(node);
        byLocation
            .computeIfAbsent(data.location(), _ -> new LinkedHashSet<>())
            .add(new Owner(spec.serviceId(), spec.serviceName(), identity(spec, data), where));
      }
    }
  }

  private static WriterIdentity identity(RetainedSpec spec, LocalData data) {
    return WriterIdentity.of(spec.serviceName(), spec.serviceLabels(), spec.taskTemplate(), data);
  }

  /** Makes the task's service an owner of its data on the node, or says why it has to wait. */
  public Optional<String> claim(Task task, Node node) {
    TaskData taskData = new TaskData(state, task);
    Service service = taskData.service().orElse(null);
    if (service == null) {
      return Optional.empty();
    }
    Optional<String> why =
        state.specOf(task).flatMap(spec -> duplicate(service, spec, task.slot(), node, _ -> true));
    if (why.isEmpty()) {
      add(task, node.id());
    }
    return why;
  }

  /** Why a task of this spec would wait on the node for one of these services. */
  public Optional<String> duplicate(
      Service service, RetainedSpec spec, long slot, Node node, Predicate<ServiceId> counts) {
    for (LocalData data : LocalData.of(spec.serviceName(), spec.taskTemplate(), slot)) {
      for (Owner other : rivals(service, data, node.id()::equals)) {
        if (counts.test(other.service())
            && areDuplicates(service.name(), identity(spec, data), other)) {
          return Optional.of(FrozenText.TWIN.text(other.name(), data.kindAndName()) + ADVICE);
        }
      }
    }
    return Optional.empty();
  }

  /** A one-off run ends by itself, and so does a service that is removed or scaled to 0. */
  public boolean staysUp(ServiceId id) {
    return state.services().get(id).stream()
        .map(Service::spec)
        .anyMatch(spec -> spec.isReplicated() ? spec.replicas() > 0 : !spec.isJob());
  }

  /** The data's owners on these nodes. None if the service may write beside them anyway. */
  public List<Owner> rivals(Service service, LocalData data, Predicate<NodeId> nodes) {
    List<Owner> owners =
        byLocation.getOrDefault(data.location(), Set.of()).stream()
            .filter(owner -> owner.node().stream().allMatch(nodes))
            .toList();
    return !data.writable()
            || service.spec().isJob()
            || service.policies().volumeRules().overlap()
            || owners.stream().anyMatch(owner -> owner.service().equals(service.id()))
        ? List.of()
        : owners;
  }

  /** Two services that one file has listed are not duplicates, whatever they run. */
  public boolean areDuplicates(String service, WriterIdentity own, Owner other) {
    List<Set<String>> known = filesOf(own.stack());
    return known.stream().noneMatch(file -> file.contains(service) && file.contains(other.name()))
        && (own.isDuplicateOf(other.identity())
            || (!known.isEmpty() && own.mayBeRenamed(other.identity())));
  }

  /** Adds the file of a deploy whose revision is not stored yet. */
  public void addFile(String stack, Set<String> services) {
    filesOf(stack).add(services);
  }

  private List<Set<String>> filesOf(String stack) {
    return files.computeIfAbsent(
        stack,
        _ ->
            state.revisionsOf(stack).stream()
                .filter(revision -> revision.summary().origin() != Origin.FOUND)
                .map(DataOwners::servicesInFile)
                .collect(Collectors.toCollection(ArrayList::new)));
  }

  private static Set<String> servicesInFile(StackRevision revision) {
    return revision.content().services().stream()
        .map(ServiceSpec::nameOrEmpty)
        .filter(name -> !revision.leftOver().contains(name))
        .collect(Collectors.toSet());
  }
}
