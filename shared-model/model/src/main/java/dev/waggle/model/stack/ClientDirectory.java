package dev.waggle.model.stack;

import dev.waggle.model.spec.Payload;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Optional;

/**
 * What a client has found at the source of a relative bind.
 *
 * @param archive a {@link DirectoryArchive}; absent if the directory may be data, or has a problem
 * @param problem why there is no archive, such as "has more than 1000 files"; may be empty
 * @param empty whether it has only placeholders such as {@code .gitkeep}
 * @param identity boot id and inode, as a node would report them for this very directory
 * @param codeFile a file in it, if it holds the code of a build. A node with that file has the code
 */
@RecordBuilder
public record ClientDirectory(
    Optional<Payload> archive,
    String problem,
    boolean empty,
    String identity,
    Optional<String> codeFile)
    implements ClientDirectoryBuilder.With {}
