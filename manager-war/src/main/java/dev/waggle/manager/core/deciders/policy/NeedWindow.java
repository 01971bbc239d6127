package dev.waggle.manager.core.deciders.policy;

import dev.waggle.manager.core.state.usage.UsageSnapshot;
import dev.waggle.model.policy.Autoscale;
import java.util.ArrayDeque;
import java.util.Deque;

/** A sliding window of the replicas that a service needed, observed by this leader. */
final class NeedWindow {
  private record Sample(long atMillis, long replicas) {}

  private final Autoscale policy;

  /** The window's maxima, strictly descending, so their number is bounded by the replicas. */
  private final Deque<Sample> maxima = new ArrayDeque<>();

  private long lastWithinMaxMillis;

  /** Starts at the policy's maximum, because the earlier need is unknown. */
  NeedWindow(Autoscale policy, long nowMillis) {
    this.policy = policy;
    this.lastWithinMaxMillis = nowMillis;
    maxima.add(new Sample(nowMillis, policy.max()));
  }

  boolean isValidFor(Autoscale current, long nowMillis) {
    return policy.equals(current)
        && nowMillis - maxima.getLast().atMillis() <= UsageSnapshot.FRESH_MILLIS;
  }

  void add(ReplicaNeed need, long nowMillis) {
    long replicas = policy.clamp((long) Math.ceil(need.max()));
    maxima.removeIf(sample ->
        sample.replicas() <= replicas
            || nowMillis - sample.atMillis() > policy.downAfter().toMillis());
    maxima.add(new Sample(nowMillis, replicas));
    if (!need.exceeds(policy.max())) {
      lastWithinMaxMillis = nowMillis;
    }
  }

  /** Returns the highest need within the last {@code down-after} period. */
  long highest() {
    return maxima.getFirst().replicas();
  }

  long beyondMaxMillis(long nowMillis) {
    return nowMillis - lastWithinMaxMillis;
  }
}
