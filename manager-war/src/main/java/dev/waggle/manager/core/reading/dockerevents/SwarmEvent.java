package dev.waggle.manager.core.reading.dockerevents;

import java.time.Instant;
import java.util.Map;

/**
 * One line of {@code docker events}.
 *
 * @param type {@code service}, {@code node}, {@code network}, {@code secret} or {@code config}
 * @param action {@code create}, {@code update} or {@code remove}
 * @param time the leader's wall clock, so it is the same on all managers
 */
public record SwarmEvent(
    String type, String action, String id, Map<String, String> attributes, Instant time) {
  public SwarmEvent {
    attributes = Map.copyOf(attributes);
  }
}
