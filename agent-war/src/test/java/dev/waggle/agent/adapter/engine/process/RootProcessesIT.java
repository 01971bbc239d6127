package dev.waggle.agent.adapter.engine.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.waggle.agent.adapter.engine.Engine;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.agent.adapter.engine.host.OwnUser;
import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.task.ContainerView.Phase;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.testing.SmallDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of the process runtime that need root. {@link ProcessEngineTest} has the rest. */
class RootProcessesIT {
  /** Keeps writing when the disk is full, and fails if its output pipe is closed. */
  private static final String LOUD_THEN_SEVEN =
      "head -c 1000000 /dev/zero && sleep 1 && head -c 1000000 /dev/zero && exit 7";

  @TempDir Path data;

  private static ContainerSpec shell(String script) {
    return ContainerSpec.of("alpine").withCommand(List.of("sh", "-c", script));
  }

  private static AssignedTask task(ContainerSpec spec) {
    return TestTasks.assigned(2, TaskState.RUNNING, spec);
  }

  @Test
  void a_host_without_setpriv_is_told_what_helps() {
    assumeTrue(OwnUser.isRoot(), "only root changes its tasks' user");
    Path missing = data.resolve("setpriv");
    AssignedTask nobodys = task(shell("exit 0"));
    assertThatThrownBy(() -> new ProcessLaunch(nobodys, "host", missing).command())
        .isInstanceOf(EngineFailure.Fatal.class)
        .hasMessageContainingAll(missing + " is missing", "install util-linux", "--user root");
    AssignedTask roots = task(shell("exit 0").withUser(Optional.of("root")));
    assertThat(new ProcessLaunch(roots, "host", missing).command()).endsWith("exit 0");
  }

  /** Raises the node's OOM score, because root may lack the capability to lower it. */
  @Test
  void a_task_does_not_inherit_the_nodes_oom_score() {
    Engine engine =
        new ProcessEngine(data.resolve("tasks"), "boot", List.of("choom", "-n", "50", "--"));
    AssignedTask task = task(shell("exit $((7 + $(cat /proc/self/oom_score_adj)))"));
    TaskRef ref = TaskRef.of(task);
    engine.create(task);
    engine.start(task);
    await().until(() -> engine.inspect(ref).orElseThrow().phase() == Phase.EXITED);
    assertThat(engine.inspect(ref).orElseThrow().exitCode()).isEqualTo(7);
  }

  @Test
  void on_a_full_disk_a_task_loses_output_and_nothing_else() throws IOException {
    try (SmallDisk disk = SmallDisk.mount(data.resolve("small"), 256)) {
      Engine engine = new ProcessEngine(disk.path().resolve("tasks"), "boot");
      AssignedTask task = task(shell(LOUD_THEN_SEVEN));
      TaskRef ref = TaskRef.of(task);
      engine.create(task);
      engine.start(task);
      await().until(() -> engine.inspect(ref).orElseThrow().phase() == Phase.EXITED);
      assertThat(engine.inspect(ref).orElseThrow().exitCode()).isEqualTo(7);
    }
  }

  /** Without an inode the file that follows a rotation cannot be created. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void output_is_kept_again_when_the_disk_has_room_and_the_gap_is_marked(boolean noInodes)
      throws IOException {
    Path steps = Files.createDirectory(data.resolve("steps"));
    String script =
        """
        cd %s; step() { touch $1.reached; until [ -e $1 ]; do sleep 0.05; done; }
        echo before; step fill; head -c 1000000 /dev/zero; step free
        until [ -e end ]; do echo after; sleep 0.05; done\
        """
            .formatted(steps);
    try (SmallDisk disk = SmallDisk.mount(data.resolve("small"), 256)) {
      Engine engine = new ProcessEngine(disk.path().resolve("tasks"), "boot");
      AssignedTask task = task(shell(script).withUser(Optional.of("root")));
      Path log = disk.path().resolve("tasks/" + task.task().id() + "/stdout.log");
      engine.create(task);
      engine.start(task);
      await().until(() -> log.toFile().length() > 0);
      disk.fill();
      if (noInodes) {
        Files.move(log, log.resolveSibling("stdout.log.1"));
        disk.useUpInodes();
      }
      Files.createFile(steps.resolve("fill"));
      await().until(() -> Files.exists(steps.resolve("free.reached")));
      disk.free();
      Files.createFile(steps.resolve("free"));

      try {
        await()
            .ignoreException(NoSuchFileException.class)
            .until(() -> Files.readString(log).contains("after\nafter\n"));
      } finally {
        Files.createFile(steps.resolve("end"));
      }
      await().until(() -> engine.inspect(TaskRef.of(task)).orElseThrow().phase() == Phase.EXITED);
      assertThat(Files.readString(log))
          .containsOnlyOnce("\nwaggle: output is missing here: the node could not write it\n")
          .doesNotContain("\nfter");
    }
  }
}
