package dev.waggle.manager.core.deciders.schedule;

import dev.waggle.manager.core.state.Draft;
import dev.waggle.model.object.Task;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Buffers the scheduler's task changes until they are written to the draft. */
final class Outcomes {
  private final Draft draft;
  private final List<Decided> decided = new ArrayList<>();

  private record Decided(int position, Task task) {}

  Outcomes(Draft draft) {
    this.draft = draft;
  }

  void add(WaitingTask waiting, Task updated) {
    decided.add(new Decided(waiting.position(), updated));
  }

  /** Writes the tasks in id order, so that consecutive tree updates hit the CPU cache. */
  void write() {
    if (decided.isEmpty()) {
      return;
    }
    long[] order = new long[decided.size()];
    for (int i = 0; i < order.length; i++) {
      order[i] = (long) decided.get(i).position() << Integer.SIZE | i;
    }
    Arrays.sort(order); // sorting primitives is many times faster than sorting objects
    List<Task> tasks = new ArrayList<>(order.length);
    for (long packed : order) {
      tasks.add(decided.get((int) packed).task());
    }
    draft.putTasks(tasks);
    decided.clear();
  }
}
