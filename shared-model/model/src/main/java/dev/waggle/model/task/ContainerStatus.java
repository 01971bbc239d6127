package dev.waggle.model.task;

import java.util.List;
import java.util.Optional;

/** The status of a task's container. The id is empty until the container exists. */
public record ContainerStatus(
    String containerId, long pid, long exitCode, Optional<Bookkeeping> bookkeeping) {
  /**
   * Status for managers only. Older versions neither report nor store it.
   *
   * @param volumes the names of the container's volumes that its spec does not name: anonymous ones
   *     and those of its image
   */
  public record Bookkeeping(List<String> volumes) {
    public Bookkeeping {
      volumes = List.copyOf(volumes);
    }
  }

  public ContainerStatus(String containerId, long pid, long exitCode) {
    this(containerId, pid, exitCode, Optional.empty());
  }
}
