package dev.waggle.manager.core.deciders.stack;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.model.meta.Contents;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.Label;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.stack.RemovedStack;
import dev.waggle.model.stack.StackMemory;
import dev.waggle.model.stack.StackName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Remembers removed stacks' Compose dialect and paths, so that a redeploy finds the same data. */
public final class RemovedStacks {
  static final int MAX_STACKS = 200;

  /** Bounds the list's size: it is in the cluster object, which every change writes whole. */
  private static final int MAX_CHARACTERS = 200_000;

  private RemovedStacks() {}

  public static Optional<RemovedStack> named(ClusterState state, String name) {
    return all(state).stream().filter(one -> one.name().equals(name)).findFirst();
  }

  static void add(Draft draft, Stack stack) {
    List<RemovedStack> all = new ArrayList<>(all(draft.state()));
    all.removeIf(one -> one.name().equals(stack.name()));
    StackMemory memory = stack.memory().withDataHistory(Optional.of(new DataUse(stack).history()));
    all.add(
        0,
        new RemovedStack(
            stack.name(),
            stack.dialect(),
            memory,
            stack.directory(),
            Optional.of(AbsentNames.reservedBy(stack).isEmpty()),
            Optional.of(written(stack))));
    while (all.size() > MAX_STACKS || (all.size() > 1 && Contents.size(all) > MAX_CHARACTERS)) {
      all.removeLast();
    }
    draft
        .state()
        .cluster()
        .ifPresent(cluster ->
            draft.put(
                cluster.withBookkeeping(
                    cluster.bookkeeping().withRemovedStacks(Optional.of(all)))));
  }

  /** Unlike the history of its data, this has what jobs and per-node services wrote. */
  private static List<String> written(Stack stack) {
    return Stream.concat(
            stack.services().stream().map(Service::spec),
            stack.newest().stream().flatMap(revision -> revision.content().services().stream()))
        .filter(spec -> !Label.VOLUMES_SHARED.is(spec.labelsOrEmpty(), "true"))
        .flatMap(spec ->
            spec.taskTemplateOrEmpty().containerOrEmpty().mountsOrEmpty().stream()
                .filter(Mount::isWritable)
                .flatMap(mount -> DataUse.location(spec, mount, 1).stream()))
        .distinct()
        .toList();
  }

  /** Remembers a stack that Docker deployed when one of its services with data is removed. */
  static void addDeployedByDocker(Draft draft) {
    draft.dirtyServices().stream()
        .filter(id -> !draft.state().services().contains(id))
        .flatMap(id -> draft.base().services().get(id).stream())
        .filter(service ->
            service.spec().taskTemplateOrEmpty().containerOrEmpty().mountsOrEmpty().stream()
                .anyMatch(mount -> mount.source().isPresent() && !mount.readOnly().orElse(false)))
        .flatMap(service -> service.stack().stream())
        .filter(name -> StackName.fault(name).isEmpty() && draft.base().revisionsOf(name).isEmpty())
        .forEach(name -> add(draft, new Stack(draft.base(), name)));
  }

  public static List<RemovedStack> all(ClusterState state) {
    return state
        .cluster()
        .flatMap(cluster -> cluster.bookkeeping().removedStacks())
        .orElse(List.of());
  }
}
