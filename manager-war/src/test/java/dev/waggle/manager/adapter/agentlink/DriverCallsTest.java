package dev.waggle.manager.adapter.agentlink;

import static dev.waggle.manager.core.Clusters.clusterWith;
import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.nodeId;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.commands.payload.Driven;
import dev.waggle.manager.core.commands.payload.Payloads;
import dev.waggle.manager.core.membership.cluster.SecretDrivers;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.LeaderErrors;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.protocol.SecretValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class DriverCallsTest implements Proposals, SecretDrivers {
  private static final SecretValue VALUE = SecretValue.of(Payloads.bytes("x"));

  private final CompletableFuture<SecretValue> slow = new CompletableFuture<>();
  private volatile boolean deposed;

  private static CompletableFuture<SecretValue> ask(DriverCalls calls, int slot, String secret) {
    CompletableFuture<SecretValue> answer = new CompletableFuture<>();
    calls.fetch(nodeId("n1"), Driven.wanted(slot, secret), answer::complete);
    return answer;
  }

  @Test
  void a_secret_that_hangs_takes_few_threads_and_holds_up_no_other() throws Exception {
    DriverCalls calls = new DriverCalls(this, this);
    CompletableFuture<SecretValue> first = ask(calls, 1, "slow");
    assertThat(ask(calls, 1, "slow")).isCompletedWithValue(SecretValue.BUSY);
    for (int slot = 2; slot <= DriverCalls.MAX_PER_SECRET; slot++) {
      assertThat(ask(calls, slot, "slow")).isNotDone();
    }
    assertThat(ask(calls, 9, "slow")).isCompletedWithValue(SecretValue.BUSY);
    assertThat(ask(calls, 9, "quick").get()).isEqualTo(VALUE);

    slow.complete(VALUE);
    assertThat(first.get()).isEqualTo(VALUE);
    assertThat(ask(calls, 9, "slow").get()).isEqualTo(VALUE);
  }

  @Test
  void a_manager_without_quorum_gives_nothing() throws Exception {
    deposed = true;
    assertThat(ask(new DriverCalls(this, this), 1, "quick").get()).isEqualTo(SecretValue.NO_LEADER);
  }

  @Override
  public ClusterState stale() {
    List<Clusters.Part> parts =
        new ArrayList<>(
            List.of(
                node("n1"),
                Driven.secret("slow"),
                Driven.secret("quick"),
                Driven.web("slow", "quick")));
    IntStream.rangeClosed(1, 9).mapToObj(Driven::starting).forEach(parts::add);
    return clusterWith(parts);
  }

  @Override
  public ClusterState read() {
    if (deposed) {
      throw new RejectedException(LeaderErrors.NO_LEADER);
    }
    return stale();
  }

  @Override
  public <R> R submit(Command<R> command) {
    throw new AssertionError("nothing is written");
  }

  @Override
  public void require(String driver) {}

  @Override
  public SecretValue get(String driver, Map<String, Object> request) {
    return "slow".equals(request.get("SecretName")) ? slow.join() : VALUE;
  }
}
