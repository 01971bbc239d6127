package dev.waggle.manager.app.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.dispatch.NodeIdentity;
import dev.waggle.dispatch.RaftSeat;
import dev.waggle.manager.app.Identities;
import dev.waggle.manager.core.cluster.LocalSwarm;
import dev.waggle.node.AgentDirectory;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeLifecycleTest {
  @TempDir private Path directory;
  private boolean machineAnswers;

  /** The network interfaces of a machine cannot be read at any moment. */
  @Test
  void a_node_that_works_has_no_error_because_one_look_failed() throws Exception {
    ExecutorService thread = Executors.newSingleThreadExecutor();
    try (LoneNode node = new LoneNode(directory)) {
      node.runtime().replaced(Identities.WORKER);
      NodeLifecycle lifecycle = lifecycle(node.runtime(), thread);

      lifecycle.look();
      LocalSwarm troubled = node.runtime().local();
      machineAnswers = true;
      lifecycle.look();

      assertThat(troubled.state()).isEqualTo(LocalSwarm.State.ACTIVE);
      assertThat(troubled.error()).isEmpty();
      assertThat(troubled.warnings()).singleElement().asString().contains("No such device");
      assertThat(node.runtime().local().warnings()).isEmpty();
    } finally {
      thread.shutdown();
    }
  }

  @Test
  void a_manager_is_in_its_swarm_and_starting_before_its_log_is_open() throws Exception {
    beforeItResumes(
        Identities.MANAGER.withSeat(new RaftSeat(Identities.SELF + ".1", List.of())),
        runtime -> {
          assertThat(runtime.local().state()).isEqualTo(LocalSwarm.State.PENDING);
          assertThat(runtime.current().isStarting()).isTrue();
          runtime.status().stopped("the log is damaged");
          assertThat(runtime.current().isStarting()).isFalse();
        });
  }

  @Test
  void a_worker_is_in_its_swarm_at_once_and_nobody_waits_for_it() throws Exception {
    beforeItResumes(
        Identities.WORKER,
        runtime -> {
          assertThat(runtime.local().pingWord()).isEqualTo("active/worker");
          assertThat(runtime.swarm()).contains(Identities.WORKER.clusterId());
          assertThat(runtime.current().isStarting()).isFalse();
        });
  }

  private void beforeItResumes(NodeIdentity self, Consumer<NodeRuntime> check) throws Exception {
    ExecutorService thread = Executors.newSingleThreadExecutor();
    thread.submit(() -> new CountDownLatch(1).await(1, TimeUnit.HOURS));
    try (LoneNode node = new LoneNode(directory)) {
      node.home().save(self);
      lifecycle(node.runtime(), thread).resume(Optional.empty());
      check.accept(node.runtime());
    } finally {
      thread.shutdownNow();
    }
  }

  private NodeLifecycle lifecycle(NodeRuntime runtime, ExecutorService thread) {
    AddressWatch addresses =
        new AddressWatch(
            runtime,
            self -> {
              if (!machineAnswers) {
                throw new IllegalStateException("No such device");
              }
              return self.listeners();
            },
            doors -> false,
            new LeaderAdmission(runtime),
            (self, doors) -> true);
    return new NodeLifecycle(
        runtime,
        new NodeLifecycle.Ways(null, null, null, null, null, null, null, addresses),
        new AgentReadiness(new AgentDirectory(directory)),
        thread);
  }
}
