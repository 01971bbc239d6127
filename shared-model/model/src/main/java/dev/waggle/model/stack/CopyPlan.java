package dev.waggle.model.stack;

import java.util.List;

/**
 * The answer to a {@link CopyRequest}.
 *
 * @param stopped the services that do not run during the copy
 * @param started those of them that start when all parts are copied. The others wait for more data
 */
public record CopyPlan(List<Part> parts, List<String> stopped, List<String> started) {

  /**
   * @param target the database's service, or the volume or path, that is replaced
   * @param hosts the restic hosts of the job's snapshots
   */
  public record Part(String target, String job, List<String> hosts) {}
}
