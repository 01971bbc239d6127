package dev.waggle.agent.adapter.engine.process;

import dev.waggle.agent.adapter.engine.host.Proc;
import dev.waggle.agent.adapter.engine.host.ProcStat;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Finds all processes of one task by walking the process tree instead of scanning the machine. An
 * orphan is adopted by one of the task's ancestors, usually PID 1. It is recognized there by the
 * task's session or marker variable.
 */
final class TaskFamily {
  private static final long FIRST_PROCESS = 1;

  private final Proc proc;
  private final String mark;
  private final List<Long> ancestors;

  private TaskFamily(Proc proc, String mark, List<Long> ancestors) {
    this.proc = proc;
    this.mark = mark;
    this.ancestors = ancestors;
  }

  /**
   * Records the task's ancestors. Call it while a process of the task still runs.
   *
   * @param member a process of the task, or its supervisor
   * @param mark a variable, with its value, that processes of this task alone have
   * @param agent this JVM's pid. It is skipped, since it adopts no orphans unless it is PID 1.
   */
  static TaskFamily of(Proc proc, ProcStat member, String mark, long agent) {
    List<Long> ancestors = new ArrayList<>();
    Optional<ProcStat> next = proc.stat(member.parent());
    while (next.isPresent() && !ancestors.contains(next.get().pid())) {
      long pid = next.get().pid();
      if (pid != agent || pid == FIRST_PROCESS) {
        ancestors.add(pid);
      }
      next = proc.stat(next.get().parent());
    }
    if (!ancestors.contains(FIRST_PROCESS)) {
      ancestors.add(FIRST_PROCESS); // it adopts orphans even if it is not an ancestor of the agent
    }
    return new TaskFamily(proc, mark, ancestors);
  }

  /**
   * Returns the pids of the task's running processes.
   *
   * @param leader the task's first process; empty after its exit, because its pid may be reused
   */
  Set<Long> runningPids(Optional<ProcStat> leader) {
    Set<Long> found = new LinkedHashSet<>();
    leader.ifPresent(first -> addWithDescendants(first.pid(), found));
    for (long ancestor : ancestors) {
      for (long child : proc.children(ancestor)) {
        if (!found.contains(child) && (isInSession(child, leader) || isMarked(child))) {
          addWithDescendants(child, found);
        }
      }
    }
    return found;
  }

  private void addWithDescendants(long pid, Set<Long> found) {
    if (found.add(pid)) {
      proc.children(pid).forEach(child -> addWithDescendants(child, found));
    }
  }

  private boolean isInSession(long pid, Optional<ProcStat> leader) {
    return leader
        .filter(first -> proc.stat(pid).filter(p -> p.session() == first.pid()).isPresent())
        .isPresent();
  }

  private boolean isMarked(long pid) {
    return ("\0" + proc.read(pid, "environ").orElse("")).contains("\0" + mark + "\0");
  }
}
