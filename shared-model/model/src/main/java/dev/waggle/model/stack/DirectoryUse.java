package dev.waggle.model.stack;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;

/**
 * What the Compose files tell about a relative bind, in case its source is a directory.
 *
 * @param role the same for all mounts of the directory
 * @param writers the positions of the writable mounts that decide the role
 * @param saysRw whether one of these has an explicit {@code :rw}: the directory may start empty
 * @param covered the paths in the directory that other mounts hide. They are never read
 * @param config the name of the config that would hold it
 * @param isRelease whether edits are meant to arrive through this mount, whatever files it has
 * @param context the absolute build context of the service's image; may be empty
 */
@RecordBuilder
public record DirectoryUse(
    Role role,
    List<Note> writers,
    boolean saysRw,
    Code code,
    List<String> covered,
    String config,
    boolean isRelease,
    String context)
    implements DirectoryUseBuilder.With {
  /** Whether these are code, settings or pages, for which no node's other files may stand in. */
  public boolean mustMatch(ClientDirectory found) {
    return !found.empty() && (isRelease || (code != Code.NONE && found.codeFile().isPresent()));
  }

  /** From the surest to the least sure that no task writes the directory. */
  public enum Role {
    /** Is sent. */
    READ_ONLY,
    /** Writable only through a mount such as {@code .:/app}. Is sent unless a node has it. */
    IN_CODE,
    /** Writable, but named like settings. Is sent if it is all text, unless a node has it. */
    SETTINGS,
    /** Is never read. */
    DATA
  }

  /** How the directory relates to the build context of the service's image. */
  public enum Code {
    NONE,
    IN_CONTEXT,
    CONTEXT
  }
}
