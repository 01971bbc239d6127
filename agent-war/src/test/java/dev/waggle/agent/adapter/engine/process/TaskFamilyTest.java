package dev.waggle.agent.adapter.engine.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.adapter.engine.host.Proc;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class TaskFamilyTest {
  private static final String MARK = "TASK=1";
  private static final long INIT = 1;
  private static final long SHELL = 10;
  private static final long AGENT = 20;
  private static final long SUPERVISOR = 30;
  private static final long TASK = 31;

  private final Machine machine = new Machine();

  /** An in-memory /proc that records which pids were read. */
  private static final class Machine implements Proc {
    private record Process(long parent, long session, String environment) {}

    private final Map<Long, Process> processes = new HashMap<>();
    private final Set<Long> checkedAt = new TreeSet<>();

    void run(long pid, long parent, long session, String environment) {
      processes.put(pid, new Process(parent, session, environment));
    }

    @Override
    public Optional<String> read(long pid, String file) {
      checkedAt.add(pid);
      Process found = processes.get(pid);
      if (found == null) {
        return Optional.empty();
      }
      if (file.equals("environ")) {
        return Optional.of(found.environment() + "\0");
      }
      return Optional.of(
          file.equals("stat")
              ? "%d (sh) S %d 0 %d%s"
                  .formatted(pid, found.parent(), found.session(), " 0".repeat(20))
              : String.join(" ", childrenOf(pid)) + " ");
    }

    private List<String> childrenOf(long pid) {
      return processes.entrySet().stream()
          .filter(entry -> entry.getValue().parent() == pid)
          .map(entry -> Long.toString(entry.getKey()))
          .toList();
    }

    @Override
    public List<String> threads(long pid) {
      return List.of(Long.toString(pid));
    }
  }

  TaskFamilyTest() {
    machine.run(INIT, 0, INIT, "");
    machine.run(SHELL, INIT, SHELL, "");
    machine.run(AGENT, SHELL, SHELL, "");
    machine.run(SUPERVISOR, AGENT, SUPERVISOR, "");
    machine.run(TASK, SUPERVISOR, TASK, MARK);
    machine.run(32, TASK, TASK, MARK);
    machine.run(33, 32, 33, "CLEAN=1");
    machine.run(40, INIT, TASK, "CLEAN=1");
    machine.run(50, INIT, 50, MARK);
    machine.run(51, 50, 50, "CLEAN=1");
    machine.run(60, INIT, 60, "TASK=12");
    for (long other = 1_000; other < 3_000; other += 2) {
      machine.run(other, AGENT, other, "");
      machine.run(other + 1, other, other + 1, "TASK=" + other);
    }
  }

  private TaskFamily family() {
    return TaskFamily.of(machine, machine.stat(TASK).orElseThrow(), MARK, AGENT);
  }

  @Test
  void all_that_the_task_has_begun_is_found_and_nothing_else() {
    assertThat(family().runningPids(machine.stat(TASK)))
        .containsExactlyInAnyOrder(TASK, 32L, 33L, 40L, 50L, 51L);
  }

  /** Under {@code docker exec}, the parent process is outside the PID namespace. */
  @Test
  void orphans_are_found_where_the_agent_does_not_descend_from_the_first_process() {
    machine.run(SHELL, 0, SHELL, "");
    assertThat(family().runningPids(machine.stat(TASK)))
        .containsExactlyInAnyOrder(TASK, 32L, 33L, 40L, 50L, 51L);
  }

  /** The pid and session id of an exited process may have been reused. */
  @Test
  void once_the_first_process_has_ended_the_mark_alone_counts() {
    TaskFamily family = family();
    machine.processes.remove(TASK);
    machine.run(32, INIT, TASK, MARK);
    assertThat(family.runningPids(Optional.empty())).containsExactlyInAnyOrder(32L, 33L, 50L, 51L);
  }

  @Test
  void the_other_tasks_of_the_machine_are_not_checked() {
    assertThat(family().runningPids(machine.stat(TASK))).isNotEmpty();
    assertThat(machine.checkedAt).hasSizeLessThan(20);
  }
}
