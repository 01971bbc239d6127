package dev.waggle.manager.core.deciders.policy;

import dev.waggle.manager.core.state.usage.Figures;
import dev.waggle.model.policy.Autoscale;
import java.util.ArrayDeque;
import java.util.Deque;

/** The needs of one service that this leader has seen without a break. */
final class NeedWatch {
  private record Seen(long atMillis, long replicas) {}

  private final Autoscale policy;

  /** The oldest is the highest, so there are no more of them than replicas. */
  private final Deque<Seen> highs = new ArrayDeque<>();

  private long withinMaxMillis;

  /** Before now, anything may have been needed. */
  NeedWatch(Autoscale policy, long nowMillis) {
    this.policy = policy;
    this.withinMaxMillis = nowMillis;
    highs.add(new Seen(nowMillis, policy.max()));
  }

  boolean goesOn(Autoscale now, long nowMillis) {
    return policy.equals(now) && nowMillis - highs.getLast().atMillis() <= Figures.FRESH_MILLIS;
  }

  void add(Need need, long nowMillis) {
    long replicas = policy.within((long) Math.ceil(need.most()));
    highs.removeIf(
        seen ->
            seen.replicas() <= replicas
                || nowMillis - seen.atMillis() > policy.downAfter().toMillis());
    highs.add(new Seen(nowMillis, replicas));
    if (!need.exceeds(policy.max())) {
      withinMaxMillis = nowMillis;
    }
  }

  /** Of the last {@code down-after}. */
  long highest() {
    return highs.getFirst().replicas();
  }

  long beyondMaxMillis(long nowMillis) {
    return nowMillis - withinMaxMillis;
  }
}
