package dev.waggle.manager.core.reading.lists;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.Table;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.object.Config;
import dev.waggle.model.object.PayloadObject;
import dev.waggle.model.object.Secret;
import dev.waggle.model.object.StoredObject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** {@code GET /secrets} and {@code /configs}, sorted by id. Any one name or id filter may match. */
public final class PayloadList {
  private PayloadList() {}

  public static Verdict<List<Secret>> secrets(
      ClusterState state, Map<String, List<String>> filters) {
    return of(state.secrets(), new FilteredList(filters), Set.of("name", "names", "id", "label"));
  }

  public static Verdict<List<Config>> configs(
      ClusterState state, Map<String, List<String>> filters) {
    return of(state.configs(), new FilteredList(filters), Set.of("name", "id", "label"));
  }

  private static <T extends StoredObject & PayloadObject<T>> Verdict<List<T>> of(
      Table<?, T> payloads, FilteredList list, Set<String> keys) {
    Optional<Rejection> refusal = list.unknownKey(keys);
    return refusal.isPresent()
        ? Verdict.refused(refusal.get())
        : Verdict.accepted(
            payloads.stream()
                .filter(payload -> !payload.isSuperseded())
                .filter(payload -> list.matchesNameOrId(payload.name(), payload.key()))
                .filter(payload -> list.labels("label", payload.spec().labelsOrEmpty()))
                .toList());
  }
}
