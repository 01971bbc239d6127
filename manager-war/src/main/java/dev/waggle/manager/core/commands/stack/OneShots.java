package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.core.commands.stack.desired.DesiredStack;
import dev.waggle.manager.core.deciders.restart.Workers;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.service.RestartCondition;
import dev.waggle.model.spec.service.RestartPolicy;
import dev.waggle.model.spec.service.ServiceMode;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.stack.Dialect;
import java.util.Optional;

/** As under Compose, a service that is no server and has no {@code restart} is done at status 0. */
public final class OneShots {
  private OneShots() {}

  public static DesiredStack fit(Stack stack, DesiredStack wanted) {

    return wanted.withServices(
        wanted.services().stream()
            .map(spec ->
                wanted.dialect() == Dialect.COMPOSE && isOne(stack, spec)
                    ? restartedOnFailure(spec)
                    : spec)
            .toList());
  }

  /**
   * A deployed service keeps its policy, also when it is scaled: another would replace its tasks.
   */
  private static boolean isOne(Stack stack, ServiceSpec spec) {
    boolean hasReplicas =
        !spec.modeOrDefault().equals(new ServiceMode.Replicated(Optional.empty()))
            || Labels.policies(spec).autoscale().isPresent();
    return spec.isReplicated()
        && spec.taskTemplateOrEmpty().restartPolicy().isEmpty()
        && !Workers.isServer(spec)
        && stack
            .service(spec.nameOrEmpty())
            .map(old -> old.spec().taskTemplateOrEmpty().restartOrDefault().conditionOrDefault())
            .map(condition ->
                condition == RestartCondition.ON_FAILURE
                    || (condition == RestartCondition.NONE && !hasReplicas))
            .orElse(!hasReplicas);
  }

  private static ServiceSpec restartedOnFailure(ServiceSpec spec) {
    TaskSpec task = spec.taskTemplateOrEmpty();
    RestartPolicy policy =
        new RestartPolicy(
            Optional.of(RestartCondition.ON_FAILURE.apiName()),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Extra.NONE);
    return spec.withTaskTemplate(task.withRestartPolicy(Optional.of(policy)));
  }
}
