package dev.waggle.manager.core.deciders.policy;

import dev.waggle.manager.core.state.usage.Figures;
import dev.waggle.model.policy.Autoscale;
import java.util.ArrayDeque;
import java.util.Deque;

/** A sliding window of the replicas that a service needed, observed by this leader. */
final class NeedWatch {
  private record Seen(long atMillis, long replicas) {}

  private final Autoscale policy;

  /** The window's maxima, strictly descending, so their number is bounded by the replicas. */
  private final Deque<Seen> highs = new ArrayDeque<>();

  private long withinMaxMillis;

  /** Starts at the policy's maximum, because the earlier need is unknown. */
  NeedWatch(Autoscale policy, long nowMillis) {
    this.policy = policy;
    this.withinMaxMillis = nowMillis;
    highs.add(new Seen(nowMillis, policy.max()));
  }

  boolean goesOn(Autoscale now, long nowMillis) {
    return policy.equals(now) && nowMillis - highs.getLast().atMillis() <= Figures.FRESH_MILLIS;
  }

  void add(Need need, long nowMillis) {
    long replicas = policy.within((long) Math.ceil(need.max()));
    highs.removeIf(
        seen ->
            seen.replicas() <= replicas
                || nowMillis - seen.atMillis() > policy.downAfter().toMillis());
    highs.add(new Seen(nowMillis, replicas));
    if (!need.exceeds(policy.max())) {
      withinMaxMillis = nowMillis;
    }
  }

  /** Returns the highest need within the last {@code down-after} period. */
  long highest() {
    return highs.getFirst().replicas();
  }

  long beyondMaxMillis(long nowMillis) {
    return nowMillis - withinMaxMillis;
  }
}
