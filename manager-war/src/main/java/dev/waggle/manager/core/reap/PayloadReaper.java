package dev.waggle.manager.core.reap;

import dev.waggle.manager.core.decision.Decider;
import dev.waggle.manager.core.decision.DecisionContext;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.PayloadIds;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.StoredObject;
import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The decider that removes a superseded secret or config once no current or previous spec and no
 * live task names it.
 */
public final class PayloadReaper implements Decider {

  @Override
  public void decide(Draft draft, DecisionContext context) {
    ClusterState state = draft.state();
    SortedMap<String, StoredObject> unused = new TreeMap<>();
    state.supersededSecrets().stream()
        .filter(
            old -> !state.isInPreviousSpec(old.key()) && state.servicesUsing(old.id()).isEmpty())
        .forEach(old -> unused.put(old.key(), old));
    state.supersededConfigs().stream()
        .filter(
            old -> !state.isInPreviousSpec(old.key()) && state.servicesUsing(old.id()).isEmpty())
        .forEach(old -> unused.put(old.key(), old));
    // The specs of tasks have no index: they are only read while tasks alone keep an object.
    if (!unused.isEmpty()) {
      state.retainedSpecs().forEach(spec -> keepFor(state, spec, unused.keySet()));
      unused.values().forEach(draft::remove);
    }
  }

  private static void keepFor(ClusterState state, RetainedSpec spec, Set<String> unused) {
    Set<String> named = PayloadIds.of(spec.taskTemplate());
    if (!Collections.disjoint(unused, named) && hasLiveTask(state, spec)) {
      unused.removeAll(named);
    }
  }

  private static boolean hasLiveTask(ClusterState state, RetainedSpec spec) {
    return state.tasksOf(spec.serviceId()).stream()
        .filter(task -> task.bookkeeping().specVersion() == spec.specVersion())
        .anyMatch(task -> !task.state().isTerminal());
  }
}
