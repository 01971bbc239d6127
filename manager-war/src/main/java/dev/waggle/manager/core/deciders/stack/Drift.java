package dev.waggle.manager.core.deciders.stack;

import dev.waggle.manager.core.deciders.update.UpdateFailure;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.lookup.PayloadReferences;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.StackPlan.Action;
import dev.waggle.model.stack.StackPlan.Change;
import dev.waggle.model.stack.StackPlan.Field;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** How a stack's services differ from its newest revision. Drift is reported, never corrected. */
public final class Drift {
  private Drift() {}

  public static List<Change> of(Stack stack, StackRevision revision) {
    SortedMap<String, Change> drift = new TreeMap<>();
    stack
        .services()
        .forEach(service ->
            drift.put(
                service.name(), new Change("service", service.name(), Action.CREATE, List.of())));
    for (ServiceSpec stored : revision.content().services()) {
      String name = stored.nameOrEmpty();
      drift.put(
          name,
          stack
              .service(name)
              .map(service ->
                  new Change("service", name, Action.UPDATE, fields(stack, stored, service)))
              .orElse(new Change("service", name, Action.REMOVE, List.of())));
    }
    return drift.values().stream()
        .filter(change -> change.action() != Action.UPDATE || !change.fields().isEmpty())
        .toList();
  }

  /** Returns the drift, except services that rolled back automatically in a failed revision. */
  public static List<Change> manualDrift(Stack stack, StackRevision revision) {
    return of(stack, revision).stream()
        .filter(change ->
            !revision.isRollingOut()
                || stack.service(change.name()).filter(UpdateFailure::wasRolledBack).isEmpty())
        .toList();
  }

  /** Returns the last revision before the newest whose spec the service has, scaling apart. */
  static Optional<StackRevision> earlierRevisionOf(Stack stack, Service service) {
    return stack.revisions().stream()
        .skip(1)
        .filter(revision ->
            revision
                .specOf(service.name())
                .filter(stored -> !StackFields.isBeyondScaling(fields(stack, stored, service)))
                .isPresent())
        .findFirst();
  }

  public static boolean isBeyondScaling(Change change) {
    return change.action() != Action.UPDATE || StackFields.isBeyondScaling(change.fields());
  }

  private static List<Field> fields(Stack stack, ServiceSpec stored, Service service) {
    ServiceSpec running = PayloadReferences.withIdsAsIn(stored, stack.declared(service));
    return stored.equals(running) ? List.of() : StackFields.coarse(stored, running);
  }

  /** Returns a drift warning for a client that has updated the service through Docker's API. */
  public static List<String> warning(ClusterState state, Service service) {
    if (service.stack().isEmpty()) {
      return List.of();
    }
    Stack stack = new Stack(state, service.stack().orElseThrow());
    boolean hadReplicas =
        stack
            .newest()
            .flatMap(newest -> newest.specOf(service.name()))
            .filter(stored -> stored.isReplicated() && stored.replicas() > 0)
            .isPresent();
    String outlook =
        hadReplicas && service.spec().replicas() == 0
            ? "it stays stopped until you scale it up, run \"waggle stack start\" or confirm a deploy"
            : "the next \"waggle stack deploy\" sets what the file says";
    return stack.newest().stream()
        .flatMap(revision -> revision.content().services().stream())
        .filter(stored -> stored.nameOrEmpty().equals(service.name()))
        .map(stored -> fields(stack, stored, service).stream().map(Field::name).toList())
        .filter(names -> !names.isEmpty())
        .map(names ->
            "%s now differs from revision %s of its stack in %s: %s"
                .formatted(service.name(), stack.newestNumber(), Words.names(names), outlook))
        .toList();
  }
}
