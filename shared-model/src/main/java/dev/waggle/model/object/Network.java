package dev.waggle.model.object;

import dev.waggle.model.id.NetworkId;
import dev.waggle.model.meta.Meta;
import dev.waggle.model.meta.Version;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.IpamOptions;
import dev.waggle.model.spec.NetworkSpec;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.Optional;

/** A network of the swarm, with what the allocator gave. */
@RecordBuilder
public record Network(
    NetworkId id,
    Version version,
    Instant createdAt,
    Instant updatedAt,
    NetworkSpec spec,
    Optional<Driver> driverState,
    Optional<IpamOptions> ipamOptions,
    Optional<Bookkeeping> bookkeeping)
    implements StoredObject, NetworkBuilder.With {
  /**
   * What the API does not show. An overlay of version 0.2 or older has none, and keeps its MTU. An
   * older manager drops it, and the network is then such a one.
   *
   * @param pathMtu the most that the path between nodes is taken to carry, in bytes
   */
  public record Bookkeeping(int pathMtu) {}

  /** Without bookkeeping. */
  public Network(
      NetworkId id,
      Version version,
      Instant createdAt,
      Instant updatedAt,
      NetworkSpec spec,
      Optional<Driver> driverState,
      Optional<IpamOptions> ipamOptions) {
    this(id, version, createdAt, updatedAt, spec, driverState, ipamOptions, Optional.empty());
  }

  @Override
  public String key() {
    return id.value();
  }

  public Meta meta() {
    return new Meta(version, createdAt, updatedAt);
  }

  public String name() {
    return spec.nameOrEmpty();
  }
}
