package dev.waggle.model.spec.service;

import dev.waggle.model.meta.Extra;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.Optional;

/** How a rolling update or rollback replaces tasks. */
@RecordBuilder
public record UpdateConfig(
    Optional<Long> parallelism,
    Optional<Duration> delay,
    Optional<String> failureAction,
    Optional<Duration> monitor,
    Optional<Double> maxFailureRatio,
    Optional<String> order,
    Extra extra)
    implements UpdateConfigBuilder.With {
  /** The default time for which an updated task is monitored. */
  public static final Duration DEFAULT_MONITOR = Duration.ofSeconds(5);

  /** Updates one task at a time. In contrast, a config without parallelism updates all at once. */
  public static final UpdateConfig DEFAULT =
      new UpdateConfig(
          Optional.of(1L),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Extra.NONE);

  /** Tasks replaced at a time; 0 is all at once. */
  public long parallelismOrZero() {
    return parallelism.orElse(0L);
  }

  public Duration delayOrZero() {
    return delay.orElse(Duration.ZERO);
  }

  public FailureAction failureActionOrDefault() {
    return failureAction.flatMap(FailureAction::fromApi).orElse(FailureAction.PAUSE);
  }

  public Duration monitorOrDefault() {
    return monitor.orElse(DEFAULT_MONITOR);
  }

  /** Share of failed tasks, 0 to 1, that is still accepted. */
  public double maxFailureRatioOrZero() {
    return maxFailureRatio.orElse(0.0);
  }

  public UpdateOrder orderOrDefault() {
    return order.flatMap(UpdateOrder::fromApi).orElse(UpdateOrder.STOP_FIRST);
  }

  public UpdateConfig withParallelism(Long parallelism) {
    return withParallelism(Optional.of(parallelism));
  }

  public UpdateConfig withDelay(Duration delay) {
    return withDelay(Optional.of(delay));
  }

  public UpdateConfig withFailureAction(String failureAction) {
    return withFailureAction(Optional.of(failureAction));
  }

  public UpdateConfig withMonitor(Duration monitor) {
    return withMonitor(Optional.of(monitor));
  }

  public UpdateConfig withMaxFailureRatio(Double maxFailureRatio) {
    return withMaxFailureRatio(Optional.of(maxFailureRatio));
  }

  public UpdateConfig withOrder(String order) {
    return withOrder(Optional.of(order));
  }
}
