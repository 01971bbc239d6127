package dev.waggle.protocol;

import dev.waggle.model.meta.Copies;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A node's answer to {@code GET /waggle/v1/followed}: which managers it takes commands from.
 *
 * @param epoch the highest epoch that the node has followed, was asked to follow or has refused
 * @param managers all managers that the node would contact
 * @param led the address of one of these managers that has a leader
 */
public record Followed(long epoch, List<ManagerAddress> managers, Optional<String> led) {
  public Followed {
    managers = Copies.of(managers);
  }

  /**
   * Body of {@code POST /waggle/v1/followed}.
   *
   * @param addr host and port of a restored manager
   * @param ageSeconds since the restore, by that manager's clock; empty from older versions
   * @param restoredAt by that clock, too; empty from older versions
   */
  public record Call(String addr, OptionalLong ageSeconds, Optional<Instant> restoredAt) {}
}
