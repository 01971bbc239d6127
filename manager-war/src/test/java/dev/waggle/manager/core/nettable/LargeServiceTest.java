package dev.waggle.manager.core.nettable;

import static dev.waggle.testing.NetworkFixtures.on;
import static dev.waggle.testing.NetworkFixtures.overlay;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.dispatch.ManagerMessage;
import dev.waggle.dispatch.ManagerMessage.Networks;
import dev.waggle.dispatch.lean.TableBase;
import dev.waggle.dispatch.network.MemberRow;
import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.NetworkedSwarm;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.ContainerStatus;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.task.TaskStatus;
import dev.waggle.node.Packing;
import java.time.Instant;
import java.util.HexFormat;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** What the table of a large service on two networks costs. */
class LargeServiceTest {
  private static final int TASKS = 2_500;

  private final SplittableRandom random = new SplittableRandom(1);
  private final NetworkedSwarm swarm = new NetworkedSwarm().with("n1", "n2", "n3");

  private void deploy() {
    swarm.create(overlay("front", "10.96.0.0/15"));
    swarm.create(overlay("back", "10.128.0.0/15"));
    swarm.create(on("web", TASKS, "front", "back"));
  }

  private Task running(Task task) {
    String container = HexFormat.of().toHexDigits(random.nextLong()).repeat(4);
    return task.withStatus(
        TaskStatus.of(Instant.EPOCH, TaskState.RUNNING, "started")
            .withContainerStatus(new ContainerStatus(container, 7, 0)));
  }

  @Test
  void a_task_takes_less_than_34_bytes_until_it_serves() {
    AtomicLong bytes = new AtomicLong();
    swarm.agent("n2").tap =
        (Networks table, TableBase base) ->
            bytes.addAndGet(
                EngineJson.log()
                    .toJsonBytes(Packing.lean(table, base).orElse(table), ManagerMessage.class)
                    .length);

    deploy();
    swarm.tasks("web").stream()
        .collect(Collectors.partitioningBy(task -> random.nextBoolean()))
        .values()
        .forEach(half -> swarm.write(draft -> half.forEach(task -> draft.put(running(task)))));

    assertThat(swarm.agent("n2").table.members())
        .hasSize(TASKS)
        .allMatch(row -> row.duty() == MemberRow.Duty.SERVING && row.names().size() == 2);
    assertThat(bytes.get() / TASKS).isBetween(22L, 33L);
  }
}
