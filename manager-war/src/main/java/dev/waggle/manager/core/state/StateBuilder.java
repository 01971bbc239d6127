package dev.waggle.manager.core.state;

import dev.waggle.manager.core.state.ClusterState.Position;
import dev.waggle.model.id.ConfigId;
import dev.waggle.model.id.SecretId;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Config;
import dev.waggle.model.object.ConsoleSession;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Secret;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.object.StackValues;
import dev.waggle.model.object.StoredImage;
import dev.waggle.model.object.StoredObject;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.Volume;
import java.util.List;
import java.util.Optional;

/** Collects one or many changes before the next state is published; confined to its caller. */
final class StateBuilder {
  Position position = new Position(0, 0, 0);
  RecentRequests requests = RecentRequests.empty();
  final Tables tables;
  final TaskIndexes.Builder taskIndexes;
  ServiceIndexes serviceIndexes = ServiceIndexes.empty();
  PayloadIndex<SecretId> secretIndex = PayloadIndex.empty();
  PayloadIndex<ConfigId> configIndex = PayloadIndex.empty();
  RevisionIndex revisionIndex = RevisionIndex.empty();
  AllocationIndex allocations = AllocationIndex.NONE;

  StateBuilder() {
    tables = new Tables();
    taskIndexes = new TaskIndexes.Builder(TaskIndexes.empty());
  }

  StateBuilder(ClusterState s) {
    position = s.position;
    requests = s.requests;
    tables = new Tables(s.tables);
    taskIndexes = new TaskIndexes.Builder(s.taskIndexes);
    serviceIndexes = s.serviceIndexes;
    secretIndex = s.secretIndex;
    configIndex = s.configIndex;
    revisionIndex = s.revisionIndex;
    allocations = s.allocations();
  }

  ClusterState build() {
    return new ClusterState(this);
  }

  /** Cluster time never goes back. */
  void moveTo(long index, long term, long clusterMillis) {
    position = new Position(index, term, Math.max(position.clusterMillis(), clusterMillis));
  }

  void recordAnswers(List<AnsweredRequest> answered) {
    if (!answered.isEmpty()) {
      requests = requests.with(answered);
    }
  }

  /**
   * Puts {@code after} in the place of {@code before}.
   *
   * @param before the object of the same kind and key until now, empty if there was none
   * @param after empty to remove it
   */
  void change(Optional<StoredObject> before, Optional<StoredObject> after) {
    Optional<StoredObject> changed = after.or(() -> before);
    if (changed.isPresent()) {
      updateIndexes(changed.get(), before, after);
      tables.change(changed.get(), after);
    }
  }

  private void updateIndexes(
      StoredObject changed, Optional<StoredObject> before, Optional<StoredObject> after) {
    allocations = allocations.updated(changed, before, after);
    switch (changed) {
      case Task task ->
          taskIndexes.change(task.id(), as(Task.class, before), as(Task.class, after));
      case Service _ ->
          serviceIndexes =
              serviceIndexes.updated(as(Service.class, before), as(Service.class, after));
      case StackRevision _ ->
          revisionIndex =
              revisionIndex.updated(
                  changed.key(), as(StackRevision.class, before), as(StackRevision.class, after));
      case Secret secret ->
          secretIndex =
              secretIndex.updated(secret.id(), as(Secret.class, before), as(Secret.class, after));
      case Config config ->
          configIndex =
              configIndex.updated(config.id(), as(Config.class, before), as(Config.class, after));
      case Node _,
          Network _,
          Volume _,
          Cluster _,
          RetainedSpec _,
          ConsoleSession _,
          StackValues _,
          StoredImage _ -> {}
    }
  }

  private static <T> Optional<T> as(Class<T> type, Optional<StoredObject> object) {
    return object.map(type::cast);
  }
}
