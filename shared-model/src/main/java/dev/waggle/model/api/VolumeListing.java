package dev.waggle.model.api;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The local volumes and pinned paths of all nodes.
 *
 * @param rows by name and node
 * @param moreRows left out; those with advice, a pin or a service are the last to go
 * @param unusedAnonymous volumes with a name of the engine's choice and no user, which get no row
 * @param silent each node without an answer, and why: {@code host2 is Down}
 */
public record VolumeListing(
    List<Copy> rows, int moreRows, int unusedAnonymous, List<String> silent) {
  public static final int MAX_ROWS = 1_000;
  public static final int MAX_NAMES = 20;

  /** What the node says of it. */
  public enum Presence {
    PRESENT,
    EMPTY,
    /** Pinned, and no task has created it yet. */
    UNWRITTEN,
    /** Pinned, and its node has lost it. */
    GONE,
    /** Pinned, and its node does not answer or cannot tell. */
    UNKNOWN;

    public String apiName() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * A volume or path in one place.
   *
   * @param nodes the pin's, or else all that share this storage
   * @param copies in how many places this name was seen
   * @param containers those that are no task of this swarm
   * @param advice only if somebody should act
   * @param command belongs to the advice
   */
  public record Copy(
      String name,
      FirstNames nodes,
      boolean pinned,
      Presence state,
      int copies,
      FirstNames services,
      FirstNames containers,
      Optional<String> advice,
      Optional<String> command) {}

  /** The beginning of a sorted list. */
  public record FirstNames(int total, List<String> names) {
    public static FirstNames of(Collection<String> all) {
      return new FirstNames(all.size(), all.stream().sorted().limit(MAX_NAMES).toList());
    }
  }
}
