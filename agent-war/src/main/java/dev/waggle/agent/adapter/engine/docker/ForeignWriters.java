package dev.waggle.agent.adapter.engine.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.agent.adapter.engine.docker.api.EngineQueries;
import dev.waggle.agent.adapter.engine.docker.translate.ContainerName;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.WriterIdentity;
import dev.waggle.model.stack.StackName;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.data.DataGuard;
import dev.waggle.protocol.data.DataReport.DataUser;
import dev.waggle.protocol.data.DataReport.UsedMount;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Makes a task wait for the writers of its data that no manager controls: Compose's containers, and
 * the duplicates of a service that a former swarm or node has left. The scheduler keeps this
 * swarm's duplicate services apart.
 *
 * @param container the id of the task's own container, which is created but not started
 */
record ForeignWriters(
    AssignedTask task, String stack, String container, EngineQueries queries, EngineDisks disks) {
  void requireNone(DataGuard guard, List<LocalData> written) {
    for (JsonNode listed : queries.runningContainers()) {
      DataUser user = EngineDisks.user(listed);
      if (user.isOfCompose()
          && (user.project().equals(stack) || user.service().equals(service()))) {
        written.forEach(data -> refuseCompose(listed, user, data));
      } else if (!guard.mayShare() && !user.task().isEmpty() && isOfOtherNode(listed)) {
        written.forEach(data -> refuseDuplicate(listed, user, data));
      }
    }
  }

  /** Overlapping paths count only in the same project. */
  private void refuseCompose(JsonNode listed, DataUser user, LocalData data) {
    if (mountOf(user, data, user.project().equals(stack)).isPresent()
        && disks.inspectRunning(listed).isPresent()) {
      throw EngineFailure.unclear(
          FrozenText.COMPOSE_WRITES.text(user.name())
              + " still writes the pinned %s: run \"docker compose down\" for the project %s on this node"
                  .formatted(data.kindAndName(), user.project()));
    }
  }

  /** Compares two inspections, because only they have the command that an image supplies. */
  private void refuseDuplicate(JsonNode listed, DataUser user, LocalData data) {
    UsedMount mount = mountOf(user, data, false).orElse(null);
    JsonNode running = mount == null ? null : disks.inspectRunning(listed).orElse(null);
    if (mount == null || running == null) {
      return;
    }
    JsonNode created =
        queries
            .container(container)
            .orElseThrow(() -> EngineFailure.unclear("the task's container was removed"));
    WriterIdentity own = identity(stack, service(), created, data.target());
    WriterIdentity other = identity(user.project(), user.service(), running, mount.target());
    if (own.isDuplicateOf(other) || own.mayBeRenamed(other)) {
      throw EngineFailure.unclear(
          FrozenText.TWIN.text(user.name(), data.kindAndName())
              + "A former swarm or node has left that container: run \"docker stop %s\" on this node"
                  .formatted(user.name()));
    }
  }

  private static Optional<UsedMount> mountOf(DataUser user, LocalData data, boolean nested) {
    return user.mounts().stream()
        .filter(UsedMount::writable)
        .filter(mount ->
            mount.source().equals(data.source())
                || mount.source().equals(data.location())
                || (nested && LocalData.overlap(data.location(), mount.source())))
        .findFirst();
  }

  private static WriterIdentity identity(
      String stack, String service, JsonNode inspection, String target) {
    List<String> command =
        Stream.concat(Stream.of(inspection.path("Path")), inspection.path("Args").valueStream())
            .map(JsonNode::asText)
            .toList();
    return new WriterIdentity(
        stack, service, inspection.at("/Config/Image").asText(""), command, target);
  }

  private boolean isOfOtherNode(JsonNode listed) {
    return !ContainerName.taskOf(listed).map(TaskRef::node).equals(task.task().nodeId());
  }

  private String service() {
    return StackName.shortName(stack, task.serviceName());
  }
}
