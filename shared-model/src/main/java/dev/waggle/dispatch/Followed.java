package dev.waggle.dispatch;

import dev.waggle.model.meta.Copies;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A node's answer to {@code GET /waggle/v1/followed}: whose commands it takes.
 *
 * @param epoch the highest that it has followed, was asked to follow or has refused
 * @param managers all that it would contact
 * @param led the address of one of them that has a leader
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
