package dev.waggle.manager.core.deciders.policy;

import static dev.waggle.manager.core.Clusters.service;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.TaskState;
import java.lang.management.ManagementFactory;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Measures work in allocated bytes, which do not depend on machine load. */
class DirtySlotsTest {
  private final PolicyWorld world = new PolicyWorld();

  @Test
  void a_failed_task_costs_a_large_service_what_it_costs_a_small_one() {
    world.deploy(
        Specs.spec(service("db").replicas(500)),
        Specs.spec(service("small").replicas(3)),
        Specs.spec(service("large").replicas(1_000), "depends-on=db"));
    world.pass(30);
    assertThat(world.running("large")).hasSize(1_000);
    bytesOfAFailureIn("large"); // loads the classes

    assertThat(bytesOfAFailureIn("large")).isLessThan(2 * bytesOfAFailureIn("small"));
  }

  private long bytesOfAFailureIn(String service) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    List<Task> running = world.running(service);
    long[] bytes = {0};
    world.aroundDeciders(deciding -> {
      bytes[0] -= threads.getCurrentThreadAllocatedBytes();
      deciding.run();
      bytes[0] += threads.getCurrentThreadAllocatedBytes();
    });
    world.end(running.subList(0, 1), TaskState.FAILED);
    world.pass(7);
    assertThat(world.running(service)).hasSameSizeAs(running).doesNotContain(running.getFirst());
    return bytes[0];
  }
}
