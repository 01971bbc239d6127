package dev.waggle.agent.adapter.engine.process;

import dev.waggle.agent.adapter.engine.host.Proc;
import dev.waggle.agent.adapter.engine.host.ProcStat;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * All processes of one task, found from its own ones, so that the cost does not grow with what else
 * the machine runs. A process that has lost its parent is now a child of one of the task's
 * ancestors, as a rule of the machine's first process; the task's mark or session tells it.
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
   * To be asked for while something of the task runs.
   *
   * @param member a process of the task, or its supervisor
   * @param mark a variable, with its value, that processes of this task alone have
   * @param agent the pid of this JVM, below which all supervisors are: it adopts nobody, unless it
   *     is the machine's first process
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
      ancestors.add(FIRST_PROCESS); // it adopts also where somebody outside started the agent
    }
    return new TaskFamily(proc, mark, ancestors);
  }

  /**
   * Those that run now.
   *
   * @param leader the task's first process; empty once it has ended, when its number may be
   *     another's
   */
  Set<Long> running(Optional<ProcStat> leader) {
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
