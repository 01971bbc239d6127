package dev.waggle.manager.core.state;

import dev.waggle.model.id.NetworkId;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.NetworkAttachment;
import dev.waggle.model.object.StoredObject;
import dev.waggle.model.object.Task;
import java.util.HashMap;
import java.util.Map;

/**
 * Interns the networks of the tasks in one entry or snapshot. Each task is decoded with copies of
 * its networks, which take more of the heap than the task itself.
 */
final class SharedNetworks {
  private final Map<NetworkId, Network> last = new HashMap<>();

  /** Returns an equal object that uses the shared network instances. */
  StoredObject intern(StoredObject object) {
    return object instanceof Task task && task.networksAttachments().isPresent()
        ? task.withNetworksAttachments(
            task.networksAttachments().map(all -> all.stream().map(this::intern).toList()))
        : object;
  }

  private NetworkAttachment intern(NetworkAttachment on) {
    Network shared =
        last.merge(
            on.network().id(), on.network(), (first, copy) -> first.equals(copy) ? first : copy);
    return new NetworkAttachment(shared, on.addresses(), on.aliases(), on.driverOpts());
  }
}
