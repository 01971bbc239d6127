package dev.waggle.manager.app.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.app.Identities;
import dev.waggle.manager.core.membership.lifecycle.MemoryNode;
import dev.waggle.manager.core.membership.lifecycle.NodeAction;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Save;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Wipe;
import dev.waggle.manager.core.membership.lifecycle.NodeEvent;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AgentHoldsAnything;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.ReadAgentReport;
import dev.waggle.manager.core.membership.lifecycle.NodeRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class NodeLoopTest {
  private static final Duration BUDGET = Duration.ofMinutes(1);
  private static final NodeRequest LEAVE = new NodeRequest.Leave(false);
  private static final NodeRequest CLEAN = new NodeRequest.AwaitCleanHost();

  private final MemoryNode node = new MemoryNode(Optional.of(Identities.WORKER));
  private final CompletableFuture<Boolean> hanging = new CompletableFuture<>();
  private final CompletableFuture<Boolean> interrupted = new CompletableFuture<>();

  /** Returns a loop that runs {@code trouble} before the first action or query of that kind. */
  private NodeLoop loop(Class<?> kind, Runnable trouble) {
    AtomicBoolean first = new AtomicBoolean(true);
    Consumer<Object> before =
        job -> {
          if (kind.isInstance(job) && first.getAndSet(false)) {
            trouble.run();
          }
        };
    Consumer<NodeAction> perform =
        action -> {
          before.accept(action);
          node.perform(action);
        };
    NodeLoop.Answers answers =
        query -> {
          before.accept(query);
          return node.answer(query);
        };
    return new NodeLoop(node, new NodeLoop.Adapters(_ -> {}, perform, answers));
  }

  private static void error() {
    throw new NoClassDefFoundError("for this test");
  }

  private void hang() {
    hanging.complete(true);
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException _) {
      interrupted.complete(true);
      Thread.currentThread().interrupt();
    }
  }

  private static void assertFails(CompletableFuture<Void> answer, String words) {
    assertThat(answer)
        .failsWithin(BUDGET)
        .withThrowableOfType(ExecutionException.class)
        .withMessageContaining(words);
  }

  @Test
  void an_error_in_a_query_is_not_the_end() {
    try (NodeLoop loop = loop(AgentHoldsAnything.class, NodeLoopTest::error)) {
      assertFails(loop.request(CLEAN), "for this test");
      assertThat(loop.request(CLEAN)).succeedsWithin(BUDGET);
    }
  }

  @Test
  void an_error_in_an_action_is_not_the_end() {
    try (NodeLoop loop = loop(Save.class, NodeLoopTest::error)) {
      assertFails(loop.request(LEAVE), "for this test");
      assertThat(loop.request(LEAVE)).succeedsWithin(BUDGET);
    }
  }

  @Test
  void a_hanging_query_does_not_hold_up_a_leave() {
    try (NodeLoop loop = loop(ReadAgentReport.class, this::hang)) {
      loop.post(new NodeEvent.TimePassed());
      assertThat(hanging).succeedsWithin(BUDGET);

      assertThat(loop.request(LEAVE)).succeedsWithin(BUDGET);
      assertThat(node.identity()).isEmpty();
      assertThat(interrupted).succeedsWithin(BUDGET);
    }
  }

  @Test
  void close_answers_waiting_clients_and_later_ones() {
    NodeLoop loop = loop(Wipe.class, this::hang);
    List<CompletableFuture<Void>> waiting;
    try (loop) {
      waiting = List.of(loop.request(LEAVE), loop.request(CLEAN));
      assertThat(hanging).succeedsWithin(BUDGET);
    }

    waiting.forEach(answer -> assertFails(answer, "This node is stopping"));
    assertFails(loop.request(LEAVE), "This node is stopping");
  }
}
