package dev.waggle.sim.check;

import dev.waggle.manager.core.state.ClusterEvent;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.PayloadIds;
import dev.waggle.model.object.PayloadObject;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Secret;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import java.util.List;
import java.util.stream.Stream;

/**
 * Checks secrets and configs in every committed state. Bytes never change under an id, so a task
 * that finds the id of its spec ({@link SecretReach}) starts with that spec's bytes.
 */
final class PayloadChecks {
  private final Invariants invariants;

  PayloadChecks(Invariants invariants) {
    this.invariants = invariants;
  }

  void changed(ClusterEvent event, ClusterState state) {
    if (!(event.after().or(event::before).orElseThrow() instanceof PayloadObject<?> object)) {
      return;
    }
    if (event.before().orElse(null) instanceof PayloadObject<?> before) {
      invariants.require(
          before.spec().data().equals(object.spec().data()),
          "the bytes of " + object.name() + " changed under its id");
    }
    Stream<? extends PayloadObject<?>> kind =
        object instanceof Secret ? state.secrets().stream() : state.configs().stream();
    List<? extends PayloadObject<?>> named =
        kind.filter(one -> one.name().equals(object.name())).toList();
    long current = named.stream().filter(one -> !one.isSuperseded()).count();
    invariants.require(
        named.isEmpty() || current == 1,
        "the name " + object.name() + " has " + current + " current objects");
    if (event.after().isEmpty() && current == 1) {
      String id = event.ref().key();
      invariants.require(
          inUse(state).noneMatch(spec -> PayloadIds.of(spec).contains(id)),
          "an older content of " + object.name() + " was removed while in use");
    }
  }

  private static Stream<TaskSpec> inUse(ClusterState state) {
    return Stream.concat(
        state.services().stream()
            .flatMap(service -> Stream.concat(Stream.of(service.spec()), service.rollbackSpecs()))
            .map(ServiceSpec::taskTemplateOrEmpty),
        state.tasks().stream()
            .filter(task -> !task.state().isTerminal())
            .flatMap(task -> state.specOf(task).stream())
            .map(RetainedSpec::taskTemplate));
  }
}
