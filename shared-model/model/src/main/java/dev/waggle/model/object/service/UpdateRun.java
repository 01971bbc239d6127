package dev.waggle.model.object.service;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.OptionalLong;

/**
 * One rolling update or rollback, from its request until it completes or pauses. An update that
 * interrupts another is a new run.
 *
 * @param number the service's version just before the run's spec was written; unique per service
 * @param slots how many slots were outdated when the run began; empty until then
 * @param begunAtMillis when the run began, in cluster time; empty until then, and if a manager of
 *     an older version began it
 */
@RecordBuilder
public record UpdateRun(long number, OptionalLong slots, OptionalLong begunAtMillis)
    implements UpdateRunBuilder.With {
  public static UpdateRun pending(long version) {
    return new UpdateRun(version, OptionalLong.empty(), OptionalLong.empty());
  }

  public UpdateRun begin(long slots, long millis) {
    return with().slots(OptionalLong.of(slots)).begunAtMillis(OptionalLong.of(millis)).build();
  }
}
