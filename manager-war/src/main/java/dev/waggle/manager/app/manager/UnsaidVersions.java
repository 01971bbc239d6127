package dev.waggle.manager.app.manager;

import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Release;
import dev.waggle.protocol.AgentMessage.Hello;
import dev.waggle.protocol.JoinRequest;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Knows 0.6, which says no version. Its join and hello equal those of 0.4 and 0.5. Only the
 * connection that an agent offers to every manager, once it has had a session, tells them apart. So
 * a node counts as 0.6 until it offers one without log searches. Thread-safe.
 */
public final class UnsaidVersions {
  private static final Release LAST_UNSAID = new Release(0, 6);

  /** The state format that 0.4 to 0.6 report. */
  private static final long ITS_FORMAT = 6;

  /** An older agent repeats a refused offer within 10 s, for as long as its process runs. */
  private static final Duration OFFER_COUNTS = Duration.ofSeconds(20);

  private final Map<NodeId, Long> oldOfferNanos = new ConcurrentHashMap<>();

  /** Returns the release of a joining node; empty if it is surely older than 0.6. */
  public static Optional<Release> of(JoinRequest request) {
    return request.version().or(() -> byFormat(request.readsFormat()));
  }

  private static Optional<Release> byFormat(OptionalLong reads) {
    return reads.orElse(0) < ITS_FORMAT ? Optional.empty() : Optional.of(LAST_UNSAID);
  }

  void onOldOffer(NodeId node, long nowNanos) {
    oldOfferNanos.put(node, nowNanos);
  }

  /** Adds the version to a hello of 0.6. */
  Hello complete(Hello hello, long nowNanos) {
    oldOfferNanos.values().removeIf(at -> nowNanos - at > OFFER_COUNTS.toNanos());
    return hello.version().isPresent() || oldOfferNanos.containsKey(hello.nodeId())
        ? hello
        : hello.withVersion(byFormat(hello.readsFormat()));
  }
}
