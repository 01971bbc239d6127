package dev.waggle.manager.core.reading.forecast;

import java.util.List;

/**
 * What the loss of nodes does to sites and services. Viewers may read it.
 *
 * @param affected the worst first, at most {@link Plan#MAX_ROWS}
 * @param leaveData the services whose tasks would start on other nodes without data that is neither
 *     pinned nor declared per-node, at most {@link Plan#MAX_ROWS}
 * @param notes advice and limits of the answer; they name no node
 */
public record Outage(
    String title,
    ManagersLeft managers,
    List<Affected> affected,
    int total,
    List<String> leaveData,
    List<String> notes) {

  /**
   * A site or a service.
   *
   * @param name the site's URL, or the service's name
   * @param fate {@code stops}, {@code pauses} or {@code continues}
   */
  public record Affected(String name, String fate, String text) {}

  /**
   * One outage for each node, if it alone dies.
   *
   * @param moreNodes how many nodes a limit has left out
   */
  public record OfNodes(List<Outage> nodes, int moreNodes) {}
}
