package dev.waggle.manager.core.deciders.schedule;

import dev.waggle.manager.core.deciders.data.DataSearch;
import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.DataClaims;
import dev.waggle.manager.core.state.data.DataGroup;
import dev.waggle.manager.core.state.data.DataOwners;
import dev.waggle.manager.core.state.data.NewerCopy;
import dev.waggle.manager.core.state.data.TaskData;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.Impairment;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.policy.BackupJob;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.OneOff;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.validation.ImageReference;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the node for tasks whose volumes are pinned, one task at a time. */
final class PinnedPlacement {
  private final ClusterState state;
  private final VolumePins pins;
  private final Function<Node, NodeView> views;
  private final Map<ServiceId, List<Requirements>> requirementsByService = new HashMap<>();
  private final Map<String, StackAffinity> stacks = new HashMap<>();
  private Optional<VolumePins> inUse = Optional.empty();
  private Optional<DataOwners> owners = Optional.empty();

  PinnedPlacement(ClusterState state, Function<Node, NodeView> views) {
    this.state = state;
    this.pins = VolumePins.of(state);
    this.views = views;
  }

  /** The node with the pinned data of the service's first slot. */
  Optional<NodeId> nodeOf(Service service) {
    return pins.pinnedData(service, 1).stream()
        .flatMap(data -> pins.holder(data).stream())
        .map(Node::id)
        .findFirst();
  }

  boolean hasPinnedData(Task task) {
    return !pins.pinnedData(task).isEmpty();
  }

  /**
   * Tries to assign the task. Returns the reason if it stays pending.
   *
   * @param ranked ranks the nodes by these affinities, if the task's data has no node yet
   */
  Optional<String> place(
      Task task,
      RefusalMemory.Group group,
      Function<Map<NodeId, Integer>, SpreadRanker.Branch> ranked,
      Consumer<NodeView> assign) {
    List<LocalData> taskData = pins.pinnedData(task);
    Optional<String> waitReason =
        DataSearch.whyWaits(state, pins, task).or(() -> NewerCopy.whyWaits(state, pins, taskData));
    if (waitReason.isPresent()) {
      return waitReason;
    }
    List<String> obstacles = new ArrayList<>();
    Predicate<NodeView> tryAssign =
        view -> {
          Optional<String> pinRefusal = pins.refusal(taskData, view.node());
          if (pinRefusal.isEmpty() && group.check(view).isPresent()) {
            return false;
          }
          Optional<String> obstacle =
              pinRefusal
                  .or(() -> stillUsed(task, taskData, view.node()))
                  .or(() -> claim(task, view.node()));
          if (obstacle.isPresent()) {
            obstacles.add(obstacle.get());
            return false;
          }
          pins.assign(taskData, view.node());
          assign.accept(view);
          return true;
        };
    DataGroup dataGroup = DataSearch.groupOf(state, pins, task);
    VolumePins locations =
        dataGroup.data().stream().anyMatch(data -> pins.holder(data).isPresent()) ? pins : inUse();
    // A machine that has joined again may have only a part of the pins. The rest is the obstacle.
    Comparator<LocalData> lostFirst =
        Comparator.comparing(data ->
            pins.holder(data).filter(node -> NodeConditions.isLost(state, node.id())).isEmpty());
    for (LocalData data : dataGroup.data().stream().sorted(lostFirst).toList()) {
      NodeView holder = locations.holder(data).map(views).orElse(null);
      if (holder != null) {
        return tryAssign.test(holder)
            ? Optional.empty()
            : Optional.of(
                VolumePins.describe(holder.node(), data)
                    + (obstacles.isEmpty() || NodeConditions.isLost(state, holder.node().id())
                        ? whyNot(holder, group)
                        : ", but " + obstacles.getFirst()));
      }
    }
    Predicate<NodeView> suitsAll =
        suitsAll(dataGroup, group, obstacles).and(leavesRoom(task, group, obstacles));
    return ranked
            .apply(affinities(task))
            .place(candidate -> suitsAll.and(tryAssign).test(candidate.view()))
        ? Optional.empty()
        : Optional.of(obstacles.stream().findFirst().orElseGet(group::publishExplanation));
  }

  /**
   * A slot without data leaves a node to the slots that have some there, even while they do not
   * run. Otherwise it would be pinned in their place, and they could never start again.
   */
  private Predicate<NodeView> leavesRoom(
      Task task, RefusalMemory.Group group, List<String> obstacles) {
    Service service = new TaskData(state, task).service().orElse(null);
    Requirements requirements = group.requirements();
    long limit =
        requirements.hostPorts().isEmpty() ? requirements.placement().maxReplicasOrZero() : 1;
    if (service == null || limit <= 0) {
      return _ -> true;
    }
    Map<NodeId, Long> slots =
        DataClaims.slots(service.spec())
            .filter(slot -> slot != task.slot())
            .flatMap(slot ->
                pins.pinnedData(service, slot).stream()
                    .flatMap(data -> pins.holder(data).stream())
                    .limit(1))
            .collect(Collectors.groupingBy(Node::id, Collectors.counting()));
    return view -> {
      boolean isFull = slots.getOrDefault(view.node().id(), 0L) >= limit;
      if (isFull && group.check(view).isEmpty()) {
        obstacles.add("the suitable nodes have the data of its other replicas: add a node");
      }
      return !isFull;
    };
  }

