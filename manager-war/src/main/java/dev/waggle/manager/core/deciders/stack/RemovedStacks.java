package dev.waggle.manager.core.deciders.stack;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.model.stack.RemovedStack;
import dev.waggle.model.stack.StackName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What is kept of removed stacks. Their data stays, so the same files must mean the same again. */
final class RemovedStacks {
  static final int MAX_STACKS = 200;

  /** They are part of the cluster object, which each change of it writes whole. */
  private static final int MAX_CHARACTERS = 200_000;

  private RemovedStacks() {}

  static Optional<RemovedStack> named(ClusterState state, String name) {
    return all(state).stream().filter(one -> one.name().equals(name)).findFirst();
  }

  static void add(Draft draft, Stack stack) {
    List<RemovedStack> all = new ArrayList<>(all(draft.state()));
    all.removeIf(one -> one.name().equals(stack.name()));
    all.add(0, new RemovedStack(stack.name(), stack.dialect(), stack.memory()));
    while (all.size() > MAX_STACKS
        || (all.size() > 1 && all.toString().length() > MAX_CHARACTERS)) {
      all.remove(all.size() - 1);
    }
    draft
        .state()
        .cluster()
        .ifPresent(
            cluster ->
                draft.put(
                    cluster.withBookkeeping(
                        cluster.bookkeeping().withRemovedStacks(Optional.of(all)))));
  }

  /** Docker's stacks have no revisions and go service by service: one with data marks its stack. */
  static void addDockers(Draft draft) {
    draft.dirtyServices().stream()
        .filter(id -> !draft.state().services().contains(id))
        .flatMap(id -> draft.base().services().get(id).stream())
        .filter(
            service ->
                service.spec().taskTemplateOrEmpty().containerOrEmpty().mountsOrEmpty().stream()
                    .anyMatch(
                        mount -> mount.source().isPresent() && !mount.readOnly().orElse(false)))
        .flatMap(service -> service.stack().stream())
        .filter(name -> StackName.fault(name).isEmpty() && draft.base().revisionsOf(name).isEmpty())
        .forEach(name -> add(draft, new Stack(draft.base(), name)));
  }

  private static List<RemovedStack> all(ClusterState state) {
    return state
        .cluster()
        .flatMap(cluster -> cluster.bookkeeping().removedStacks())
        .orElse(List.of());
  }
}
