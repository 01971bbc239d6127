package dev.waggle.manager.core.reading.forecast;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The predicted effects of a request. Viewers may read it, so it holds no value that could be a
 * secret. Each list is truncated to {@link #MAX_ROWS} and has its total beside it.
 *
 * @param index the log index of the state that the plan is based on
 * @param action label of the button that applies the request; empty if there is nothing to apply
 * @param destructive whether something is removed, or a service loses tasks that it still wants
 * @param empty whether nothing would change
 * @param start tasks that start because of the request
 * @param stop running tasks that stop because of the request
 * @param waitingTotal tasks that would find no node because of the request
 * @param exact whether the task counts hold however fast tasks start and stop
 * @param nodesExact whether the counts of each node hold, too
 * @param fewestRunning a lower bound of the running tasks of all affected services
 * @param takes the time until the last task has started or stopped
 * @param complete whether the simulation ran to its end
 * @param managers the remaining managers; present only for a what-if
 * @param outage present only for a what-if that loses nodes
 * @param versions of all existing objects that the requests change or remove; never truncated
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
    Optional<Outage> outage,
    List<ObjectVersion> versions) {

  public static final int MAX_ROWS = 100;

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
   * @param id empty for an object that does not exist yet
   * @param from absent if the field was not set; if values are hidden, {@code to} is absent too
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

  /** An affected service. {@code before} and {@code after} count its running tasks. */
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
