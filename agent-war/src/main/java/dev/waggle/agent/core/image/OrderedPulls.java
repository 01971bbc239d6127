package dev.waggle.agent.core.image;

import dev.waggle.agent.core.assign.AssignedWork;
import dev.waggle.agent.core.assign.AssignmentReducer;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.PullOrder;
import dev.waggle.protocol.PullReport;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Runs each of the leader's pull orders once, and keeps its report until the order is withdrawn.
 * Confined to the thread of its owner.
 */
public final class OrderedPulls {
  /** So many reports fit a heartbeat. The others follow once the leader has withdrawn these. */
  private static final int MAX_REPORTS = 20;

  private final Function<PullOrder, Runnable> starter;
  private final Map<PullOrder, Runnable> cancellers = new LinkedHashMap<>();
  private final Map<PullOrder, PullReport> reports = new LinkedHashMap<>();

  /**
   * @param starter starts a pull that later calls {@link #onReport}, and returns what cancels it
   */
  public OrderedPulls(Function<PullOrder, Runnable> starter) {
    this.starter = starter;
  }

  /** Follows the orders, unless they come from a deposed leader. */
  public void onOrders(ManagerMessage.Pulls message, AssignedWork work) {
    if (AssignmentReducer.isAdmitted(work, message.fence())) {
      follow(message.orders());
    }
  }

  public void onSwarmLeft() {
    follow(List.of());
  }

  private void follow(List<PullOrder> orders) {
    // Start first, so that a new leader's order takes over a running download.
    orders.forEach(order -> cancellers.computeIfAbsent(order, starter));
    cancellers.forEach((order, canceller) -> {
      if (!orders.contains(order)) {
        canceller.run();
      }
    });
    cancellers.keySet().retainAll(orders);
    reports.keySet().retainAll(orders);
  }

  public void onReport(PullOrder order, PullReport report) {
    if (cancellers.containsKey(order)) {
      reports.put(order, report);
    }
  }

  /** Returns the reports for a heartbeat, results before progress. */
  public List<PullReport> reports() {
    return reports.values().stream()
        .sorted(Comparator.comparing(report -> !report.hasEnded()))
        .limit(MAX_REPORTS)
        .toList();
  }
}
