package dev.waggle.manager.core.state;

import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Task;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.pcollections.HashPMap;
import org.pcollections.HashTreePMap;

/**
 * The tasks on each node, in the order of their ids, and how many of them count as active;
 * persistent like {@link Table}. The nodes themselves are in no order.
 */
final class TasksByNode {
  private static final TasksByNode EMPTY = new TasksByNode(HashTreePMap.empty());

  private final HashPMap<NodeId, Row> rows;

  private record Row(Table<TaskId, Task> tasks, int active) {
    static final Row EMPTY = new Row(Table.empty(), 0);

    Row with(Task task, int activeDelta) {
      return new Row(tasks.with(task.id(), task), active + activeDelta);
    }

    Row without(Task task, int activeDelta) {
      return new Row(tasks.without(task.id()), active + activeDelta);
    }
  }

  private TasksByNode(HashPMap<NodeId, Row> rows) {
    this.rows = rows;
  }

  static TasksByNode empty() {
    return EMPTY;
  }

  /** Returns the node's tasks. The backing table is replaced only when one of them changes. */
  Collection<Task> on(NodeId node) {
    return row(node).tasks.values();
  }

  int activeOn(NodeId node) {
    return row(node).active;
  }

  /** Returns a token whose identity changes whenever a task on the node changes. */
  Optional<Object> stamp(NodeId node) {
    return Optional.ofNullable(rows.get(node)).map(Row::tasks);
  }

  private Row row(NodeId node) {
    Row row = rows.get(node);
    return row == null ? Row.EMPTY : row;
  }

  /** Applies a batch of task changes, and writes each node's row only once. */
  static final class Builder {
    private final Predicate<Task> isActive;
    private final Map<NodeId, Row> changed = new HashMap<>();
    private TasksByNode base;

    /**
     * @param isActive must be the same predicate that {@code base} was built with
     */
    Builder(TasksByNode base, Predicate<Task> isActive) {
      this.base = base;
      this.isActive = isActive;
    }

    void change(Optional<Task> before, Optional<Task> after) {
      Optional<NodeId> from = before.flatMap(Task::nodeId);
      Optional<NodeId> to = after.flatMap(Task::nodeId);
      int wasActive = count(before);
      int nowActive = count(after);
      if (from.isPresent() && from.equals(to)) {
        change(to.get(), row -> row.with(after.orElseThrow(), nowActive - wasActive));
        return;
      }
      from.ifPresent(node -> change(node, row -> row.without(before.orElseThrow(), -wasActive)));
      to.ifPresent(node -> change(node, row -> row.with(after.orElseThrow(), nowActive)));
    }

    private void change(NodeId node, UnaryOperator<Row> change) {
      Row row = changed.get(node);
      changed.put(node, change.apply(row == null ? base.row(node) : row));
    }

    private int count(Optional<Task> task) {
      return task.filter(isActive).isPresent() ? 1 : 0;
    }

    TasksByNode build() {
      HashPMap<NodeId, Row> rows = base.rows;
      for (Map.Entry<NodeId, Row> entry : changed.entrySet()) {
        Row row = entry.getValue();
        rows = row.tasks.isEmpty() ? rows.minus(entry.getKey()) : rows.plus(entry.getKey(), row);
      }
      base = changed.isEmpty() ? base : new TasksByNode(rows);
      changed.clear();
      return base;
    }
  }
}
