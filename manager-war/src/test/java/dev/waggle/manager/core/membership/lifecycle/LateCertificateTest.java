package dev.waggle.manager.core.membership.lifecycle;

import static dev.waggle.manager.core.membership.lifecycle.Members.FORCE;
import static dev.waggle.manager.core.membership.lifecycle.Members.JOIN;
import static dev.waggle.manager.core.membership.lifecycle.Members.LEARNER;
import static dev.waggle.manager.core.membership.lifecycle.Members.LEAVE;
import static dev.waggle.manager.core.membership.lifecycle.Members.MANAGER;
import static dev.waggle.manager.core.membership.lifecycle.Members.ROOT;
import static dev.waggle.manager.core.membership.lifecycle.Members.WORKER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AskToJoin;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.NextCertificate;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.TryCertificate;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.NodeCredentials;
import dev.waggle.protocol.NodeIdentity;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class LateCertificateTest {
  private NodeHarness node = new NodeHarness();

  @Test
  void a_certificate_that_arrives_after_a_leave_and_a_new_join_is_dropped() {
    for (Class<?> late : List.of(NextCertificate.class, TryCertificate.class)) {
      renewUntil(late, WORKER, LEARNER);
      node.request(LEAVE).assertSucceeded();
      NodeIdentity next = WORKER.withNodeId(new NodeId("n".repeat(25)));
      node.on(AskToJoin.class, _ -> Members.granted(next, node.facts.credentials));
      node.request(JOIN).assertSucceeded();
      assertDropped(late);
    }
  }

  @Test
  void a_certificate_that_arrives_after_a_force_is_dropped() {
    for (Class<?> late : List.of(NextCertificate.class, TryCertificate.class)) {
      renewUntil(late, MANAGER, WORKER);
      node.request(FORCE).assertSucceeded();
      assertDropped(late);
    }
  }

  /** Starts a renewal that changes {@code self} to {@code next}, and blocks it at {@code late}. */
  private void renewUntil(Class<?> late, NodeIdentity self, NodeIdentity next) {
    node = new NodeHarness(self);
    node.start();
    node.on(
        NextCertificate.class,
        ask -> Members.issued(next, node.facts.now, ROOT).filter(_ -> ask.self().equals(self)));
    node.hold(late);
    node.jump(Duration.ofDays(75));
  }

  private void assertDropped(Class<?> late) {
    NodeIdentity self = node.self();
    NodeCredentials held = node.facts.credentials;
    node.release(late);
    assertThat(node.self()).isEqualTo(self);
    assertThat(node.facts.credentials).isEqualTo(held);
    assertThat(node.wasCancelled(late)).isTrue();
    node.assertWhole();
  }
}
