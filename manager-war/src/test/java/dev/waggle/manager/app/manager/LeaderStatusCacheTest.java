package dev.waggle.manager.app.manager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.agents.dispatch.LiveStatus;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.protocol.ManagerAddress;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class LeaderStatusCacheTest {
  private static final ManagerAddress LEADER = new ManagerAddress(Clusters.nodeId("n1"), "n1:1");
  private static final Map<NodeId, LiveStatus> NO_ENGINE =
      Map.of(Clusters.nodeId("n2"), new LiveStatus(NodeState.UNKNOWN, "no engine"));

  @Test
  void a_leader_is_asked_once_a_second_and_one_that_hangs_is_not_waited_for() {
    AtomicLong nanos = new AtomicLong();
    AtomicInteger asked = new AtomicInteger();
    CompletableFuture<Optional<Map<NodeId, LiveStatus>>> never = new CompletableFuture<>();
    LeaderStatusCache remarks =
        new LeaderStatusCache(
            _ -> asked.incrementAndGet() == 1 ? Optional.of(NO_ENGINE) : never.join(), nanos::get);
    try {
      await().pollInSameThread().until(() -> remarks.of(LEADER).equals(NO_ENGINE));
      assertThat(remarks.of(new ManagerAddress(Clusters.nodeId("n3"), "n3:1"))).isEmpty();
      assertThat(asked).hasValue(1);

      nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
      await().until(() -> remarks.of(LEADER).equals(NO_ENGINE) && asked.get() == 2);

      nanos.addAndGet(TimeUnit.SECONDS.toNanos(10));
      assertThat(remarks.of(LEADER)).isEmpty();
      assertThat(asked).hasValue(2);
    } finally {
      never.complete(Optional.empty());
    }
  }
}
