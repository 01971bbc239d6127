package dev.waggle.manager.adapter.agentlink;

import dev.waggle.manager.core.agents.dispatch.DriverRequest;
import dev.waggle.manager.core.membership.cluster.SecretDrivers;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.id.NodeId;
import dev.waggle.node.CallCounts;
import dev.waggle.node.Threads;
import dev.waggle.protocol.SecretValue;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** The leader's calls to secret drivers. Each runs on its own thread, so none blocks another. */
public final class DriverCalls {
  static final int MAX_PER_SECRET = 8;
  private static final int MAX_PER_DRIVER = 32;

  /** The agent may retry. If the task should stop, its assignments will tell it so. */
  private static final SecretValue NOT_ASSIGNED =
      SecretValue.retryLater("the leader does not expect this node to start the task with it");

  private final Proposals proposals;
  private final SecretDrivers drivers;
  private final CallCounts calls = new CallCounts();

  public DriverCalls(Proposals proposals, SecretDrivers drivers) {
    this.proposals = proposals;
    this.drivers = drivers;
  }

  /** Fetches a secret's value without blocking. Calls {@code answer} exactly once. */
  void fetch(NodeId node, SecretValue.Wanted key, Consumer<SecretValue> answer) {
    Optional<DriverRequest> request;
    try {
      request = DriverRequest.of(proposals.stale(), node, key);
    } catch (RejectedException _) {
      request = Optional.empty();
    }
    if (request.isEmpty()) {
      answer.accept(NOT_ASSIGNED);
      return;
    }
    Map<Object, Integer> limits =
        Map.of(key, 1, key.secret(), MAX_PER_SECRET, request.get().driver(), MAX_PER_DRIVER);
    if (!calls.enter(limits, Duration.ZERO)) {
      answer.accept(SecretValue.BUSY);
      return;
    }
    Threads.daemon("waggle-secret-driver", () -> answer.accept(call(node, key, limits))).start();
  }

  /** Checks again with a quorum read: a deposed leader must not serve a task that has ended. */
  private SecretValue call(NodeId node, SecretValue.Wanted key, Map<Object, Integer> limits) {
    try {
      return DriverRequest.of(proposals.read(), node, key)
          .map(request -> drivers.get(request.driver(), request.fields()))
          .orElse(NOT_ASSIGNED);
    } catch (RejectedException _) {
      return SecretValue.NO_LEADER;
    } finally {
      calls.leave(limits);
    }
  }
}
