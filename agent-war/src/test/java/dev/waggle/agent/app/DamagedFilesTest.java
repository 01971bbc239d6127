package dev.waggle.agent.app;

import static dev.waggle.agent.core.TestTasks.NODE;
import static dev.waggle.agent.core.TestTasks.SWARM;
import static dev.waggle.agent.core.TestTasks.assigned;
import static dev.waggle.agent.core.TestTasks.fence;
import static dev.waggle.agent.core.TestTasks.id;
import static dev.waggle.agent.core.TestTasks.local;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.adapter.store.LocalTaskStore;
import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.node.Effect;
import dev.waggle.agent.core.node.NodeTasks;
import dev.waggle.agent.core.node.Tick;
import dev.waggle.agent.core.task.ContainerView;
import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.agent.core.task.StepOutcome;
import dev.waggle.agent.core.task.TaskAction;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.AssignmentSet;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.ManagerAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Damages one file at a time while the agent is stopped. After a restart, the agent must neither
 * stop a task's container nor report it as ended.
 */
class DamagedFilesTest {
  private static final int BYTES_OF_EACH = 60;

  @TempDir Path data;
  private final SplittableRandom random = new SplittableRandom(4);

  private void write() {
    LocalTaskStore store = new LocalTaskStore(data);
    store.put(
        List.of(
            local(1, TaskState.RUNNING, TaskState.RUNNING),
            local(2, TaskState.RUNNING, TaskState.RUNNING)));
    store.putFence(Optional.of(fence(3, 40)));
    store.putManagers(List.of(new ManagerAddress(NODE, "10.0.0.1:2377")));
    store.putRuntime("docker");
  }

  /** Writes format 1, which has no checksums and no copy of the fence. */
  private void writeFirstForm() throws IOException {
    write();
    Files.delete(data.resolve("agent/fence.copy.json"));
    for (Path file : files()) {
      String text = Files.readString(file).strip();
      Files.writeString(
          file,
          text.replace("{\"Format\":2,", "{\"Format\":1,")
              .replaceFirst(",\"Sum\":\"\\w+\"}$", "}"));
    }
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> all = Files.walk(data)) {
      return all.filter(Files::isRegularFile).sorted().toList();
    }
  }

  @Test
  void a_damaged_file_stops_no_container() throws IOException {
    write();
    assertThat(files()).hasSize(6);
    damageEach(true);
  }

  @Test
  void nor_does_one_of_the_first_form() throws IOException {
    writeFirstForm();
    assertThat(new LocalTaskStore(data).tasks()).as("it opens whole").hasSize(2);
    assertThat(new LocalTaskStore(data).fence()).contains(fence(3, 40));
    writeFirstForm();
    damageEach(false);
  }

  private void damageEach(boolean summed) throws IOException {
    for (Path file : files()) {
      byte[] whole = Files.readAllBytes(file);
      for (int i = 0; i < BYTES_OF_EACH; i++) {
        int at = random.nextInt(whole.length);
        byte mask = (byte) (1 << random.nextInt(8));
        damage(
            file,
            whole,
            summed,
            "byte " + at + " xor " + mask,
            b -> {
              b[at] ^= mask;
              return b;
            });
      }
      damage(file, whole, summed, "cut short", b -> Arrays.copyOf(b, b.length / 2));
      damage(file, whole, summed, "empty", _ -> new byte[0]);
      damage(file, whole, summed, "zeros", b -> new byte[b.length]);
    }
  }

  private void damage(
      Path file, byte[] whole, boolean summed, String how, UnaryOperator<byte[]> change)
      throws IOException {
    byte[] damaged = change.apply(whole.clone());
    Files.write(file, damaged);
    try {
      LocalTaskStore store = new LocalTaskStore(data);
      Optional<Fence> highest = store.fence();
      if (summed) {
        assertThat(highest).as("%s: %s", file, how).contains(fence(3, 40));
      }
      NodeTasks tasks = new NodeTasks(highest, store.tasks());
      assertThat(StoredTaskOwner.of(tasks, Optional.of(TestTasks.worker(MANAGER)), _ -> false))
          .isEqualTo(StoredTaskOwner.OURS);
      assertThat(whatBecomesOf(tasks)).as("%s: %s", file, how).isEmpty();
    } finally {
      Files.write(file, whole);
    }
  }

  private static final ManagerAddress MANAGER = new ManagerAddress(NODE, "10.0.0.1:2377");

  /** Returns the container actions and reported task ends, through the first assignment set. */
  private static List<Object> whatBecomesOf(NodeTasks tasks) {
    Tick now = new Tick(0, TestTasks.THEN);
    Deque<Effect> effects = new ArrayDeque<>(tasks.dropForeign(NODE, SWARM));
    effects.addAll(tasks.tick(now));
    effects.addAll(tasks.onListed(Set.of(id(1), id(2))));
    List<Object> done = new ArrayList<>(carriedOut(tasks, effects, now));
    AssignmentSet wanted =
        new AssignmentSet(
            fence(3, 41),
            1,
            List.of(assigned(1, TaskState.RUNNING), assigned(2, TaskState.RUNNING)),
            List.of(),
            List.of(),
            Optional.empty());
    effects.addAll(tasks.assign(wanted, now));
    done.addAll(carriedOut(tasks, effects, now));
    tasks.tasks().values().stream()
        .filter(task -> task.id().equals(id(1)) || task.id().equals(id(2)))
        .filter(task -> task.state().isAfter(TaskState.RUNNING))
        .forEach(done::add);
    return done;
  }

  private static List<Effect> carriedOut(NodeTasks tasks, Deque<Effect> effects, Tick now) {
    List<Effect> harm = new ArrayList<>();
    while (!effects.isEmpty()) {
      Effect effect = effects.remove();
      if (effect instanceof Effect.RemoveStray || effect instanceof Effect.RemoveOrphan) {
        harm.add(effect);
      } else if (effect instanceof Effect.Begin begin) {
        if (begin.action() instanceof TaskAction.Stop
            || begin.action() instanceof TaskAction.Remove) {
          harm.add(effect);
        }
        effects.addAll(tasks.onOutcome(begin.task().id(), begin.action(), seen(begin.task()), now));
      }
    }
    return harm;
  }

  /** The engine has the containers of both tasks, and no others. */
  private static StepOutcome seen(LocalTask task) {
    boolean runs = task.id().equals(id(1)) || task.id().equals(id(2));
    return runs ? StepOutcome.done(ContainerView.running("c", 7)) : StepOutcome.done();
  }
}
