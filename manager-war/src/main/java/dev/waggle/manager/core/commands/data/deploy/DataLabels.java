package dev.waggle.manager.core.commands.data.deploy;

import dev.waggle.manager.core.commands.data.DataScan;
import dev.waggle.manager.core.deciders.data.DataCopies;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.data.DataClaims;
import dev.waggle.manager.core.state.data.DataGroup;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.DataPolicy;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.VolumeRules;
import dev.waggle.model.spec.service.Placement;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.UpdateOrder;
import dev.waggle.model.validation.ImageReference;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Adds the labels that pin a service to the node with its data. A pinned service stays pinned. */
final class DataLabels {
  private final Stack stack;
  private final DataScan dataScan;
  private final VolumePins pins;
  private final Set<String> writableSources;

  /** The mounted volumes and host paths, by service name, of the services that can be pinned. */
  private final Map<String, Set<String>> sources = new HashMap<>();

  /** The writers that constraints keep apart, so that each has its own copy. */
  private final Set<Writer> keptApart;

  /** A program on its data. Services that are equal in both are replicas of each other. */
  private record Writer(Optional<String> repository, LocalData data) {
    Writer(ServiceSpec spec, LocalData data) {
      this(
          spec.taskTemplateOrEmpty().containerOrEmpty().image().flatMap(ImageReference::repository),
          data);
    }
  }

  DataLabels(Stack stack, DataScan dataScan, List<ServiceSpec> specs) {
    this.stack = stack;
    this.dataScan = dataScan;
    pins = VolumePins.of(stack.state());
    writableSources = Specs.writableSources(specs);
    Map<Writer, List<ServiceSpec>> writers = new HashMap<>();
    for (ServiceSpec spec : specs) {
      if (DataPolicy.of(spec).mayJoinPin()) {
        sources.put(
            spec.nameOrEmpty(),
            DataClaims.mounted(spec).stream().map(LocalData::source).collect(Collectors.toSet()));
        for (LocalData data : spec.isJob() ? List.<LocalData>of() : DataClaims.mounted(spec, 1)) {
          writers.computeIfAbsent(new Writer(spec, data), _ -> new ArrayList<>()).add(spec);
        }
      }
    }
    writers.values().removeIf(same -> !DataGroup.areKeptApart(stack.state(), same));
    keptApart = writers.keySet();
  }

  /** Adds the label that keeps anonymous volumes, unless several replicas update start-first. */
  static ServiceSpec addAnonymousLabel(Stack stack, DataScan dataScan, ServiceSpec spec) {
    Optional<String> oldValue =
        stack
            .service(spec.nameOrEmpty())
            .filter(running -> running.policies().volumeRules().keepsAnonymous().orElse(false))
            .map(running -> running.spec().labelsOrEmpty().get(Label.VOLUMES_ANONYMOUS.key()));
    boolean keeps =
        oldValue.isPresent()
            || spec.isSingle()
            || spec.updateOrDefault().orderOrDefault() != UpdateOrder.START_FIRST;
    return keeps && spec.isReplicated() && DataPolicy.of(spec).mayBePinned()
        ? Specs.withLabel(
            spec,
            Label.VOLUMES_ANONYMOUS,
            oldValue.orElse(dataScan.isOneEngine() ? VolumeRules.SHARED : VolumeRules.KEEP))
        : spec;
  }

  ServiceSpec addPinLabels(ServiceSpec spec) {
    List<LocalData> dataToPin =
        DataClaims.mounted(spec).stream().filter(data -> needsPin(spec, data)).toList();
    DataPolicy policy = DataPolicy.of(spec);
    boolean canPin =
        policy.followsPins() || dataToPin.stream().anyMatch(data -> pinsAllReplicas(spec, data));
    if (dataToPin.isEmpty() || !canPin || !policy.mayJoinPin()) {
      return spec;
    }
    List<String> binds =
        dataToPin.stream()
            .filter(LocalData::isBind)
            .map(LocalData::target)
            .distinct()
            .sorted()
            .toList();
    ServiceSpec labelled =
        Specs.withLabel(
            binds.isEmpty()
                ? spec
                : Specs.withLabel(spec, Label.VOLUMES_BINDS, VolumeRules.listOf(binds)),
            Label.VOLUMES,
            VolumeRules.PINNED);
    // A volume whose name depends on the node cannot be pinned.
    return Labels.policies(labelled).pinned() && !FirstProtection.usesCopies(stack, labelled)
        ? labelled
        : spec;
  }

