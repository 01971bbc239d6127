package dev.waggle.dispatch.data;

import java.util.List;

/**
 * What a node does for the data of a task.
 *
 * @param pinned the {@code LocalData.key}s that no container of Compose may write when it starts
 * @param expected the keys of data that the node has had, and must not create empty
 * @param keepsAnonymous whether anonymous volumes and the image's {@code VOLUME}s get the names of
 *     {@code AnonymousVolumes}
 */
public record DataGuard(List<String> pinned, List<String> expected, boolean keepsAnonymous) {
  /** In the error of a task that waits for expected data. */
  public static final String GONE = " is gone from this node";

  /** Begins the error of a task that waits for the end of another writer. */
  public static final String COMPOSE = "Compose's container ";

  public DataGuard {
    pinned = List.copyOf(pinned);
    expected = List.copyOf(expected);
  }
}
