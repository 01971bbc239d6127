package dev.waggle.manager.core.deciders.data;

import dev.waggle.model.object.Node;
import dev.waggle.model.policy.LocalData;
import java.util.List;

/**
 * Copies local data between nodes. Calls block. They throw a {@code RejectedException} that names
 * the node and says what to do. The source is never written.
 */
public interface DataTransport {
  /**
   * Refuses what the nodes cannot move. Changes nothing, and tasks may still run. An item within
   * another must come after it, and is not passed to {@link #copy}.
   */
  Estimate measure(Node from, Node to, List<LocalData> items, Progress progress);

  /**
   * Copies the items into staging directories, syncs and compares them. The target discards any
   * earlier staged copy of them, so that it can no longer be installed.
   */
  StagedCopy copy(Node from, Node to, List<LocalData> items, Progress progress);

  /** Lets the source remember that its copies are old, in case that the swarm forgets it. */
  void markOld(Node from, Node to, List<LocalData> items);

  /**
   * @param bytes the disk usage of all items
   * @param occupied the items of which the target has other data, which it would set aside
   * @param missing the items that the source lacks, and that cannot be copied
   */
  record Estimate(long bytes, List<String> occupied, List<String> missing) {}

  /** A compared copy. The target discards it when it is closed, or when this manager is lost. */
  interface StagedCopy extends AutoCloseable {
    /** Renames the copy into place. Returns the new names of what the target has set aside. */
    List<String> install(Progress progress);

    /** Never blocks or throws. What was installed stays. */
    @Override
    void close();
  }

  enum Phase {
    MEASURE,
    COPY,
    COMPARE,
    INSTALL
  }

  /** Called about once a second on the caller's thread, also in silence. It throws to cancel. */
  @FunctionalInterface
  interface Progress {
    /**
     * @param bytes copied so far; may exceed the estimate
     */
    void report(Phase phase, long bytes);
  }
}
