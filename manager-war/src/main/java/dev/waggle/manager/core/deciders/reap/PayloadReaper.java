package dev.waggle.manager.core.deciders.reap;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.PayloadIds;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.model.id.ConfigId;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Secret;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StoredObject;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The decider that removes a superseded secret or config once no current, previous or last good
 * spec, no revision of a stack and no live task names it.
 */
public final class PayloadReaper implements Decider {

  @Override
  public void decide(Draft draft, DecisionContext context) {
    ClusterState state = draft.state();
    SortedMap<String, StoredObject> unused = new TreeMap<>();
    Stream.<StoredObject>concat(
            state.supersededSecrets().stream(), state.supersededConfigs().stream())
        .filter(old -> !isInSpec(state, old))
        .forEach(old -> unused.put(old.key(), old));
    if (unused.isEmpty()) {
      return;
    }
    // Task specs are not indexed by payload. Scan all of them only for an object that may have lost
    // its last user in this round, and that no task of the changed services uses.
    Set<String> candidateIds = new TreeSet<>();
    specsOfDirty(draft, draft.base())
        .forEach(spec -> candidateIds.addAll(PayloadIds.of(spec.taskTemplate())));
    unused
        .values()
        .removeIf(old -> !candidateIds.contains(old.key()) && !isNewlyUnused(draft, old));
    Iterator<RetainedSpec> specs =
        Stream.concat(specsOfDirty(draft, state), state.retainedSpecs().stream()).iterator();
    while (!unused.isEmpty() && specs.hasNext()) {
      retainUsed(state, specs.next(), unused.keySet());
    }
    unused.values().forEach(draft::remove);
  }

  private static boolean isNewlyUnused(Draft draft, StoredObject old) {
    return draft.isFullCheck() || draft.hasChanged(old) || isInSpec(draft.base(), old);
  }

  private static boolean isInSpec(ClusterState state, StoredObject old) {
    List<Service> users =
        old instanceof Secret secret
            ? state.servicesUsing(secret.id())
            : state.servicesUsing(new ConfigId(old.key()));
    return !users.isEmpty() || state.isInPreviousSpec(old.key()) || state.isInRevision(old.key());
  }

  private static Stream<RetainedSpec> specsOfDirty(Draft draft, ClusterState state) {
    return draft.dirtyServices().stream()
        .map(id -> id.value() + ".")
        .flatMap(prefix ->
            state.retainedSpecs().from(prefix).takeWhile(row -> row.getKey().startsWith(prefix)))
        .map(Map.Entry::getValue);
  }

  private static void retainUsed(ClusterState state, RetainedSpec spec, Set<String> unused) {
    Set<String> usedIds = PayloadIds.of(spec.taskTemplate());
    if (!Collections.disjoint(unused, usedIds) && state.hasLiveTask(spec)) {
      unused.removeAll(usedIds);
    }
  }
}
