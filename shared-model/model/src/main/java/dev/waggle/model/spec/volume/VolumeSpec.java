package dev.waggle.model.spec.volume;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.spec.Availability;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The user-defined part of a cluster volume. */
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

  public Sharing sharing() {
    String word = accessMode.flatMap(VolumeAccessMode::sharing).orElse("");
    return Stream.of(Sharing.values())
        .filter(one -> one.word().equals(word))
        .findFirst()
        .orElse(Sharing.NONE);
  }

  /** Whether the volume may be published on one node only. */
  public boolean isSingleNode() {
    return sharing() == Sharing.NONE
        || !accessMode.flatMap(VolumeAccessMode::scope).orElse("").equals("multi");
  }

  public boolean is(Availability wanted) {
    return availability.orElse(Availability.ACTIVE.apiName()).equals(wanted.apiName());
  }
}
