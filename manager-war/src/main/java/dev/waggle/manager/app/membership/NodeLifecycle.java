package dev.waggle.manager.app.membership;

import static dev.waggle.manager.core.state.decision.RejectedException.system;

import dev.waggle.manager.app.backup.Backups;
import dev.waggle.manager.core.membership.backup.RestoredState;
import dev.waggle.manager.core.membership.cluster.LocalSwarm;
import dev.waggle.manager.core.membership.cluster.SwarmMembership;
import dev.waggle.manager.core.membership.lifecycle.JoinAnswer;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Joining;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.OpenKeys;
import dev.waggle.manager.core.membership.lifecycle.NodeEvent;
import dev.waggle.manager.core.membership.lifecycle.NodeRequest;
import dev.waggle.manager.core.membership.lifecycle.Preconditions;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.LeaderErrors;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.api.RestoreReport;
import dev.waggle.model.api.RestoreRequest;
import dev.waggle.model.api.SwarmInitRequest;
import dev.waggle.model.api.SwarmJoinRequest;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.NodeIdentity;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Turns the API's calls into requests to the {@link NodeLoop}, and waits on the caller's thread.
 */
final class NodeLifecycle implements SwarmMembership {
  private static final Logger LOG = System.getLogger(NodeLifecycle.class.getName());
  private static final Duration JOIN_WAIT = Duration.ofSeconds(20);
  private static final Duration CHANGE_WAIT = Duration.ofSeconds(60);
  private static final Duration RESTORE_WAIT = Duration.ofSeconds(240);

  private final NodeRuntime runtime;
  private final NodeLoop loop;
  private final InitRequests inits;
  private final JoinRequests joins;

  NodeLifecycle(NodeRuntime runtime, NodeLoop loop, InitRequests inits, JoinRequests joins) {
    this.runtime = runtime;
    this.loop = loop;
    this.inits = inits;
    this.joins = joins;
  }

  @Override
  public LocalSwarm local() {
    return runtime.local();
  }

  private Preconditions preconditions() {
    return new Preconditions(runtime.status(), runtime.facts());
  }

  @Override
  public NodeId init(SwarmInitRequest request) {
    Optional<NodeIdentity> self = runtime.status().identity();
    boolean forces = self.isPresent() && request.forceNewCluster().orElse(false);
    NodeId nodeId = forces ? force(self.get(), request) : createSwarm(request);
    if (!tryAwait(new NodeRequest.AwaitSession(JOIN_WAIT), JOIN_WAIT)) {
      LOG.log(Level.WARNING, "the swarm is initialized, but this node cannot run tasks yet");
    }
    return nodeId;
  }

  private NodeId createSwarm(SwarmInitRequest request) {
    preconditions().requireInactive();
    NodeRequest.CreateSwarm creation = prepare(() -> inits.prepareNewSwarm(request));
    await(creation, CHANGE_WAIT, stillRunning("initialization"));
    return creation.install().identity().nodeId();
  }

  private NodeId force(NodeIdentity self, SwarmInitRequest request) {
    preconditions().requireMayForce();
    await(prepare(() -> inits.prepareForce(request)), CHANGE_WAIT, stillRunning("initialization"));
    return self.nodeId();
  }

  Backups.Restorer restorer(RestoreRequests restores) {
    return new Backups.Restorer() {
      @Override
      public void requireNoSwarm() {
        preconditions().requireInactive();
      }

      @Override
      public RestoreReport restore(RestoredState backup, RestoreRequest request, boolean rehearse) {
        RestoreRequests.Prepared restore =
            prepare(() ->
                rehearse ? restores.rehearse(backup, request) : restores.restore(backup, request));
        await(restore.request(), RESTORE_WAIT, stillRunning("restore"));
        return restore.report();
      }
    };
  }

  void goBack(NodeIdentity expected, NodeIdentity next) {
    await(new NodeRequest.GoBack(expected, next), CHANGE_WAIT, stillRunning("rejoin"));
  }

