package dev.waggle.manager.app.manager;

import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.model.id.NodeId;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.function.Supplier;

/** The real {@link DecisionContext} of one round: cluster time, wall clock and random ids. */
public record LeaderContext(
    long clusterMillis, Instant wallClock, Supplier<String> ids, NodeId self)
    implements DecisionContext {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final int ID_BYTES = 17;
  private static final int ID_LENGTH = 25;

  public static LeaderContext now(long clusterMillis, NodeId self) {
    return new LeaderContext(clusterMillis, Instant.now(), LeaderContext::randomId, self);
  }

  /** 17 random bytes, top bit set, base 36, without the first character, as Docker makes them. */
  public static String randomId() {
    byte[] bytes = new byte[ID_BYTES];
    RANDOM.nextBytes(bytes);
    bytes[0] |= (byte) 0x80;
    return new BigInteger(1, bytes).toString(36).substring(1, ID_LENGTH + 1);
  }

  @Override
  public String freshId() {
    return ids.get();
  }

  @Override
  public String leaderNode() {
    return self.value();
  }
}
