package dev.waggle.model.values;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Body of {@code values} and {@code values/plan}. The rest is as in {@code DeployRequest}. */
@RecordBuilder
public record ValuesRequest(
    List<Assignment> set,
    Optional<Checkout> checkout,
    Optional<String> check,
    String message,
    Optional<Map<String, String>> registryAuth,
    Optional<List<String>> useData,
    Optional<Boolean> startStopped)
    implements ValuesRequestBuilder.With {
  public static ValuesRequest of(List<Assignment> set) {
    return new ValuesRequest(
        set,
        Optional.empty(),
        Optional.empty(),
        "",
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  @Override
  public String toString() {
    return "ValuesRequest"; // without the logins
  }
}
