package dev.waggle.manager.core.deciders.data;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.data.DataGroup;
import dev.waggle.manager.core.state.data.TaskData;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.DataHint;
import dev.waggle.model.object.service.UpdatePhase;
import dev.waggle.model.policy.LocalData;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The search for the data that an update adds to a slot, before the old task stops. Its result
 * holds for one round only, so an update never acts on an old answer.
 */
record SearchAhead(Task old, Service service, DataGroup group, List<LocalData> unlocated) {
  static Stream<Service> updating(ClusterState state) {
    return state.updatingServices().stream()
        .flatMap(id -> state.services().get(id).stream())
        .filter(SearchAhead::isUpdating);
  }

  private static boolean isUpdating(Service service) {
    return service.updatePhase() == UpdatePhase.RUNNING && service.dataPolicy().followsPins();
  }

  static List<SearchAhead> all(ClusterState state, VolumePins pins) {
    return updating(state)
        .flatMap(service ->
            state
                .streamTasksOf(service.id())
                .filter(old -> DesiredState.isWanted(old) && new TaskData(state, old).followsData())
                .flatMap(old -> of(pins, service, old).stream()))
        .toList();
  }

  private static Optional<SearchAhead> of(VolumePins pins, Service service, Task old) {
    List<LocalData> pinned = pins.pinnedData(service, old.slot());
    if (pins.withoutNode(pinned).isEmpty()) {
      return Optional.empty();
    }
    DataGroup group = pins.claims().groupOf(Optional.of(service), pinned);
    return Optional.of(new SearchAhead(old, service, group, pins.withoutNode(group.data())));
  }

  void answer(Draft draft, Instant now, VolumePins pins, Function<DataGroup, Location> locator) {
    Location location = locator.apply(group);
    location.store(draft, now, pins);
    boolean isFinal = !(location instanceof Location.Undecided open && open.isTransient());
    DataHint hint = DataHint.NONE.withSearched(isFinal).withObstacle(location.obstacle());
    unlocated.forEach(data -> draft.searchedAhead().put(data.key(), hint));
    draft.markDirty(service.id());
  }
}
