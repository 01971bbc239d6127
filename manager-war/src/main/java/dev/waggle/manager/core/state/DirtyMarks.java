package dev.waggle.manager.core.state;

import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StoredObject;
import dev.waggle.model.object.Task;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pcollections.ConsPStack;
import org.pcollections.PStack;

/** The dirty objects of a round. A changed task marks its slot; a service marks all its slots. */
final class DirtyMarks {
  /** For each dirty service, its tasks as they were when they marked their slots. */
  final Map<ServiceId, PStack<Task>> services = new HashMap<>();

  final Set<ServiceId> fullyDirty = new HashSet<>();
  final Set<NodeId> dirtyNodes = new HashSet<>();
  final Set<NodeId> changedNodes = new HashSet<>();

  /** Caches the tasks in a service's dirty slots for all deciders, until its next mark. */
  final Map<ServiceId, List<Task>> taskCache = new HashMap<>();

  DirtyMarks copy() {
    DirtyMarks copy = new DirtyMarks();
    copy.services.putAll(services);
    copy.fullyDirty.addAll(fullyDirty);
    copy.dirtyNodes.addAll(dirtyNodes);
    copy.changedNodes.addAll(changedNodes);
    return copy;
  }

  void add(ServiceId service) {
    services.putIfAbsent(service, ConsPStack.empty());
    fullyDirty.add(service);
    taskCache.remove(service);
  }

  void add(NodeId node) {
    dirtyNodes.add(node);
    changedNodes.add(node);
  }

  void add(StoredObject object) {
    if (object instanceof Task task) {
      task.serviceId().ifPresent(id -> services.put(id, tasksOf(id).plus(task)));
      task.serviceId().ifPresent(taskCache::remove);
      task.nodeId().ifPresent(dirtyNodes::add);
    } else if (object instanceof Service service) {
      add(service.id());
    } else if (object instanceof Node node) {
      add(node.id());
    }
  }

  PStack<Task> tasksOf(ServiceId service) {
    return services.getOrDefault(service, ConsPStack.empty());
  }
}
