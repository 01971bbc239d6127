package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.core.deciders.data.Sightings;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.slot.DataClaims;
import dev.waggle.manager.core.state.slot.DataGroup;
import dev.waggle.manager.core.state.slot.VolumePins;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.Policies;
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
  private final Set<String> written;
  private final List<ServiceSpec> all;

  /** The mounted volumes and host paths, by service name, of the services that can be pinned. */
  private final Map<String, Set<String>> sources = new HashMap<>();

  DataLabels(Stack stack, DataSurvey survey, List<ServiceSpec> all) {
    this.stack = stack;
    this.survey = survey;
    pins = VolumePins.of(stack.state());
    written = Specs.written(all);
    this.all = all;
    all.stream()
        .filter(DataLabels::mayBePinned)
        .forEach(
            spec ->
                sources.put(
                    spec.nameOrEmpty(),
                    DataClaims.mounted(spec).stream()
                        .map(LocalData::source)
                        .collect(Collectors.toSet())));
  }

  static boolean mayBePinned(ServiceSpec spec) {
    Policies policies = Labels.policies(spec);
    return (spec.isReplicated() || VolumePins.isSingle(spec))
        && policies.autoscale().isEmpty()
        && !policies.volumeRules().perNode();
  }

  /** Adds the label that keeps anonymous volumes, unless several replicas update start-first. */
  static ServiceSpec keepingAnonymous(Stack stack, DataSurvey survey, ServiceSpec spec) {
    Optional<String> before =
        stack
            .service(spec.nameOrEmpty())
            .filter(running -> running.policies().volumeRules().keepsAnonymous().orElse(false))
            .map(running -> running.spec().labelsOrEmpty().get(Label.VOLUMES_ANONYMOUS.key()));
    boolean keeps =
        before.isPresent()
            || VolumePins.isSingle(spec)
            || spec.updateOrDefault().orderOrDefault() != UpdateOrder.START_FIRST;
    return keeps && spec.isReplicated() && mayBePinned(spec)
        ? Specs.withLabel(
            spec,
            Label.VOLUMES_ANONYMOUS,
            before.orElse(survey.isOneEngine() ? VolumeRules.SHARED : VolumeRules.KEEP))
        : spec;
  }

  ServiceSpec pinned(ServiceSpec spec) {
    List<LocalData> own =
        DataClaims.mounted(spec).stream().filter(data -> needsNode(spec, data)).toList();
    boolean stays =
        VolumePins.isSingle(spec)
            || Labels.policies(spec).pinned()
            || own.stream().anyMatch(data -> tiesReplicas(spec, data));
    if (own.isEmpty() || !stays || !mayBePinned(spec)) {
      return spec;
    }
    List<String> binds =
        own.stream().filter(LocalData::isBind).map(LocalData::target).distinct().sorted().toList();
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

  private boolean needsNode(ServiceSpec spec, LocalData data) {
    Optional<Service> running = mounting(spec, data);
    if (running
        .filter(old -> old.policies().pinned() && old.policies().volumeRules().covers(data))
        .isPresent()) {
      return true;
    }
    if (isOneOfMany(spec, data)) {
      return false;
    }
    if (pins.holder(data).isPresent()) {
      return true;
    }
    Sightings seen =
        Sightings.of(stack.state(), survey.inventory(), data, DataGroup.allowedFor(List.of(spec)));
    boolean judgedBefore =
        running.filter(old -> mayBePinned(old.spec())).isPresent() && stack.memory().keepsData();
    if ((seen.shared() && seen.copies() <= 1) || survey.isOneEngine()) {
      return false;
    }
    if (Specs.overlaps(written, data.source())) {
      // Data once found on shared storage stays unpinned, even if a node is down or lacks it.
      boolean wasShared =
          judgedBefore
              && (seen.filled().size() > seen.copies()
                  || (!seen.silent().isEmpty()
                      && VolumePins.isSingle(running.orElseThrow().spec())));
      return !wasShared;
    }
    // Copies of read-only data are interchangeable, so pin only if there may be just one.
    return !judgedBefore
        && (seen.copies() == 1 || (seen.copies() == 0 && !seen.silent().isEmpty()));
  }

  /** Whether constraints keep the data's writers apart, so that each has its own copy. */
  private boolean isOneOfMany(ServiceSpec spec, LocalData data) {
    Stream<ServiceSpec> here =
        all.stream()
            .filter(
                other ->
                    sources.getOrDefault(other.nameOrEmpty(), Set.of()).contains(data.source()));
    List<ServiceSpec> members =
        here.filter(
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

  private Optional<Service> mounting(ServiceSpec spec, LocalData data) {
    return stack
        .service(spec.nameOrEmpty())
        .filter(running -> DataClaims.mounted(running.spec(), 1).contains(data));
  }

  /** Whether the data pins all replicas: it is per slot, pinned, or used by another service. */
  private boolean tiesReplicas(ServiceSpec spec, LocalData data) {
    boolean spreads =
        mounting(spec, data).filter(running -> !running.policies().pinned()).isPresent();
    boolean shared =
        sources.entrySet().stream()
            .anyMatch(
                other ->
                    !other.getKey().equals(spec.nameOrEmpty())
                        && Specs.overlaps(other.getValue(), data.source()));
    return Specs.overlaps(written, data.source())
        ? shared || !DataClaims.mounted(spec, 1).contains(data) || (!spreads && pins.isPinned(data))
        : !data.isBind() && !spreads && (shared || pins.isPinned(data));
  }
}
