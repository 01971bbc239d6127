package dev.waggle.model.object;

import dev.waggle.model.id.SecretId;
import dev.waggle.model.meta.AnswerForm;
import dev.waggle.model.meta.Meta;
import dev.waggle.model.meta.Version;
import dev.waggle.model.spec.SecretSpec;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** A swarm secret: data that only the tasks which use it may read. */
@RecordBuilder
public record Secret(
    SecretId id,
    Version version,
    Instant createdAt,
    Instant updatedAt,
    SecretSpec spec,
    Optional<Superseded> bookkeeping)
    implements StoredObject, PayloadObject<Secret>, AnswerForm<Secret>, SecretBuilder.With {
  /** Creates a secret that is not superseded. */
  public Secret(
      SecretId id, Version version, Instant createdAt, Instant updatedAt, SecretSpec spec) {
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
  public Secret redacted() {
    return withSpec(spec.withoutData());
  }

  @Override
  public Secret withLabels(Map<String, String> labels, Instant updatedAt) {
    return withSpec(spec.withLabels(labels)).withUpdatedAt(updatedAt);
  }

  @Override
  public Secret supersededBy(String successor, Instant at) {
    return withBookkeeping(Optional.of(new Superseded(successor))).withUpdatedAt(at);
  }

  @Override
  public Secret asCurrent() {
    return withBookkeeping(Optional.empty());
  }
}