  @Override
  public void join(SwarmJoinRequest request) {
    preconditions().requireInactive();
    NodeRequest join = new NodeRequest.Join(joins.prepare(request));
    long start = System.nanoTime();
    await(join, JOIN_WAIT, this::joinTimeout);
    Duration left = JOIN_WAIT.minusNanos(System.nanoTime() - start);
    await(new NodeRequest.AwaitSession(left), JOIN_WAIT, () -> JOIN_TIMEOUT);
  }

  /** Returns Docker's timeout message, followed by the manager's last answer, if any. */
  private Rejection joinTimeout() {
    Optional<JoinAnswer.Unanswered> last =
        runtime.status().state() instanceof Joining joining ? joining.last() : Optional.empty();
    return last.filter(JoinAnswer.Unanswered::reached)
        .map(answer -> JOIN_TIMEOUT.message() + " The last answer was: " + answer.why())
        .map(Rejection::unavailable)
        .orElse(JOIN_TIMEOUT);
  }

  @Override
  public void leave(boolean force) {
    if (!force && preconditions().isBeingDemoted()) {
      tryAwait(new NodeRequest.AwaitDemotion(), CHANGE_WAIT);
    }
    preconditions().requireMayLeave(force);
    await(new NodeRequest.Leave(force), CHANGE_WAIT, stillRunning("leave"));
    tryAwait(new NodeRequest.AwaitCleanHost(), CHANGE_WAIT);
  }

  @Override
  public void unlock(String key) {
    runtime.lock().requireLocked();
    await(new NodeRequest.Unlock(new OpenKeys(key)), CHANGE_WAIT, () -> LeaderErrors.DEADLINE);
    // Wait for the manager to start. Ignore a timeout, because other managers may still be locked.
    tryAwait(new NodeRequest.ApplyAutolock(), JOIN_WAIT);
  }

  @Override
  public void awaitSealed() {
    await(new NodeRequest.ApplyAutolock(), CHANGE_WAIT, () -> LeaderErrors.DEADLINE);
    Optional<String> failure = runtime.lock().warning();
    if (failure.isPresent()) {
      throw system("The swarm was updated. " + failure.get());
    }
  }

  @Override
  public void onKeyFetched(String key) {
    runtime.lock().fetches().onFetched(key);
    CompletableFuture.delayedExecutor(
            KeyFetches.DELIVERY_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
        .execute(() -> loop.post(new NodeEvent.StateChanged()));
  }

  private static Supplier<Rejection> stillRunning(String change) {
    return () ->
        Rejection.unavailable(
            "The %s has not ended yet, and continues. \"docker info\" shows the result."
                .formatted(change));
  }

  private boolean tryAwait(NodeRequest request, Duration timeout) {
    try {
      await(request, timeout, () -> LeaderErrors.DEADLINE);
      return true;
    } catch (RejectedException _) {
      return false;
    }
  }

  private void await(NodeRequest request, Duration timeout, Supplier<Rejection> onTimeout) {
    try {
      loop.request(request).get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException _) {
      throw new RejectedException(onTimeout.get());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new RejectedException(onTimeout.get());
    } catch (ExecutionException e) {
      throw refusal(Objects.requireNonNullElse(e.getCause(), e));
    }
  }

  private static <T> T prepare(Callable<T> preparation) {
    try {
      return preparation.call();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new RejectedException(LeaderErrors.DEADLINE);
    } catch (Exception e) {
      throw refusal(e);
    }
  }

  /** Passes the failure's message on to the client: it is written for the operator. */
  private static RejectedException refusal(Throwable cause) {
    if (cause instanceof RejectedException rejected) {
      return rejected;
    }
    LOG.log(Level.WARNING, "a change of this node's membership failed", cause);
    return system(String.valueOf(cause.getMessage()));
  }
}
