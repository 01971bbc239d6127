package dev.waggle.protocol.data;

import java.util.List;

/**
 * How a node protects a task's local data.
 *
 * @param pinned the {@code LocalData.key}s that no predecessor outside the swarm may be writing at
 *     task start
 * @param expected the keys of data that the node has had, and must not create empty
 * @param keepsAnonymous whether anonymous volumes and the image's {@code VOLUME}s get the names of
 *     {@code AnonymousVolumes}
 * @param mayShare whether the task may start beside the same service of a former swarm or node
 */
public record DataGuard(
    List<String> pinned, List<String> expected, boolean keepsAnonymous, boolean mayShare) {

  public DataGuard {
    pinned = List.copyOf(pinned);
    expected = List.copyOf(expected);
  }
}
