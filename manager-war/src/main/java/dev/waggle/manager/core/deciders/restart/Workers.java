package dev.waggle.manager.core.deciders.restart;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.DatabaseServer;
import dev.waggle.model.site.Site;
import dev.waggle.model.spec.service.RestartCondition;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.task.TaskState;

/** Tells servers, which must never end, from workers, which may end with 0 and start again. */
public final class Workers {
  private Workers() {}

  public static boolean isServer(ServiceSpec spec) {
    return !spec.portsOrEmpty().isEmpty()
        || !Site.of(spec).isEmpty()
        || DatabaseServer.files(spec.taskTemplateOrEmpty()).isPresent()
        || DatabaseServer.hasImage(spec.taskTemplateOrEmpty())
        || spec.taskTemplateOrEmpty()
            .containerOrEmpty()
            .healthcheck()
            .filter(check -> !check.isDisabled())
            .isPresent();
  }

  /**
   * Whether the task has ended with 0, and its Compose file says {@code restart: always}. For
   * Docker's own commands that stays a failure, as in Docker.
   */
  public static boolean hasFinishedRound(ClusterState state, Task task) {
    return task.state() == TaskState.COMPLETE
        && RestartRule.hasEndedByItself(task)
        && RestartRule.conditionOf(state, task) == RestartCondition.ANY
        && task.serviceId().flatMap(state.services()::get).stream()
            .anyMatch(service -> isWorker(state, service));
  }

  private static boolean isWorker(ClusterState state, Service service) {
    ServiceSpec spec = service.spec();
    return !spec.isJob()
        && spec.taskTemplateOrEmpty().restartPolicy().isPresent()
        && service.stack().stream()
            .flatMap(stack -> state.revisionsOf(stack).stream().limit(1))
            .anyMatch(newest -> newest.summary().dialect() == Dialect.COMPOSE)
        && !isServer(spec);
  }
}
