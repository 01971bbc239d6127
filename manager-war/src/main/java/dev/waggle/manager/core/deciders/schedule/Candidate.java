package dev.waggle.manager.core.deciders.schedule;

import java.util.Comparator;

/**
 * A node with the counts that rank it for one group of tasks. Nodes with fewer tasks of the service
 * come first, then those whose tasks the group replaces, then those with fewer tasks in total.
 * Nodes on which the service has failed repeatedly come last.
 */
final class Candidate {
  /** This many recent failures outweigh all other ranking criteria. */
  private static final int TOO_MANY_FAILURES = 5;

  static final Comparator<Candidate> SPREAD = Candidate::compare;

  private final NodeView view;
  private final int position;
  private final int failures;
  private final int outgoing;
  private int tasksOfService;
  private int affinity;

  /**
   * @param position the node's index in id order, which breaks ties
   * @param outgoing how many of the service's active tasks there are being replaced
   * @param affinity how many tasks of the group prefer the node; negative if they avoid it
   */
  Candidate(NodeView view, int position, int active, int outgoing, int affinity, int failures) {
    this.view = view;
    this.position = position;
    this.tasksOfService = active - outgoing;
    this.outgoing = outgoing;
    this.affinity = failures > 0 ? Math.min(affinity, 0) : affinity;
    this.failures = failures;
  }

  // Unrolled for speed: each service in a round compares all nodes, and a comparator chain almost
  // halves the throughput for small services.
  private static int compare(Candidate one, Candidate other) {
    int order = Integer.compare(one.failurePenalty(), other.failurePenalty());
    if (order == 0) {
      order = Integer.compare(one.tasksOfService, other.tasksOfService);
    }
    if (order == 0) {
      order = Integer.compare(other.affinity, one.affinity);
    }
    if (order == 0) {
      order =
          Integer.compare(
              one.view.activeTasks() - one.outgoing, other.view.activeTasks() - other.outgoing);
    }
    if (order == 0) {
      order = Integer.compare(one.failures, other.failures);
    }
    return order == 0 ? Integer.compare(one.position, other.position) : order;
  }

  private int failurePenalty() {
    return failures >= TOO_MANY_FAILURES ? failures : 0;
  }

  NodeView view() {
    return view;
  }

  int tasksOfService() {
    return tasksOfService;
  }

  int failures() {
    return failures;
  }

  int affinity() {
    return affinity;
  }

  void countTask() {
    tasksOfService++;
    affinity -= affinity > 0 ? 1 : 0;
  }
}
