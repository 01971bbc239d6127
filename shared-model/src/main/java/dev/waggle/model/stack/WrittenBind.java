package dev.waggle.model.stack;

import java.util.Optional;

/**
 * What a file says of a bind, and its spec does not.
 *
 * @param service its name in the swarm
 * @param relative the normalized source, unless it is absolute
 * @param creates whether Compose would create a missing source
 * @param place as a note without text
 */
public record WrittenBind(
    String service, String target, Optional<String> relative, boolean creates, Note place) {
  /** The loader's warning of a relative bind. A manager may know better. */
  public static final String NOT_COPIED =
      "each node has its own, and nothing is copied: use a named volume, or configs";
}
