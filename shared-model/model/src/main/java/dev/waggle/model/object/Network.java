package dev.waggle.model.object;

import dev.waggle.model.id.NetworkId;
import dev.waggle.model.meta.Version;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.network.IpamOptions;
import dev.waggle.model.spec.network.NetworkSpec;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.Optional;

/** A swarm network, with its allocated driver state and subnets. */
@RecordBuilder
public record Network(
    NetworkId id,
    Version version,
    Instant createdAt,
    Instant updatedAt,
    NetworkSpec spec,
    Optional<Driver> driverState,
    Optional<IpamOptions> ipamOptions)
    implements StoredObject, NetworkBuilder.With {
  @Override
  public String key() {
    return id.value();
  }

  public String name() {
    return spec.nameOrEmpty();
  }
}
