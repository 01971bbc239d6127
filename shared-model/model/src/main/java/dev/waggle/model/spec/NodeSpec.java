package dev.waggle.model.spec;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.meta.Extra;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Map;
import java.util.Optional;

/** The user-defined part of a node. Role and availability are stored as they were sent. */
@RecordBuilder
public record NodeSpec(
    Optional<String> name,
    Optional<Map<String, String>> labels,
    Optional<String> role,
    Optional<String> availability,
    Extra extra)
    implements NodeSpecBuilder.With {
  public NodeSpec {
    labels = labels.map(Copies::of);
  }

  public Map<String, String> labelsOrEmpty() {
    return labels.orElse(Map.of());
  }

  /** The desired role; worker by default. */
  public Role wantedRole() {
    return role.flatMap(Role::fromApi).orElse(Role.WORKER);
  }

  public Availability availabilityOrDefault() {
    return availability.flatMap(Availability::fromApi).orElse(Availability.ACTIVE);
  }

  /** The spec of a node that has just joined. */
  public static NodeSpec of(Role role, Availability availability) {
    return new NodeSpec(
        Optional.empty(),
        Optional.of(Map.of()),
        Optional.of(role.apiName()),
        Optional.of(availability.apiName()),
        Extra.NONE);
  }

  public NodeSpec withRole(Role wanted) {
    return withRole(Optional.of(wanted.apiName()));
  }

  public NodeSpec withAvailability(Availability wanted) {
    return withAvailability(Optional.of(wanted.apiName()));
  }

  public NodeSpec withLabels(Map<String, String> labels) {
    return withLabels(Optional.of(labels));
  }
}
