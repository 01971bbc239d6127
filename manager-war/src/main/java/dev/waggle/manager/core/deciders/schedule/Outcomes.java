package dev.waggle.manager.core.deciders.schedule;

import dev.waggle.manager.core.state.Draft;
import dev.waggle.model.object.Task;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** What has become of the tasks that waited, until it is written to the draft. */
final class Outcomes {
  private final Draft draft;
  private final List<Decided> decided = new ArrayList<>();

  private record Decided(int position, Task task) {}

  Outcomes(Draft draft) {
    this.draft = draft;
  }

  void add(WaitingTask waiting, Task now) {
    decided.add(new Decided(waiting.position(), now));
  }

  /**
   * In the order of the ids, as the state keeps them: a change goes the way through the trees that
   * the one before it has just read, instead of one that no cache holds.
   */
  void write() {
    if (decided.isEmpty()) {
      return;
    }
    long[] order = new long[decided.size()];
    for (int i = 0; i < order.length; i++) {
      order[i] = (long) decided.get(i).position() << Integer.SIZE | i;
    }
    Arrays.sort(order); // numbers: comparing objects costs many times as much
    List<Task> tasks = new ArrayList<>(order.length);
    for (long place : order) {
      tasks.add(decided.get((int) place).task());
    }
    draft.putTasks(tasks);
    decided.clear();
  }
}
