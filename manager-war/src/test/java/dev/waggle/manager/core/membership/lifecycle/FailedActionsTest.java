package dev.waggle.manager.core.membership.lifecycle;

import static dev.waggle.manager.core.membership.lifecycle.Members.ALONE;
import static dev.waggle.manager.core.membership.lifecycle.Members.FORCE;
import static dev.waggle.manager.core.membership.lifecycle.Members.JOIN;
import static dev.waggle.manager.core.membership.lifecycle.Members.LEARNER;
import static dev.waggle.manager.core.membership.lifecycle.Members.LEAVE;
import static dev.waggle.manager.core.membership.lifecycle.Members.MANAGER;
import static dev.waggle.manager.core.membership.lifecycle.Members.WORKER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.membership.lifecycle.NodeAction.Mark;
import dev.waggle.manager.core.membership.lifecycle.NodeHarness.Client;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AskToJoin;
import dev.waggle.protocol.NodeIdentity;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Fails each action of a request in turn: alone, and with all later actions for a while. */
class FailedActionsTest {
  @TestFactory
  Stream<DynamicTest> init() {
    return inTurn(NodeHarness::new, Members.init(ALONE, new NodeHarness().facts.credentials));
  }

  @TestFactory
  Stream<DynamicTest> join_as_a_worker() {
    return inTurn(() -> invited(WORKER), JOIN);
  }

  @TestFactory
  Stream<DynamicTest> join_as_a_manager() {
    return inTurn(() -> invited(LEARNER), JOIN);
  }

  @TestFactory
  Stream<DynamicTest> force() {
    return inTurn(() -> new NodeHarness(MANAGER), FORCE);
  }

  @TestFactory
  Stream<DynamicTest> leave_of_a_worker() {
    return inTurn(() -> new NodeHarness(WORKER), LEAVE);
  }

  @TestFactory
  Stream<DynamicTest> leave_of_a_manager() {
    return inTurn(() -> new NodeHarness(MANAGER), LEAVE);
  }

  private static NodeHarness invited(NodeIdentity self) {
    NodeHarness node = new NodeHarness();
    node.on(AskToJoin.class, _ -> Members.granted(self, node.facts.credentials));
    return node;
  }

  /** A Mark is only a test hook, so it cannot fail. */
  private static boolean canFail(Object job) {
    return job instanceof NodeAction && !(job instanceof Mark);
  }

  private static Stream<DynamicTest> inTurn(Supplier<NodeHarness> nodes, NodeRequest request) {
    NodeHarness sound = nodes.get();
    sound.start();
    sound.forget();
    sound.request(request).assertSucceeded();
    Optional<NodeIdentity> done = sound.facts.identity();
    List<NodeAction> actions =
        sound.jobs(NodeAction.class).stream().filter(FailedActionsTest::canFail).toList();
    assertThat(actions).isNotEmpty();
    List<DynamicTest> tests = new ArrayList<>();
    for (int i = 0; i < actions.size(); i++) {
      int first = i;
      String name = i + " " + actions.get(i).getClass().getSimpleName();
      tests.add(
          DynamicTest.dynamicTest(name, () -> check(nodes.get(), request, n -> n == first, done)));
      tests.add(
          DynamicTest.dynamicTest(
              name + " and the rest", () -> check(nodes.get(), request, n -> n >= first, done)));
    }
    return tests.stream();
  }

  private static void check(
      NodeHarness node, NodeRequest request, LongPredicate fails, Optional<NodeIdentity> done) {
    node.start();
    Optional<NodeIdentity> before = node.facts.identity();
    AtomicLong actions = new AtomicLong();
    node.fail(job -> canFail(job) && fails.test(actions.getAndIncrement()));
    Client client = node.request(request);
    node.pass(2);
    node.fail(_ -> false);
    node.pass(30);

    node.assertWhole();
    // A log copy that cannot be deleted stays until the next forced new cluster.
    boolean lasting = fails.test(Long.MAX_VALUE);
    if (node.jobs(NodeAction.DropLogCopy.class).isEmpty() || !lasting) {
      assertThat(node.facts.logCopy).isEmpty();
    }
    assertThat(client.replies()).hasSize(1);
    if (client.replies().getFirst().isEmpty()) {
      assertThat(node.facts.identity()).isEqualTo(done);
    } else {
      assertThat(client.failure()).hasMessage("broken");
      assertThat(node.facts.identity()).isIn(before, done);
    }
  }
}
