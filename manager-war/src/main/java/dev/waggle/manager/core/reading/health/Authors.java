package dev.waggle.manager.core.reading.health;

import dev.waggle.manager.core.rules.text.Texts;
import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.ClusterEvent;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.ObjectKind;
import dev.waggle.manager.core.state.Table;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StoredObject;
import dev.waggle.model.policy.Label;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.Optional;

/**
 * The last author of each service. It covers only log entries that this manager applied itself,
 * since snapshots carry no authors. Immutable.
 */
public final class Authors {
  public static final Authors NONE = new Authors(Table.empty());

  private final Table<ServiceId, String> byService;

  private Authors(Table<ServiceId, String> byService) {
    this.byService = byService;
  }

  /** Returns the authors after this log entry. An automatic rollback has no author. */
  public Authors after(Applied entry) {
    Table<ServiceId, String> next = byService;
    boolean changed = false;
    for (ClusterEvent event : entry.events()) {
      if (event.ref().kind() == ObjectKind.SERVICE
          && !event.by().equals(Optional.of(Label.AUTOSCALE.key()))
          && !spec(event.before()).equals(spec(event.after()))) {
        ServiceId id = new ServiceId(event.ref().key());
        Optional<String> by =
            event.isRequested() && event.after().isPresent() ? event.by() : Optional.empty();
        next = by.isPresent() ? next.with(id, by.get()) : next.without(id);
        changed = true;
      }
    }
    return changed ? new Authors(next) : this;
  }

  private static Optional<ServiceSpec> spec(Optional<StoredObject> service) {
    return service.map(Service.class::cast).map(Service::spec);
  }

  /** Returns the author with the node's id resolved, such as "anna @ host1". */
  public Optional<String> of(ClusterState state, ServiceId service) {
    return byService.get(service).map(by -> Texts.cut(Texts.withHostname(state, by)));
  }
}
