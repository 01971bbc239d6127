package dev.waggle.manager.core.deciders.schedule;

import dev.waggle.manager.core.deciders.csi.VolumeNeed;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Overlay;
import dev.waggle.manager.core.state.lookup.NetworkTargets;
import dev.waggle.model.constraint.Constraint;
import dev.waggle.model.constraint.ConstraintParser;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.policy.RunOptions;
import dev.waggle.model.spec.Resources;
import dev.waggle.model.spec.network.EndpointSpec;
import dev.waggle.model.spec.service.Placement;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The scheduling requirements of one spec, parsed once for all of its tasks.
 *
 * @param constraints also empty if they cannot be parsed
 */
record Requirements(
    ServiceId service,
    long specVersion,
    Resources reservations,
    Set<PluginNeed> plugins,
    List<Constraint> constraints,
    Set<TakenPort> hostPorts,
    List<VolumeNeed> clusterVolumes,
    List<Overlay> overlays,
    Placement placement,
    Optional<RunOptions> run,
    boolean storedImage) {

  static Requirements of(ClusterState state, RetainedSpec spec) {
    Placement placement = PlatformFilter.placementOf(state, spec.taskTemplate());
    return new Requirements(
        spec.serviceId(),
        spec.specVersion(),
        spec.taskTemplate().reservations(),
        PluginNeed.of(state, spec),
        ConstraintParser.parseAll(placement.constraintsOrEmpty()).orElse(List.of()),
        TakenPort.of(spec.endpoint().orElse(EndpointSpec.EMPTY)),
        VolumeNeed.of(state, spec),
        NetworkTargets.attachments(state, spec.taskTemplate().networksOrEmpty(), spec.endpoint())
            .stream()
            .flatMap(on -> Overlay.of(on.network()).stream())
            .toList(),
        placement,
        spec.policiesOrNone().run(),
        state.images().contains(spec.taskTemplate().imageOrEmpty()));
  }

  boolean reserves() {
    return reservations.nanoCpusOrZero() != 0
        || reservations.memoryBytesOrZero() != 0
        || !reservations.genericOrEmpty().isEmpty();
  }
}
