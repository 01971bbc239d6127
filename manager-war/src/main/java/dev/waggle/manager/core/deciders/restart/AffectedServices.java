package dev.waggle.manager.core.deciders.restart;

import dev.waggle.manager.core.state.Draft;
import dev.waggle.model.id.ServiceId;
import java.util.SortedSet;

/** Finds the services that a round has to check. */
public final class AffectedServices {
  private AffectedServices() {}

  /** Returns the changed services, and those with tasks on a node whose own record changed. */
  public static SortedSet<ServiceId> of(Draft draft) {
    SortedSet<ServiceId> affected = draft.dirtyServices();
    draft.changedNodes().stream()
        .flatMap(node -> draft.state().tasksOn(node).stream())
        .forEach(task -> task.serviceId().ifPresent(affected::add));
    return affected;
  }
}
