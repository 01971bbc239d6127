package dev.waggle.model.image;

import dev.waggle.model.meta.Copies;
import java.time.Instant;
import java.util.List;

/**
 * One entry in the list of stored images.
 *
 * @param copies the hostnames of the managers that hold it
 * @param services the services that run it, or would roll back to it
 * @param stacks the stacks with a revision that names it
 */
public record ImageSummary(
    String name,
    long size,
    String platform,
    Instant createdAt,
    List<String> copies,
    List<String> services,
    List<String> stacks) {
  public ImageSummary {
    copies = Copies.of(copies);
    services = Copies.of(services);
    stacks = Copies.of(stacks);
  }
}
