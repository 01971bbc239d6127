package dev.waggle.dispatch;

import dev.waggle.model.meta.Copies;
import java.util.List;
import java.util.Optional;

/**
 * A node's answer to {@code GET /waggle/v1/followed}: whose commands it takes.
 *
 * @param epoch the highest that it has followed or was asked to follow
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
   */
  public record Call(String addr) {}
}
