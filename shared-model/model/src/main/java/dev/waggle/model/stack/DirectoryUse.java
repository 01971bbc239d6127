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
 * @param readsSettings whether this mount only reads settings, so edits are meant to arrive
 */
@RecordBuilder
public record DirectoryUse(
    Role role,
    List<Note> writers,
    boolean saysRw,
    Code code,
    List<String> covered,
    String config,
    boolean readsSettings)
    implements DirectoryUseBuilder.With {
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
