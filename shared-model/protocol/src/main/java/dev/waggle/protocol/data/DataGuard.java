package dev.waggle.protocol.data;

import java.util.List;

/**
 * How a node protects a task's local data.
 *
 * @param pinned the {@code LocalData.key}s that no Compose container may be writing at task start
 * @param expected the keys of data that the node has had, and must not create empty
 * @param keepsAnonymous whether anonymous volumes and the image's {@code VOLUME}s get the names of
 *     {@code AnonymousVolumes}
 */
public record DataGuard(List<String> pinned, List<String> expected, boolean keepsAnonymous) {
  /** Part of the error of a task that waits for expected data. */
  public static final String GONE = " is gone from this node";

  /** Part of the error of a task that waits because its data has moved to another node. */
  public static final String OLD_COPY = " is an old copy that a move has left";

  /** The error prefix of a task that waits for a Compose container to stop writing its data. */
  public static final String COMPOSE = "Compose's container ";

  public DataGuard {
    pinned = List.copyOf(pinned);
    expected = List.copyOf(expected);
  }
}
