package dev.waggle.manager.core.deciders.restart;

import dev.waggle.manager.core.state.Draft;
import dev.waggle.model.id.ServiceId;
import java.util.SortedSet;

/** What a round has to check. */
public final class Concerned {
  private Concerned() {}

  /** Services that changed, and those with tasks on nodes of which not only tasks changed. */
  public static SortedSet<ServiceId> services(Draft draft) {
    SortedSet<ServiceId> concerned = draft.dirtyServices();
    draft.changedNodes().stream()
        .flatMap(node -> draft.state().tasksOn(node).stream())
        .forEach(task -> task.serviceId().ifPresent(concerned::add));
    return concerned;
  }
}
