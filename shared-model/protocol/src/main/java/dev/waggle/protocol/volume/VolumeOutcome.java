package dev.waggle.protocol.volume;

import dev.waggle.model.id.VolumeId;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.object.volume.VolumeDetails;
import java.util.Map;
import java.util.Optional;

/** The result of the last attempt at a {@link VolumeOrder}. */
public record VolumeOutcome(
    VolumeId volume,
    String ticket,
    Optional<String> failure,
    Optional<VolumeDetails> created,
    Map<String, String> publishContext) {
  public static final int MAX_PER_HEARTBEAT = 16;

  public static VolumeOutcome done(VolumeOrder order) {
    return done(order, Optional.empty(), Map.of());
  }

  public static VolumeOutcome done(
      VolumeOrder order, Optional<VolumeDetails> created, Map<String, String> publishContext) {
    return new VolumeOutcome(
        order.volume().id(), order.ticket(), Optional.empty(), created, publishContext);
  }

  public static VolumeOutcome failed(VolumeOrder order, String why) {
    return new VolumeOutcome(
        order.volume().id(), order.ticket(), Optional.of(shorten(why)), Optional.empty(), Map.of());
  }

  public static String shorten(String failure) {
    return Printable.line(Printable.cut(failure, 500));
  }

  /** Whether this outcome belongs to the order and is new to the leader. */
  public boolean isUpdateFor(VolumeOrder order) {
    return ticket.equals(order.ticket())
        && switch (order.action()) {
          case AWAIT, MOUNT -> false;
          // A failed confirm and a failed attach must not keep overwriting each other.
          case CONFIRM -> failure.isEmpty() || order.failure().isEmpty();
          default ->
              failure.isEmpty() || !failure.map(VolumeOutcome::shorten).equals(order.failure());
        };
  }
}
