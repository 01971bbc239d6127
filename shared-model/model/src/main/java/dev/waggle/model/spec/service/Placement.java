package dev.waggle.model.spec.service;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.spec.Platform;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;

/** On which nodes a task may run. */
@RecordBuilder
public record Placement(
    Optional<List<String>> constraints,
    Optional<List<PlacementPreference>> preferences,
    Optional<Long> maxReplicas,
    Optional<List<Platform>> platforms,
    Extra extra)
    implements PlacementBuilder.With {
  public Placement {
    constraints = constraints.map(Copies::of);
    preferences = preferences.map(Copies::of);
    platforms = platforms.map(Copies::of);
  }

  public static final Placement ANYWHERE =
      new Placement(
          Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Extra.NONE);

  public List<String> constraintsOrEmpty() {
    return constraints.orElse(List.of());
  }

  public List<PlacementPreference> preferencesOrEmpty() {
    return preferences.orElse(List.of());
  }

  public List<Platform> platformsOrEmpty() {
    return platforms.orElse(List.of());
  }

  /** The limit on the service's tasks per node; 0 means unlimited. */
  public long maxReplicasOrZero() {
    return maxReplicas.orElse(0L);
  }

  public Placement withConstraints(List<String> constraints) {
    return withConstraints(Optional.of(constraints));
  }

  public Placement withPreferences(List<PlacementPreference> preferences) {
    return withPreferences(Optional.of(preferences));
  }

  public Placement withMaxReplicas(Long maxReplicas) {
    return withMaxReplicas(Optional.of(maxReplicas));
  }

  public Placement withPlatforms(List<Platform> platforms) {
    return withPlatforms(Optional.of(platforms));
  }
}
