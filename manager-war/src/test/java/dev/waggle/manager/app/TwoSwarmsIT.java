package dev.waggle.manager.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.waggle.manager.core.commands.node.NodeCommands;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.membership.cluster.EpochRule;
import dev.waggle.manager.core.membership.cluster.LocalSwarm.State;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.spec.Role;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.service.ServiceMode;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.protocol.Epoch;
import dev.waggle.protocol.NodeIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A manager returns to a swarm that continued without it, or meets a manager that forced a new
 * cluster. Uses real directories, TLS, gates and logs on loopback.
 */
class TwoSwarmsIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final List<LoopbackNode> nodes = new ArrayList<>();
  private Path dir;
  private LoopbackNode first;
  private LoopbackNode second;
  private LoopbackNode third;

  @BeforeEach
  void three_managers() throws IOException {
    dir = Files.createTempDirectory("wgl");
    first = tracked(new LoopbackNode(dir, "m1").start());
    first.init(false);
    second = joined("m2", 2);
    third = joined("m3", 3);
  }

  private LoopbackNode tracked(LoopbackNode node) {
    nodes.add(node);
    return node;
  }

  private LoopbackNode joined(String name, int voters) {
    LoopbackNode node = tracked(new LoopbackNode(dir, name).start());
    node.join(first, Role.MANAGER);
    await().atMost(TIMEOUT).until(() -> first.current().log().voters().size() == voters);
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

  private static LoopbackNode leaderOf(LoopbackNode... managers) {
    return await()
        .atMost(TIMEOUT)
        .until(
            () -> Stream.of(managers).filter(node -> node.current().thisNodeLeads()).findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  /** Writes acknowledged by two managers must survive the third one forcing a new cluster. */
  @Test
  void managers_that_have_a_leader_go_on_whatever_was_made_anew_apart_from_them() {
    assertThatThrownBy(() -> second.init(true))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("has a leader");
    assertThat(second.identity().orElseThrow().epoch().count()).as("nothing changed").isEqualTo(1);
    second.close();
    third.close();
    first.init(true);
    Epoch made = first.identity().orElseThrow().epoch();
    first.close();
    second = tracked(second.restarted());
    third = tracked(third.restarted());
    leaderOf(second, third)
        .current()
        .submit(
            ServiceCommands.create(
                ServiceSpec.of(
                    "kept",
                    TaskSpec.of(ContainerSpec.EMPTY.withImage("alpine")),
                    ServiceMode.Replicated.ONE),
                Optional.empty()));

    first = tracked(first.restarted()); // the partition heals

    for (LoopbackNode node : List.of(first, second, third)) {
      await()
          .atMost(TIMEOUT)
          .untilAsserted(() ->
              assertThat(node.local().warnings())
                  .singleElement()
                  .asString()
                  .contains("split in two"));
      assertThat(node.local().state()).isEqualTo(State.ACTIVE);
    }
    second.close();
    third.close();
    second = tracked(second.restarted());
    third = tracked(third.restarted());
    assertThat(leaderOf(second, third).current().read().services().size()).isEqualTo(1);
    assertThat(List.of(second, third))
        .extracting(LoopbackNode::identity)
        .extracting(Optional::orElseThrow)
        .extracting(NodeIdentity::foreignEpochs)
        .containsOnly(List.of(made));
  }

  @Test
  void a_manager_that_was_removed_while_it_was_off_says_so() {
    NodeId removed = third.id();
    third.close();
    new Swarm(List.of(first, second)).wanted(removed, Role.WORKER);
    await()
        .atMost(TIMEOUT)
        .ignoreExceptionsInstanceOf(RejectedException.class)
        .until(() ->
            leaderOf(first, second)
                .current()
                .submit(NodeCommands.remove(removed.value(), true))
                .equals(removed));

    third = tracked(third.restarted());

    await().atMost(TIMEOUT).until(() -> third.local().state() == State.ERROR);
    assertThat(third.local().error()).isEqualTo(EpochRule.REMOVED);
    assertThatThrownBy(() -> third.current().read()).hasMessageContaining(EpochRule.REMOVED);
  }
}
