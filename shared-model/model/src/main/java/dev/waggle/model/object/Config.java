package dev.waggle.model.object;

import dev.waggle.model.id.ConfigId;
import dev.waggle.model.meta.Meta;
import dev.waggle.model.meta.Version;
import dev.waggle.model.spec.ConfigSpec;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** A swarm config: non-secret data that tasks read as a file. */
@RecordBuilder
public record Config(
    ConfigId id,
    Version version,
    Instant createdAt,
    Instant updatedAt,
    ConfigSpec spec,
    Optional<Superseded> bookkeeping)
    implements StoredObject, PayloadObject<Config>, ConfigBuilder.With {
  /** Creates a config that is not superseded. */
  public Config(
      ConfigId id, Version version, Instant createdAt, Instant updatedAt, ConfigSpec spec) {
    this(id, version, createdAt, updatedAt, spec, Optional.empty());
  }

  @Override
  public String key() {
    return id.value();
  }

  public Meta meta() {
    return new Meta(version, createdAt, updatedAt);
  }

  @Override
  public Config withLabels(Map<String, String> labels, Instant updatedAt) {
    return withSpec(spec.withLabels(labels)).withUpdatedAt(updatedAt);
  }

  @Override
  public Config supersededBy(String successor, Instant at) {
    return withBookkeeping(Optional.of(new Superseded(successor))).withUpdatedAt(at);
  }

  @Override
  public Config asCurrent() {
    return withBookkeeping(Optional.empty());
  }
}
