package dev.waggle.model.stack;

import dev.waggle.model.spec.Payload;
import dev.waggle.model.validation.SpecValidator;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;

/**
 * What a client has found at the source of a relative bind.
 *
 * @param archive a {@link DirectoryArchive}; absent if the directory may be data, or has a problem
 * @param problem why there is no archive, such as "has more than 1000 files"; may be empty
 * @param empty whether it has only placeholders such as {@code .gitkeep}
 * @param identity boot id and inode, as a node would report them for this very directory
 * @param codeFile a file in it, if it holds the code of a build. A node with that file has the code
 * @param file whether the source is no directory, but a file that has not become a config
 * @param privateFiles the entries of the archive that fewer users can read than the project, and
 *     {@code .} if that holds for the source itself
 * @param digests present if {@link DirectoryUse#mustMatch}, unless the client is older
 */
@RecordBuilder
public record ClientDirectory(
    Optional<Payload> archive,
    String problem,
    boolean empty,
    String identity,
    Optional<String> codeFile,
    boolean file,
    List<String> privateFiles,
    Optional<FileDigests> digests)
    implements ClientDirectoryBuilder.With {
  /** A directory with files, of which nothing else is known. */
  public static final ClientDirectory UNREAD =
      new ClientDirectory(
          Optional.empty(), "", false, "", Optional.empty(), false, List.of(), Optional.empty());

  public static ClientDirectory ofFile(long size) {
    return UNREAD
        .withFile(true)
        .withEmpty(size == 0)
        .withProblem(
            size == 0
                ? "is empty"
                : size >= SpecValidator.CONFIG_LIMIT ? "is too large for a config" : "");
  }
}
