package dev.waggle.dispatch.volume;

import dev.waggle.model.id.VolumeId;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.object.volume.VolumeDetails;
import java.util.Map;
import java.util.Optional;

/** How the last try of a {@link VolumeOrder} has ended. */
public record VolumeOutcome(
    VolumeId volume,
    String ticket,
    Optional<String> failure,
    Optional<VolumeDetails> created,
    Map<String, String> publishContext) {
  /** In one heartbeat. */
  public static final int MOST = 16;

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
        order.volume().id(), order.ticket(), Optional.of(brief(why)), Optional.empty(), Map.of());
  }

  public static String brief(String failure) {
    return Printable.line(Printable.cut(failure, 500));
  }

  /** Whether it answers the order, and says what the leader does not know. */
  public boolean isNewsFor(VolumeOrder order) {
    return ticket.equals(order.ticket())
        && switch (order.action()) {
          case AWAIT, MOUNT -> false;
          // It must not take turns with the failure of an attach.
          case CONFIRM -> failure.isEmpty() || order.failure().isEmpty();
          default ->
              failure.isEmpty() || !failure.map(VolumeOutcome::brief).equals(order.failure());
        };
  }
}
