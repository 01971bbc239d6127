package dev.waggle.manager.adapter.gate.proxy;

import dev.waggle.manager.core.state.decision.ForwardedRequest;
import java.util.Optional;
import java.util.UUID;

/**
 * The retries left for a request whose connection breaks before the answer. A write is retried only
 * with an id by which the leader deduplicates it. Confined to the exchange's event loop.
 */
final class RetryBudget {
  private static final int MAX_RETRIES = 3;

  private int retriesLeft;
  private Optional<ForwardedRequest> forwarded;

  private RetryBudget(int retriesLeft, Optional<ForwardedRequest> forwarded) {
    this.retriesLeft = retriesLeft;
    this.forwarded = forwarded;
  }

  static RetryBudget once() {
    return new RetryBudget(0, Optional.empty());
  }

  /** Allows one retry, because a read is idempotent. */
  static RetryBudget ofRead() {
    return new RetryBudget(1, Optional.empty());
  }

  /** Allows several retries: a leader that is stopping may drop more than one connection. */
  static RetryBudget ofReadAtLeader() {
    return new RetryBudget(MAX_RETRIES, Optional.empty());
  }

  static RetryBudget ofDeduplicatedWrite() {
    return new RetryBudget(
        MAX_RETRIES, Optional.of(new ForwardedRequest(UUID.randomUUID().toString(), false)));
  }

  /** Returns the id by which the leader deduplicates the request. */
  Optional<ForwardedRequest> forwarded() {
    return forwarded;
  }

  /** Whether an earlier attempt of the write may have been carried out. */
  boolean isUncertain() {
    return forwarded.filter(ForwardedRequest::repeated).isPresent();
  }

  /** Records a broken connection. Returns whether the request may be retried. */
  boolean useRetry() {
    forwarded = forwarded.map(ForwardedRequest::asRetry);
    return retriesLeft-- > 0;
  }
}