  private boolean needsPin(ServiceSpec spec, LocalData data) {
    Optional<Service> running = deployedUser(spec, data);
    if (running
        .filter(old -> old.policies().pinned() && old.policies().volumeRules().covers(data))
        .isPresent()) {
      return true;
    }
    if (hasCopyPerWriter(spec, data)) {
      return false;
    }
    if (pins.holder(data).isPresent()) {
      return true;
    }
    DataCopies copies =
        DataCopies.of(
            stack.state(), dataScan.inventory(), data, DataGroup.allowedFor(List.of(spec)));
    boolean decidedEarlier =
        running.filter(old -> DataPolicy.of(old.spec()).mayJoinPin()).isPresent()
            && stack.memory().isProtected();
    if ((copies.shared() && copies.copies() <= 1) || dataScan.isOneEngine()) {
      return false;
    }
    if (Specs.overlaps(writableSources, data.source())) {
      // Data once found on shared storage stays unpinned, even if a node is down or lacks it.
      boolean wasShared =
          decidedEarlier
              && (copies.filled().size() > copies.copies()
                  || (!copies.silent().isEmpty() && running.orElseThrow().spec().isSingle()));
      return !wasShared;
    }
    // Copies of read-only data are interchangeable, so pin only if there may be just one.
    return !decidedEarlier
        && (copies.copies() == 1 || (copies.copies() == 0 && !copies.silent().isEmpty()));
  }

  /** Whether constraints keep the data's writers apart, so that each has its own copy. */
  private boolean hasCopyPerWriter(ServiceSpec spec, LocalData data) {
    return keptApart.contains(new Writer(spec, data))
        || (pins.isUnrelatedPath(spec, data)
            && pins.claims().groupOf(Optional.empty(), List.of(data)).services().stream()
                .anyMatch(other -> !stack.owns(other.spec().labelsOrEmpty())));
  }

  private Optional<Service> deployedUser(ServiceSpec spec, LocalData data) {
    return stack
        .service(spec.nameOrEmpty())
        .filter(running -> DataClaims.mounted(running.spec(), 1).contains(data));
  }

  /**
   * Whether the data pins all replicas: it is one volume, per slot, pinned, or used by another
   * service.
   */
  private boolean pinsAllReplicas(ServiceSpec spec, LocalData data) {
    boolean runsUnpinned =
        deployedUser(spec, data).filter(running -> !running.policies().pinned()).isPresent();
    if (DataClaims.mounted(spec, 1).contains(data) && isOneVolume(spec, data)) {
      return true;
    }
    boolean shared =
        sources.entrySet().stream()
            .anyMatch(other ->
                !other.getKey().equals(spec.nameOrEmpty())
                    && Specs.overlaps(other.getValue(), data.source()));
    return Specs.overlaps(writableSources, data.source())
        ? shared
            || (DataPolicy.of(spec).mayBePinned() && !DataClaims.mounted(spec, 1).contains(data))
            || (!runsUnpinned && pins.isPinned(data))
        : !data.isBind() && !runsUnpinned && (shared || pins.isPinned(data));
  }

  /** Whether all replicas get the same copy, as under Compose. Copies that exist stay in use. */
  private boolean isOneVolume(ServiceSpec spec, LocalData data) {
    Set<NodeId> filled = dataScan.of(stack.state(), data).filled().keySet();
    if (asksForCopies(spec) || filled.size() > 1 || keepsCopies(spec)) {
      return false;
    }
    return data.writable()
        ? DataClaims.mounted(spec, 2).contains(data)
        : (!data.isBind()
            && filled.stream()
                .flatMap(node -> stack.state().nodes().get(node).stream())
                .anyMatch(DataGroup.allowedFor(List.of(spec))));
  }

  private static boolean asksForCopies(ServiceSpec spec) {
    Placement placement = spec.taskTemplateOrEmpty().placementOrDefault();
    long limit = placement.maxReplicasOrZero();
    return !placement.preferencesOrEmpty().isEmpty()
        || (limit > 0 && limit < DataPolicy.of(spec).maxTasks())
        || spec.hasFixedHostPort();
  }

  /**
   * Whether the service runs unpinned on data that may be on several nodes. On one node it gets its
   * pin with the next image or count, so that an unchanged file has an empty plan.
   */
  private boolean keepsCopies(ServiceSpec spec) {
    Service old = stack.service(spec.nameOrEmpty()).orElse(null);
    List<DataCopies> copies =
        DataClaims.mounted(spec, 1).stream()
            .filter(
                data -> (data.writable() || !data.isBind()) && deployedUser(spec, data).isPresent())
            .map(data -> dataScan.of(stack.state(), data))
            .filter(all -> !all.shared())
            .toList();
    if (old == null || old.policies().pinned() || copies.isEmpty()) {
      return false;
    }
    Stream<NodeId> nodes =
        Stream.concat(
            stack.state().tasksOf(old.id()).stream()
                .flatMap(task -> VolumePins.boundTo(stack.state(), task).stream())
                .map(Node::id),
            copies.stream()
                .flatMap(all ->
                    Stream.concat(all.filled().keySet().stream(), all.silent().keySet().stream())));
    return nodes.distinct().count() > 1
        || (stack.memory().isProtected()
            && old.spec().imageOrEmpty().startsWith(spec.imageOrEmpty())
            && old.dataPolicy().maxTasks() == DataPolicy.of(spec).maxTasks());
  }
}
