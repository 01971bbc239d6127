package dev.waggle.manager.app.manager;

import static dev.waggle.manager.core.Clusters.cluster;
import static dev.waggle.manager.core.Clusters.clusterWith;
import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.nodeId;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.waggle.manager.core.agents.dispatch.ProbeRequest;
import dev.waggle.manager.core.agents.dispatch.ProbeResult;
import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.StateReducer;
import dev.waggle.manager.core.state.Transaction;
import dev.waggle.manager.core.state.decision.Outcome;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A follower tracks its last Raft contact with each manager, and uses that once it leads. */
class FormerLeaderTest {
  private static final NodeId M1 = nodeId("m1");
  private static final NodeId M2 = nodeId("m2");
  private static final long TERM = 2;
  private static final Duration BUDGET = Duration.ofSeconds(30);

  private final AtomicLong clock = new AtomicLong(TimeUnit.HOURS.toNanos(1));
  private final BlockingQueue<ProbeRequest> probes = new LinkedBlockingQueue<>();
  private volatile long checkedAt;
  private volatile Set<NodeId> answering = Set.of(M1, M2);
  private volatile ClusterState state =
      clusterWith(cluster(), node("m1"), () -> Stream.of(answeringProbes(node("m2").build())));
  private final ControlLoop control =
      new ControlLoop(
          M1,
          this::commit,
          why -> {
            throw new AssertionError(why);
          },
          new Peers(),
          clock::get);

  private final class Peers implements ControlLoop.Peers {
    @Override
    public Set<NodeId> reachableByRaft() {
      checkedAt = clock.get();
      return answering;
    }

    @Override
    public void probe(List<ProbeRequest> requests, Consumer<ProbeResult> result) {
      probes.addAll(requests);
    }
  }

  private static Node answeringProbes(Node node) {
    return node.withBookkeeping(
        node.bookkeeping().withProbe(new Node.ProbeTarget("192.0.2.2:2377", true)));
  }

  private void commit(Transaction tx, Consumer<Outcome> whenDone) {
    Applied applied = StateReducer.apply(state, state.appliedIndex() + 1, TERM, tx);
    state = applied.state();
    control.onApplied(applied);
    whenDone.accept(new Outcome.Committed(state.appliedIndex()));
  }

  @AfterEach
  void end() {
    control.close();
  }

  /** Advances one second and waits until the control thread has polled the reachable managers. */
  private void second() {
    long then = clock.addAndGet(TimeUnit.SECONDS.toNanos(1));
    control.post(() -> {});
    await().atMost(BUDGET).until(() -> checkedAt >= then);
  }

  private void leads() {
    control.onLeading(TERM);
    CompletableFuture<Void> leads = new CompletableFuture<>();
    control.post(() -> leads.complete(null));
    LeadingControl.got(leads);
  }

  /** A probe needs three seconds without a heartbeat, and this manager has led for only two. */
  @Test
  void the_silence_of_the_former_leader_counts_from_before_this_one_led() throws Exception {
    control.onRestored(state);
    control.start();
    second();
    answering = Set.of(M1);
    for (int i = 0; i < 5; i++) {
      second();
    }
    leads();
    second();
    second();
    ProbeRequest asked = probes.poll(BUDGET.toSeconds(), TimeUnit.SECONDS);
    assertThat(asked).as("a probe of the one that was not heard").isNotNull();
    assertThat(asked.node()).isEqualTo(M2);
  }
}
