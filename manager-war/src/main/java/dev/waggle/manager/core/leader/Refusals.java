package dev.waggle.manager.core.leader;

import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.Rejection.StoreCode;
import java.util.List;

/** The rejections that the control plane itself returns. */
final class Refusals {
  static final Rejection TOO_LARGE =
      new Rejection.ByStore(StoreCode.UNKNOWN, "raft: raft message is too large and can't be sent");

  /** For a retried request that was applied, but whose result cannot be rebuilt. */
  static final Rejection DONE_BEFORE =
      new Rejection.ByStore(
          StoreCode.UNKNOWN,
          "the request was carried out, but its response was lost; do not repeat it");

  static final Rejection REFUSED_BEFORE =
      new Rejection.ByStore(StoreCode.UNKNOWN, "an earlier attempt of this request was refused");

  private Refusals() {}

  static Rejection queueFull(int limit) {
    return new Rejection.ByStore(
        StoreCode.UNAVAILABLE,
        "more than " + limit + " requests are waiting for the leader; try again in a moment");
  }

  static Rejection outOfMemory(long limit) {
    return new Rejection.ByStore(
        StoreCode.RESOURCE_EXHAUSTED,
        "the managers have memory for "
            + limit
            + " services, tasks, networks, secrets and configs:"
            + " remove some, or start each manager with a larger --heap");
  }

  static Rejection fullDisks(List<String> managers) {
    return new Rejection.ByStore(
        StoreCode.RESOURCE_EXHAUSTED,
        "the managers are out of disk space and accept only small changes: free some space on "
            + String.join(", ", managers)
            + ", then try again");
  }

  static Rejection internalError(RuntimeException fault) {
    return new Rejection.ByStore(StoreCode.INTERNAL, fault.toString());
  }
}
