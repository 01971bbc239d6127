package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.core.deciders.data.DataCopies;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.slot.DataClaims;
import dev.waggle.manager.core.state.slot.DataGroup;
import dev.waggle.manager.core.state.slot.VolumePins;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.DataPolicy;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.VolumeRules;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.UpdateOrder;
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
  private final DataSurvey survey;
  private final VolumePins pins;
  private final Set<String> writableSources;
  private final List<ServiceSpec> specs;

  /** The mounted volumes and host paths, by service name, of the services that can be pinned. */
  private final Map<String, Set<String>> sources = new HashMap<>();

  DataLabels(Stack stack, DataSurvey survey, List<ServiceSpec> specs) {
    this.stack = stack;
    this.survey = survey;
    pins = VolumePins.of(stack.state());
    writableSources = Specs.writableSources(specs);
    this.specs = specs;
    specs.stream()
        .filter(spec -> DataPolicy.of(spec).mayJoinPin())
        .forEach(
            spec ->
                sources.put(
                    spec.nameOrEmpty(),
                    DataClaims.mounted(spec).stream()
                        .map(LocalData::source)
                        .collect(Collectors.toSet())));
  }

  /** Adds the label that keeps anonymous volumes, unless several replicas update start-first. */
  static ServiceSpec addAnonymousLabel(Stack stack, DataSurvey survey, ServiceSpec spec) {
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
            oldValue.orElse(survey.isOneEngine() ? VolumeRules.SHARED : VolumeRules.KEEP))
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
    return Labels.policies(labelled).pinned() ? labelled : spec;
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
        DataCopies.of(stack.state(), survey.inventory(), data, DataGroup.allowedFor(List.of(spec)));
    boolean decidedEarlier =
        running.filter(old -> DataPolicy.of(old.spec()).mayJoinPin()).isPresent()
            && stack.memory().keepsData();
    if ((copies.shared() && copies.copies() <= 1) || survey.isOneEngine()) {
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
    Stream<ServiceSpec> users =
        specs.stream()
            .filter(
                other ->
                    sources.getOrDefault(other.nameOrEmpty(), Set.of()).contains(data.source()));
    List<ServiceSpec> members =
        users
            .filter(
                other ->
                    !other.isJob()
                        && Specs.haveSameRepository(other, spec)
                        && DataClaims.mounted(other, 1).contains(data))
            .toList();
    return DataGroup.areKeptApart(stack.state(), members)
        || (pins.isUnrelatedPath(spec, data)
            && pins.claims().groupOf(Optional.empty(), List.of(data)).services().stream()
                .anyMatch(other -> !stack.owns(other.spec().labelsOrEmpty())));
  }

  private Optional<Service> deployedUser(ServiceSpec spec, LocalData data) {
    return stack
        .service(spec.nameOrEmpty())
        .filter(running -> DataClaims.mounted(running.spec(), 1).contains(data));
  }

  /** Whether the data pins all replicas: it is per slot, pinned, or used by another service. */
  private boolean pinsAllReplicas(ServiceSpec spec, LocalData data) {
    boolean runsUnpinned =
        deployedUser(spec, data).filter(running -> !running.policies().pinned()).isPresent();
    boolean shared =
        sources.entrySet().stream()
            .anyMatch(
                other ->
                    !other.getKey().equals(spec.nameOrEmpty())
                        && Specs.overlaps(other.getValue(), data.source()));
    return Specs.overlaps(writableSources, data.source())
        ? shared
            || (DataPolicy.of(spec).mayBePinned() && !DataClaims.mounted(spec, 1).contains(data))
            || (!runsUnpinned && pins.isPinned(data))
        : !data.isBind() && !runsUnpinned && (shared || pins.isPinned(data));
  }
}
