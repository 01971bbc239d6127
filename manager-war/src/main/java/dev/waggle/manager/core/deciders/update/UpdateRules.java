package dev.waggle.manager.core.deciders.update;

import dev.waggle.model.object.Service;
import dev.waggle.model.spec.service.FailureAction;
import dev.waggle.model.spec.service.UpdateConfig;
import dev.waggle.model.spec.service.UpdateOrder;

/**
 * The update settings in effect for a service: its update config or, during a rollback, the
 * rollback config of the restored spec.
 *
 * @param parallelism the number of slots updated at a time
 * @param delayMillis the pause between finishing one slot and starting the next
 * @param monitorMillis how long after its start a task's end counts as a failure, and how long the
 *     last task is watched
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
    long configured = config.parallelismOrZero();
    return new UpdateRules(
        configured == 0 ? Long.MAX_VALUE : configured,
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
