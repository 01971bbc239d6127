package dev.waggle.manager.core.reading.lists;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.object.Secret;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** {@code GET /secrets}, sorted by id. Filters: label, and any one of name, names and id. */
public final class SecretList {
  private static final Set<String> KEYS = Set.of("name", "names", "id", "label");

  private SecretList() {}

  public static Verdict<List<Secret>> of(ClusterState state, Map<String, List<String>> filters) {
    FilteredList list = new FilteredList(filters);
    Optional<Rejection> refusal = list.unknownKey(KEYS);
    return refusal.isPresent()
        ? Verdict.refused(refusal.get())
        : Verdict.accepted(
            state.secrets().stream()
                .filter(secret -> !secret.isSuperseded())
                .filter(secret -> list.matchesNameOrId(secret.name(), secret.id().value()))
                .filter(secret -> list.labels("label", secret.spec().labelsOrEmpty()))
                .toList());
  }
}
