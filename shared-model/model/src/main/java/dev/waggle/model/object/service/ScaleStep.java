package dev.waggle.model.object.service;

import java.time.Instant;

/**
 * A change of the replicas that the autoscaler has made.
 *
 * @param atMillis cluster time
 * @param why the measurements that caused the step, as text
 */
public record ScaleStep(Instant at, long atMillis, long from, long to, String why) {
  public String text() {
    return "autoscaled from " + from + " to " + to + ": " + why;
  }
}
