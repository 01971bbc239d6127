package dev.waggle.manager.core.deciders.update;

import dev.waggle.model.object.Service;
import dev.waggle.model.spec.service.FailureAction;
import dev.waggle.model.spec.service.UpdateConfig;
import dev.waggle.model.spec.service.UpdateOrder;

/**
 * How the tasks of a service are replaced just now: by its update config, or, while it goes back,
 * by the rollback config of the spec that it goes back to.
 *
 * @param parallelism slots at a time
 * @param delayMillis from the end of a slot's replacement to the next one in its stead
 * @param monitorMillis how long after its start a task's end counts as a failure, and how long the
 *     last one is watched
 * @param maxFailureRatio share of the slots that may fail before {@code failureAction} is taken
 */
public record UpdateRules(
    long parallelism,
    long delayMillis,
    long monitorMillis,
    FailureAction failureAction,
    double maxFailureRatio,
    UpdateOrder order) {
  public static UpdateRules of(Service service) {
    UpdateConfig config =
        service.isRollingBack()
            ? service.spec().rollbackOrDefault()
            : service.spec().updateOrDefault();
    long asked = config.parallelismOrZero();
    return new UpdateRules(
        asked == 0 ? Long.MAX_VALUE : asked,
        config.delayOrZero().toMillis(),
        config.monitorOrDefault().toMillis(),
        config.failureActionOrDefault(),
        config.maxFailureRatioOrZero(),
        config.orderOrDefault());
  }

  public boolean isStartFirst() {
    return order == UpdateOrder.START_FIRST;
  }
}
