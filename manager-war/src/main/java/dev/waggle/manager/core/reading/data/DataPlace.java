package dev.waggle.manager.core.reading.data;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.api.VolumeListing.Presence;
import dev.waggle.model.id.Ids;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.protocol.data.DataReport.DataUser;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * One copy of a volume or host path, or the node that it is pinned to if no copy was found there.
 */
final class DataPlace {
  final Presence presence;
  final List<Node> nodes = new ArrayList<>();
  final Set<String> services = new TreeSet<>();
  final Set<String> containers = new TreeSet<>();

  /** The running containers that mount exactly this source writable. */
  final Set<String> writers = new TreeSet<>();

  DataPlace(Presence presence) {
    this.presence = presence;
  }

  boolean isOn(Node node) {
    return nodes.stream().anyMatch(own -> own.id().equals(node.id()));
  }

  boolean isUnused() {
    return services.isEmpty() && containers.isEmpty();
  }

  void add(ClusterState state, DataUser user, boolean writes) {
    Optional<Service> service =
        Optional.of(user.task())
            .filter(Ids::isWellFormed)
            .flatMap(id -> state.tasks().get(new TaskId(id)))
            .flatMap(Task::serviceId)
            .flatMap(state.services()::get);
    if (service.isEmpty()) {
      containers.add(user.name() + (user.running() ? "" : " (stopped)"));
      if (user.running() && writes) {
        writers.add(user.name());
      }
    } else if (user.running()) {
      services.add(service.get().name());
    }
  }
}
