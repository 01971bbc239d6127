package dev.waggle.manager.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.waggle.manager.adapter.security.NodeCertificate;
import dev.waggle.manager.core.commands.node.NodeCommands;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.spec.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A swarm that was off until its certificates expired must recover automatically. */
class EndedCertificatesIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final AtomicReference<Instant> now = new AtomicReference<>(Instant.now());
  private final List<LoopbackNode> nodes = new ArrayList<>();
  private Path dir;

  @BeforeEach
  void one_manager() throws IOException {
    dir = Files.createTempDirectory("wgl");
    started("m1").init(false);
  }

  private LoopbackNode started(String name) {
    InstantSource clock = now::get;
    LoopbackNode node = new LoopbackNode(dir, name, "127.0.0.1", clock).start();
    nodes.add(node);
    return node;
  }

  @AfterEach
  void end() throws IOException {
    nodes.forEach(LoopbackNode::close);
    try (Stream<Path> files = Files.walk(dir)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    }
  }

  private void offForAYear() {
    nodes.forEach(LoopbackNode::close);
    now.updateAndGet(then -> then.plus(Duration.ofDays(365)));
  }

  private void awaitValid(LoopbackNode node) {
    await(node.directory() + " has a certificate that is valid")
        .atMost(TIMEOUT)
        .until(() ->
            NodeCertificate.of(node.dataDirectory().credentials().orElseThrow())
                .validUntil()
                .isAfter(now.get()));
  }

  @Test
  void a_single_manager_gives_itself_the_next_certificate() {
    offForAYear();
    nodes.set(0, nodes.get(0).restarted());

    awaitValid(nodes.get(0));
    started("w1").join(nodes.get(0), Role.WORKER);
  }

  @Test
  void managers_find_a_leader_and_a_worker_is_renewed_by_it() {
    started("m2").join(nodes.get(0), Role.MANAGER);
    started("w1").join(nodes.get(0), Role.WORKER);
    offForAYear();
    nodes.replaceAll(LoopbackNode::restarted);

    nodes.forEach(this::awaitValid);
    await()
        .atMost(TIMEOUT)
        .until(() ->
            nodes.stream()
                .limit(2)
                .allMatch(manager -> manager.current().log().reachable().size() == 2));
  }

  /** Two of three would be a majority of the old swarm. */
  @Test
  void managers_without_which_the_swarm_was_made_anew_hear_of_it_though_it_forgot_them() {
    started("m2").join(nodes.get(0), Role.MANAGER);
    started("m3").join(nodes.get(0), Role.MANAGER);
    List<NodeId> others = List.of(nodes.get(1).id(), nodes.get(2).id());
    offForAYear();
    LoopbackNode left = nodes.get(0).restarted();
    nodes.set(0, left);
    left.init(true);
    awaitValid(left);
    others.forEach(other -> left.current().submit(NodeCommands.remove(other.value(), true)));

    nodes.replaceAll(node -> node == left ? left : node.restarted());
    for (LoopbackNode other : nodes.subList(1, 3)) {
      await().atMost(TIMEOUT).until(() -> !other.local().error().isEmpty());
      assertThat(other.current().group()).isEmpty();
    }
    assertThat(left.current().log().voters()).hasSize(1);
  }
}
