package dev.waggle.model.api;

import dev.waggle.model.meta.ApiNamed;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The local volumes and pinned paths of all nodes. A pin ties data to the node that has it.
 *
 * @param rows sorted by name and node
 * @param moreRows the number of omitted rows; those with advice, pin or service are kept first
 * @param unusedAnonymous the number of unused anonymous volumes, which get no row
 * @param silent each node that did not answer, and why: {@code host2 is Down}
 */
public record VolumeListing(
    List<Copy> rows, int moreRows, int unusedAnonymous, List<String> silent) {
  public static final int MAX_ROWS = 1_000;
  public static final int MAX_NAMES = 20;

  /** The state of a volume or path on its node. */
  public enum Presence implements ApiNamed {
    PRESENT,
    EMPTY,
    /** Pinned, and no task has created it yet. */
    UNWRITTEN,
    /** Pinned, and its node has lost it. */
    GONE,
    /** Pinned, and its node does not answer or cannot tell. */
    UNKNOWN
  }

  /**
   * One copy of a volume or path.
   *
   * @param nodes the node that it is pinned to, or else all nodes that share this storage
   * @param old whether a move or a reset has left this copy behind
   * @param copies how many copies with this name were found, without the old ones
   * @param containers the containers that use it and are not tasks of this swarm
   * @param advice present only if the operator should act
   * @param command the command that carries out the advice
   * @param size if it was asked for, and a node that has the copy can measure it
   */
  public record Copy(
      String name,
      FirstNames nodes,
      boolean pinned,
      Presence state,
      boolean old,
      int copies,
      FirstNames services,
      FirstNames containers,
      Optional<String> advice,
      Optional<String> command,
      Optional<DataSize> size) {}

  /** The first names of a sorted list, and the list's size. */
  public record FirstNames(int total, List<String> names) {
    public static FirstNames of(Collection<String> all) {
      return new FirstNames(all.size(), all.stream().sorted().limit(MAX_NAMES).toList());
    }
  }
}
