package dev.waggle.manager.adapter.gate.proxy;

import dev.waggle.manager.core.state.decision.ForwardedRequest;
import java.util.Optional;
import java.util.UUID;

/**
 * The retries left for a request whose connection breaks before the answer. A write is retried only
 * with an id by which the leader deduplicates it. Confined to the exchange's event loop.
 */
final class Tries {
  private static final int MAX_RETRIES = 3;

  private int retriesLeft;
  private Optional<ForwardedRequest> forwarded;

  private Tries(int retriesLeft, Optional<ForwardedRequest> forwarded) {
    this.retriesLeft = retriesLeft;
    this.forwarded = forwarded;
  }

  static Tries once() {
    return new Tries(0, Optional.empty());
  }

  /** Allows one retry, because a read is idempotent. */
  static Tries ofRead() {
    return new Tries(1, Optional.empty());
  }

  /** Allows several retries: a leader that is stopping may drop more than one connection. */
  static Tries ofReadAtLeader() {
    return new Tries(MAX_RETRIES, Optional.empty());
  }

  static Tries ofDeduplicatedWrite() {
    return new Tries(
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
