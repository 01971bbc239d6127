package dev.waggle.protocol.data;

import java.util.List;
import java.util.Optional;

/**
 * How a node protects a task's local data.
 *
 * @param pinned the {@code LocalData.key}s that no predecessor outside the swarm may be writing at
 *     task start
 * @param expected the keys of data that the node has had, and must not create empty
 * @param keepsAnonymous whether anonymous volumes and the image's {@code VOLUME}s get the names of
 *     {@code AnonymousVolumes}
 * @param mayShare whether the task may start beside the same service of a former swarm or node
 * @param renewsCaches present if volumes at the path of a cache stay anonymous all the same
 */
public record DataGuard(
    List<String> pinned,
    List<String> expected,
    boolean keepsAnonymous,
    boolean mayShare,
    Optional<Boolean> renewsCaches) {
  public DataGuard {
    pinned = List.copyOf(pinned);
    expected = List.copyOf(expected);
  }

  public DataGuard(
      List<String> pinned, List<String> expected, boolean keepsAnonymous, boolean mayShare) {
    this(pinned, expected, keepsAnonymous, mayShare, Optional.empty());
  }
}
