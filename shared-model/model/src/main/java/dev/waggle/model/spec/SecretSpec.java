package dev.waggle.model.spec;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.meta.Extra;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Map;
import java.util.Optional;

/** The user-defined part of a secret. */
@RecordBuilder
public record SecretSpec(
    Optional<String> name,
    Optional<Map<String, String>> labels,
    Optional<Payload> data,
    Optional<Driver> driver,
    Optional<Driver> templating,
    Extra extra)
    implements PayloadSpec, SecretSpecBuilder.With {
  public SecretSpec {
    labels = labels.map(Copies::of);
  }

  @Override
  public String nameOrEmpty() {
    return name.orElse("");
  }

  @Override
  public Map<String, String> labelsOrEmpty() {
    return labels.orElse(Map.of());
  }

  public SecretSpec withoutData() {
    return withData(Optional.empty());
  }

  public SecretSpec withLabels(Map<String, String> labels) {
    return withLabels(Optional.of(labels));
  }
}
