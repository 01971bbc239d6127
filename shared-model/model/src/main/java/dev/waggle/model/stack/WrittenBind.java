package dev.waggle.model.stack;

import java.util.Optional;

/**
 * The details of a bind mount that its Compose file has, and its spec does not.
 *
 * @param service the service's name in the swarm
 * @param relative the normalized source, unless it is absolute
 * @param creates whether Compose would create a missing source
 * @param place the position in the file, as a note without text
 * @param use absent for an absolute source, and in the dialect docker
 */
public record WrittenBind(
    String service,
    String target,
    Optional<String> relative,
    boolean creates,
    Note place,
    Optional<DirectoryUse> use) {
  /** The loader's warning about a relative bind. A manager may replace it. */
  public static final String NOT_COPIED =
      "each node has its own, and nothing is copied: use a named volume, or configs";

  public Note notCopied() {
    return place.withMessage(Note.Level.WARNING, NOT_COPIED);
  }
}
