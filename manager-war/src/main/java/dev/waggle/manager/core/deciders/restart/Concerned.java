package dev.waggle.manager.core.deciders.restart;

import dev.waggle.manager.core.state.Draft;
import dev.waggle.model.id.ServiceId;
import java.util.SortedSet;

/** Finds the services that a round has to check. */
public final class Concerned {
  private Concerned() {}

  /** Returns the changed services, and those with tasks on a node whose own record changed. */
  public static SortedSet<ServiceId> services(Draft draft) {
    SortedSet<ServiceId> concerned = draft.dirtyServices();
    draft.changedNodes().stream()
        .flatMap(node -> draft.state().tasksOn(node).stream())
        .forEach(task -> task.serviceId().ifPresent(concerned::add));
    return concerned;
  }
}
