package dev.waggle.cli.backup;

import dev.waggle.cli.command.Failure;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A directory of backups whose names sort by their time.
 *
 * @param swarm the short swarm id, so that a new swarm never deletes a lost swarm's backups
 * @param keep how many stay, the newest one included
 */
record BackupSeries(Path directory, String swarm, int keep) {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

  /** Creates the directory, but not its parent: that may be on a disk that is not mounted. */
  Path next(Instant now) {
    try {
      Files.createDirectory(
          directory,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    } catch (FileAlreadyExistsException _) {
      if (!Files.isDirectory(directory)) {
        throw new Failure(directory + " is not a directory: with --keep, name one");
      }
    } catch (IOException e) {
      throw Failure.of("cannot create " + directory, e);
    }
    return directory.resolve("swarm-" + swarm + "-" + TIME.format(now) + ".bak");
  }

  /**
   * Returns the old backups to delete. Damaged files do not count towards {@code keep}. Files newer
   * than {@code written} stay, so that concurrent runs do not delete each other's backup.
   */
  List<Path> surplus(Path written, Predicate<Path> intact) {
    Pattern namePattern =
        Pattern.compile("swarm-" + Pattern.quote(swarm) + "-\\d{8}T\\d{6}Z\\.bak");
    try (Stream<Path> all = Files.list(directory)) {
      return all.filter(file -> namePattern.matcher(String.valueOf(file.getFileName())).matches())
          .filter(file -> file.compareTo(written) < 0)
          .filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
          .filter(intact)
          .sorted(Comparator.reverseOrder())
          .skip(keep - 1L)
          .toList();
    } catch (IOException e) {
      throw Failure.of("the backup is written, but cannot list " + directory, e);
    }
  }
}
