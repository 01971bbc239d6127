package dev.waggle.manager.core.reading.forecast;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What would happen, in numbers and in sentences. A viewer may read it, so it holds no value that
 * could be a secret. Each list is cut at {@link #MOST_ROWS} and has its total beside it.
 *
 * @param index of the state that it was made on
 * @param action label of the button that carries it out; empty if there is nothing to carry out
 * @param destructive whether something is removed, or a service loses tasks that it still wants
 * @param empty whether nothing would change
 * @param start tasks that come to run because of it
 * @param stop running tasks that stop because of it
 * @param waitingTotal tasks that would find no node because of it
 * @param exact whether the counts of tasks hold however fast tasks start and stop
 * @param nodesExact whether the counts of each node do
 * @param fewestRunning a lower bound of the running tasks of all services that it touches
 * @param takes until the last task has started or stopped
 * @param complete whether it was played to the end
 * @param managers only in the answer to a what-if
 * @param versions of all existing objects that the requests change or remove; never cut
 */
public record Plan(
    long index,
    Instant at,
    String title,
    List<String> summary,
    String action,
    boolean destructive,
    boolean empty,
    List<PlannedChange> changes,
    int changesTotal,
    int start,
    int stop,
    List<PlannedService> services,
    int servicesTotal,
    List<PlannedNode> nodes,
    int nodesTotal,
    List<PlannedWait> waiting,
    int waitingTotal,
    boolean exact,
    boolean nodesExact,
    int fewestRunning,
    Duration takes,
    boolean complete,
    List<String> warnings,
    Optional<ManagersLeft> managers,
    List<ObjectVersion> versions) {

  public static final int MOST_ROWS = 100;

  public Plan {
    summary = List.copyOf(summary);
    changes = List.copyOf(changes);
    services = List.copyOf(services);
    nodes = List.copyOf(nodes);
    waiting = List.copyOf(waiting);
    warnings = List.copyOf(warnings);
    versions = List.copyOf(versions);
  }

  /**
   * An object that is created or removed, or one field of an object that is updated.
   *
   * @param id empty of an object that does not exist yet
   * @param from absent if the field was not set; with {@code to} if its values are not shown
   */
  public record PlannedChange(
      String type,
      String id,
      String name,
      String action,
      Optional<String> field,
      Optional<String> from,
      Optional<String> to,
      String text) {}

  /** A service that changes, or whose tasks do; {@code before} and {@code after} tasks run. */
  public record PlannedService(
      String id,
      String name,
      int before,
      int after,
      int start,
      int stop,
      int waiting,
      int fewestRunning) {}

  /**
   * A node that changes, or whose tasks do.
   *
   * @param before its running tasks: all of them if the node itself changes, else those of the
   *     plan's services
   * @param fate {@code stays}, {@code lost} or {@code added}
   */
  public record PlannedNode(
      String id, String name, int before, int after, int start, int stop, String fate) {}

  /**
   * Tasks of one service that would wait for the same reason.
   *
   * @param tasks names of the first few
   */
  public record PlannedWait(
      String service, int count, List<String> tasks, String why, String text) {

    public PlannedWait {
      tasks = List.copyOf(tasks);
    }
  }
}
