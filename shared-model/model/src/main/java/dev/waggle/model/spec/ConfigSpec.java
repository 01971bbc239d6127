package dev.waggle.model.spec;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.meta.Extra;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Map;
import java.util.Optional;

/** The user-defined part of a config. */
@RecordBuilder
public record ConfigSpec(
    Optional<String> name,
    Optional<Map<String, String>> labels,
    Optional<Payload> data,
    Optional<Driver> templating,
    Extra extra)
    implements PayloadSpec, ConfigSpecBuilder.With {
  public ConfigSpec {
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

  public ConfigSpec withLabels(Map<String, String> labels) {
    return withLabels(Optional.of(labels));
  }

  public ConfigSpec withData(Payload data) {
    return withData(Optional.of(data));
  }
}
