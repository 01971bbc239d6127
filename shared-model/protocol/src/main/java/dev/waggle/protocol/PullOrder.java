package dev.waggle.protocol;

import dev.waggle.model.id.ServiceId;
import dev.waggle.model.meta.Copies;
import java.util.List;

/**
 * Asks a node to pull the image of an update before its tasks need it.
 *
 * @param id names one attempt; a retry has another
 * @param run the number of the service's update run
 * @param logins registry credentials, in the order to try them
 * @param binds host paths that the task would be rejected without
 */
public record PullOrder(
    String id, ServiceId service, long run, String image, List<String> logins, List<String> binds) {
  public PullOrder {
    logins = Copies.of(logins);
    binds = Copies.of(binds);
  }

  /** Omits the credentials. */
  @Override
  public String toString() {
    return "PullOrder[" + id + ", " + image + "]";
  }
}