  private Map<NodeId, Integer> affinities(Task task) {
    Optional<Service> service = new TaskData(state, task).service();
    return service
        .flatMap(own -> own.stack().or(() -> OneOff.stack(own.spec().labelsOrEmpty())))
        .map(stack -> stacks.computeIfAbsent(stack, this::affinityOf).of(service.get()))
        .orElse(Map.of());
  }

  private StackAffinity affinityOf(String stack) {
    return new StackAffinity(
        state,
        pins,
        state.servicesWithPolicies().stream()
            .filter(one -> one.policies().pinned() && one.stack().equals(Optional.of(stack)))
            .toList());
  }

  /** Prefers nodes that suit all services sharing the data, since the first task pins it. */
  private Predicate<NodeView> suitsAll(
      DataGroup dataGroup, RefusalMemory.Group group, List<String> obstacles) {
    if (dataGroup.services().size() <= 1) {
      return _ -> true;
    }
    Predicate<Node> allowed = dataGroup.allowed();
    Predicate<NodeView> fitsAll =
        view ->
            allowed.test(view.node())
                && dataGroup.services().stream()
                    .flatMap(this::requirementsOf)
                    .allMatch(requirements -> Pipeline.refusal(view, requirements).isEmpty());
    if (state.nodes().stream().map(views).anyMatch(fitsAll)) {
      return fitsAll;
    }

    return view -> {
      boolean excluded = group.check(view).isEmpty() && !allowed.test(view.node());
      if (excluded) {
        obstacles.add(
            "no suitable node meets the constraints of %s, which share their data"
                .formatted(Words.names(dataGroup.services().stream().map(Service::name).toList())));
      }
      return !excluded;
    };
  }

  private Stream<Requirements> requirementsOf(Service service) {
    return requirementsByService
        .computeIfAbsent(
            service.id(),
            id ->
                state
                    .specsOf(id)
                    .filter(spec -> spec.specVersion() == service.bookkeeping().specVersion())
                    .map(spec -> Requirements.of(state, spec))
                    .toList())
        .stream();
  }

  /**
   * Call it last before an assignment. Returns the reason if a duplicate owns the task's data
   * there.
   */
  Optional<String> claim(Task task, Node node) {
    owners = owners.or(() -> Optional.of(new DataOwners(state, pins)));
    return owners.orElseThrow().claim(task, node);
  }

  private VolumePins inUse() {
    inUse = inUse.or(() -> Optional.of(pins.inUse()));
    return inUse.orElseThrow();
  }

  /**
   * Blocks while an earlier task may still use the data. The restart rule does not wait for tasks
   * on a lost node or of a removed service.
   */
  private Optional<String> stillUsed(Task task, List<LocalData> data, Node node) {
    return state.tasksOn(node.id()).stream()
        .filter(old -> RestartRule.mayStillRun(state, old) && precedes(old, task))
        .filter(old ->
            data.stream().anyMatch(new TaskData(state, old)::mounts) || isUnreported(old, task))
        .findFirst()
        .map(_ -> "an earlier task still uses it");
  }

  /** Whether the old task may use the slot's anonymous volumes without having reported them. */
  private boolean isUnreported(Task old, Task task) {
    return old.state().isBefore(TaskState.RUNNING)
        && old.slot() == task.slot()
        && state
            .specOf(old)
            .map(RetainedSpec::serviceName)
            .equals(state.specOf(task).map(RetainedSpec::serviceName));
  }

  private boolean precedes(Task old, Task task) {
    TaskData earlier = new TaskData(state, old);
    if (!old.serviceId().equals(task.serviceId())) {
      return earlier.service().isEmpty()
          || BackupJob.replacesFiles(earlier.service().get().spec())
          || (earlier.service().get().spec().labelsOrEmpty().containsKey(OneOff.SERVER)
              && new TaskData(state, task).service().filter(own -> !own.spec().isJob()).isPresent()
              && ImageReference.haveSameRepository(state.templateOf(old), state.templateOf(task)));
    }
    if (old.slot() != task.slot()) {
      return !DesiredState.isWanted(old)
          && earlier.service().filter(taskData -> taskData.spec().isSingle()).isPresent();
    }
    // A task with desired state READY may be assigned: DelayedStart makes it wait for the old.
    return DesiredState.isWanted(old)
        ? earlier.isSoleWriter()
        : task.desiredState() != TaskState.READY;
  }

  private static String whyNot(NodeView holder, RefusalMemory.Group group) {
    PlacementFilter filter = group.check(holder).orElseThrow();
    if (!(filter instanceof ReadyFilter)) {
      return ", but: " + filter.explain(1);
    }
    return holder.node().status().state() == NodeState.DOWN
        ? " and is Down"
        : switch (holder.node().spec().availabilityOrDefault()) {
          case DRAIN -> " and is drained";
          case PAUSE -> " and is paused";
          case ACTIVE ->
              Impairment.lacksRoom(holder.node()) ? " and lacks disk space" : " and is not ready";
        };
  }
}
