package dev.waggle.model.stack;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Body of {@code rollback} and {@code rollback/plan}.
 *
 * @param revision by default the newest earlier one that converged
 * @param from the failed revision that an automatic rollback undoes. No later one may have changed
 *     its services
 * @param registryAuth as in {@link DeployRequest}
 * @param useData as in {@link DeployRequest}
 * @param unlessConverted refuses to undo {@code from} if a new image has started on data that only
 *     its service writes. A leader before 0.7 does not know it
 * @param startStopped as in {@link DeployRequest}
 */
@RecordBuilder
public record RollbackRequest(
    Optional<Long> revision,
    Optional<Long> from,
    Optional<String> check,
    String message,
    Optional<Map<String, String>> registryAuth,
    Optional<List<String>> useData,
    Optional<Boolean> unlessConverted,
    Optional<Boolean> startStopped)
    implements RollbackRequestBuilder.With {
  public RollbackRequest(
      Optional<Long> revision, Optional<Long> from, Optional<String> check, String message) {
    this(
        revision,
        from,
        check,
        message,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  @Override
  public String toString() {
    return "RollbackRequest[" + revision + "]"; // without the logins
  }
}
