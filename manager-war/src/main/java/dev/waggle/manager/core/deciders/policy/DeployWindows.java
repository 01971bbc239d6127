package dev.waggle.manager.core.deciders.policy;

import dev.waggle.manager.core.state.Draft;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.Hold;
import java.util.HashMap;
import java.util.Map;

/**
 * Estimates when a deploy is over. {@code docker stack deploy} writes services in random order and
 * does not signal its end. The write times are kept in memory, so a new leader waits again.
 */
final class DeployWindows {
  private static final long QUIET_MILLIS = 10_000;

  /** Caps the wait, because a script may write to a stack continuously. */
  private static final long MAX_WAIT_MILLIS = 300_000;

  private final Map<String, Long> lastWriteMillis = new HashMap<>();
  private long trackedSince;

  void observe(Draft draft, long nowMillis) {
    trackedSince = draft.isFullCheck() ? nowMillis : trackedSince;
    lastWriteMillis.values().removeIf(millis -> millis + QUIET_MILLIS < nowMillis);
    for (ServiceId id : draft.writtenServices()) {
      draft
          .state()
          .services()
          .get(id)
          .flatMap(Service::stack)
          .ifPresent(stack -> lastWriteMillis.put(stack, nowMillis));
    }
  }

  long endMillis(Service service, Hold hold) {
    long last = Math.max(trackedSince, service.stack().map(lastWriteMillis::get).orElse(0L));
    return Math.min(
        Math.max(last, hold.writtenAtMillis()) + QUIET_MILLIS,
        hold.writtenAtMillis() + MAX_WAIT_MILLIS);
  }
}
