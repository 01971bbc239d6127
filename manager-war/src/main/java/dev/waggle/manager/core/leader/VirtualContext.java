package dev.waggle.manager.core.leader;

import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.model.id.Ids;
import java.time.Instant;

/** A forecast's context, with virtual time and deterministic ids. */
final class VirtualContext implements DecisionContext {
  /** Spreads the ids, since tables are slow with common prefixes. Odd, so ids stay unique. */
  private static final long SCATTER = 0x9E3779B97F4A7C15L;

  private final DecisionContext real;
  private final long beginMillis;
  private long nowMillis;
  private long ids;

  VirtualContext(DecisionContext real, long beginMillis) {
    this.real = real;
    this.beginMillis = beginMillis;
    this.nowMillis = beginMillis;
  }

  void advanceTo(long millis) {
    nowMillis = Math.max(nowMillis, millis);
  }

  @Override
  public long clusterMillis() {
    return nowMillis;
  }

  @Override
  public Instant wallClock() {
    return real.wallClock().plusMillis(nowMillis - beginMillis);
  }

  @Override
  public String freshId() {
    String digits = Long.toUnsignedString(++ids * SCATTER, Character.MAX_RADIX);
    return new StringBuilder(digits).reverse() + "0".repeat(Ids.LENGTH - digits.length());
  }

  @Override
  public String leaderNode() {
    return real.leaderNode();
  }
}
