package dev.waggle.manager.core.deciders.allocate;

import dev.waggle.manager.core.deciders.restart.Orphaning;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Overlay;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.TaskTransitions;
import dev.waggle.manager.core.state.lookup.NetworkTargets;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.NetworkAttachment;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.network.EndpointSpec;
import dev.waggle.model.spec.network.NetworkAttachmentConfig;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.task.TaskStatus;
import dev.waggle.protocol.ReportLimits;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Attaches a task to its networks before scheduling, and releases its addresses when it ends.
 *
 * @param networkErrors for each network without a subnet, the reason
 */
record TaskAllocation(
    Draft draft, DecisionContext context, Pools pools, Map<NetworkId, String> networkErrors) {

  /**
   * Allocates or releases the task's addresses. Returns the shortage that blocks the task, if any.
   *
   * @param serviceShortage the shortage that blocks its service
   */
  Optional<Shortage> reconcile(Task task, Optional<Shortage> serviceShortage) {
    if (task.state().isBefore(TaskState.ASSIGNED)
        && !task.desiredState().isAfter(TaskState.COMPLETE)) {
      return draft.state().specOf(task).flatMap(spec -> attach(task, spec, serviceShortage));
    }
    if (task.networksAttachments().isPresent()
        && !Orphaning.mayHaveContainer(draft.state(), task, context.clusterMillis())) {
      draft.put(withoutOverlays(task));
    } else if (task.nodeId().filter(node -> isDown(draft.state(), node)).isPresent()) {
      draft.put(
          withAttachments(
              task, task.attachmentsOrEmpty().stream().map(this::reduceIfRemoved).toList()));
    }
    return Optional.empty();
  }

  static boolean isDown(ClusterState state, NodeId id) {
    return state
        .nodes()
        .get(id)
        .filter(node -> node.status().state() == NodeState.DOWN)
        .isPresent();
  }

  /**
   * Reduces a removed network's attachment to its VNI, which isolates the task on a Down node from
   * the next network with that subnet.
   */
  private NetworkAttachment reduceIfRemoved(NetworkAttachment on) {
    return on.addresses().isEmpty() || draft.state().networks().contains(on.network().id())
        ? on
        : new NetworkAttachment(
            on.network().withIpamOptions(Optional.empty()),
            List.of(),
            on.aliases(),
            on.driverOpts());
  }

  private static Task withoutOverlays(Task task) {
    return withAttachments(
        task,
        task.attachmentsOrEmpty().stream()
            .filter(on -> !Overlay.usesOverlayDriver(on.network()))
            .toList());
  }

  private static Task withAttachments(Task task, List<NetworkAttachment> attachments) {
    return task.withNetworksAttachments(Optional.of(attachments).filter(all -> !all.isEmpty()));
  }

  /** Allocates all addresses or none: tasks with partial allocations could deadlock. */
  private Optional<Shortage> attach(
      Task task, RetainedSpec spec, Optional<Shortage> serviceShortage) {
    List<NetworkAttachmentConfig> configs = spec.taskTemplate().networksOrEmpty();
    if (configs.isEmpty() && spec.endpoint().filter(EndpointSpec::needsIngress).isEmpty()) {
      return Optional.empty();
    }
    List<NetworkAttachment> wanted =
        NetworkTargets.attachments(draft.state(), configs, spec.endpoint()).stream()
            .map(on -> on.network().spec().isIngress() ? onIngress(task, spec, on) : on)
            .toList();
    Optional<Shortage> shortage =
        missingNetwork(configs, spec.endpoint())
            .or(() -> serviceShortage)
            .or(() ->
                wanted.stream()
                    .flatMap(on -> Overlay.of(on.network()).stream())
                    .filter(overlay ->
                        allocatedOn(task, overlay).isEmpty()
                            && !pools.addresses(overlay).hasNext(spec.serviceId()))
                    .findFirst()
                    .map(overlay -> Shortage.ofAddresses(overlay, pools.addresses(overlay))));
    if (shortage.isPresent()) {
      draft.put(
          withMessage(
              withoutOverlays(task),
              FrozenText.AWAITS_ALLOCATION.text(),
              shortage.map(Shortage::text)));
    } else {
      Task attached =
          withAttachments(
              task, wanted.stream().map(on -> withAddress(task, spec.serviceId(), on)).toList());
      draft.put(
          Allocator.awaitsAllocation(task)
              ? withMessage(attached, Allocator.ALLOCATED, Optional.empty())
              : attached);
    }
    return shortage;
  }

  /** Returns an attachment to the ingress network where the task has or can get an address. */
  private NetworkAttachment onIngress(Task task, RetainedSpec spec, NetworkAttachment first) {
    return draft.state().allocations().ingressOverlays().stream()
        .filter(overlay -> allocatedOn(task, overlay).isPresent())
        .findFirst()
        .or(() -> pools.ingress(Optional.of(spec.serviceId())))
        .map(overlay ->
            new NetworkAttachment(
                overlay.network(), List.of(), first.aliases(), first.driverOpts()))
        .orElse(first);
  }

  /** Returns a shortage for the first network that does not exist or has no subnet. */
  Optional<Shortage> missingNetwork(
      List<NetworkAttachmentConfig> configs, Optional<EndpointSpec> endpoint) {
    ClusterState state = draft.state();
    Stream<Optional<String>> ingress =
        endpoint.filter(EndpointSpec::needsIngress).stream()
            .map(_ ->
                fault(
                    state.allocations().ingress(),
                    "no ingress network is present: create one with \"docker network"
                        + " create --driver overlay --ingress ingress\""));
    Stream<Optional<String>> others =
        configs.stream()
            .filter(config -> !NetworkTargets.isBuiltIn(config))
            .map(config ->
                fault(
                    NetworkTargets.find(state, config),
                    ReportLimits.text(
                        "network "
                            + config.target().orElse("")
                            + " not found: create it, then update the service")));
    return Stream.concat(ingress, others)
        .flatMap(Optional::stream)
        .findFirst()
        .map(Shortage::ofNetwork);
  }

  private Optional<String> fault(Optional<Network> network, String ifAbsent) {
    return network.isEmpty()
        ? Optional.of(ifAbsent)
        : network
            .filter(found -> found.driverState().isEmpty())
            .map(found ->
                networkErrors.getOrDefault(
                    found.id(), "network " + found.name() + " has no subnet yet"));
  }

  private static Optional<NetworkAttachment> allocatedOn(Task task, Overlay overlay) {
    return attachment(task, overlay.id())
        .filter(on -> on.addresses().stream().anyMatch(overlay::has));
  }

  private static Optional<NetworkAttachment> attachment(Task task, NetworkId network) {
    return task.attachmentsOrEmpty().stream()
        .filter(on -> on.network().id().equals(network))
        .findFirst();
  }

  private NetworkAttachment withAddress(Task task, ServiceId service, NetworkAttachment wanted) {
    return Overlay.of(wanted.network())
        .map(overlay ->
            allocatedOn(task, overlay)
                .orElseGet(() ->
                    new NetworkAttachment(
                        wanted.network(),
                        List.of(overlay.cidr(pools.addresses(overlay).take(service).orElseThrow())),
                        wanted.aliases(),
                        wanted.driverOpts())))
        .or(() -> attachment(task, wanted.network().id()))
        .orElse(wanted);
  }

  private Task withMessage(Task task, String message, Optional<String> err) {
    TaskStatus status = task.status().withMessage(message).withErr(err);
    return status.equals(task.status())
        ? task
        : TaskTransitions.observed(task, status.withTimestamp(context.wallClock()), context);
  }
}
