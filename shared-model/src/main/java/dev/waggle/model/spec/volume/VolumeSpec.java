package dev.waggle.model.spec.volume;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.meta.Extra;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;

/** What the user wants of a cluster volume. */
@RecordBuilder
public record VolumeSpec(
    Optional<String> group,
    Optional<VolumeAccessMode> accessMode,
    Optional<CapacityRange> capacityRange,
    Optional<List<VolumeSecret>> secrets,
    Optional<TopologyRequirement> accessibilityRequirements,
    Optional<String> availability,
    Extra extra)
    implements VolumeSpecBuilder.With {
  public VolumeSpec {
    secrets = secrets.map(Copies::of);
  }
}
