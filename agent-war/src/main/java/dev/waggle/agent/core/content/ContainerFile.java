package dev.waggle.agent.core.content;

import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.DirectoryArchive;
import java.util.Optional;

/**
 * A file that a container is to see, with the bytes of a secret or config.
 *
 * @param index the file's index in the task's {@link FileTargets}
 * @param mode its permission bits
 * @param directory if present, the container sees this instead of the bytes
 */
public record ContainerFile(
    int index, int uid, int gid, int mode, Payload bytes, Optional<DirectoryArchive> directory) {}
