package dev.waggle.agent.adapter.engine.docker.move;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import dev.waggle.protocol.data.MoveStep.Parent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.Map;

/** The directories above the data. Often only they keep other users out. */
final class Parents {
  private static final Parent PRIVATE = new Parent(0, 0, "rwx------");

  private Parents() {}

  static Map<String, Parent> of(Path path) throws IOException {
    Map<String, Parent> parents = new HashMap<>();
    for (Path at = path.getParent(); at != null; at = at.getParent()) {
      parents.put(
          at.toString(),
          new Parent(
              (int) Files.getAttribute(at, "unix:uid"),
              (int) Files.getAttribute(at, "unix:gid"),
              PosixFilePermissions.toString(Files.getPosixFilePermissions(at))));
    }
    return parents;
  }

  /** Creates the missing ones as on the source, less the umask. */
  static void create(Path path, Map<String, Parent> onSource) throws IOException {
    Path directory = path.getParent();
    if (directory != null && !Files.exists(directory, NOFOLLOW_LINKS)) {
      create(directory, onSource);
      Parent parent = onSource.getOrDefault(directory.toString(), PRIVATE);
      Files.createDirectory(
          directory,
          PosixFilePermissions.asFileAttribute(
              PosixFilePermissions.fromString(parent.permissions())));
      Files.setAttribute(directory, "unix:gid", parent.gid(), NOFOLLOW_LINKS);
      Files.setAttribute(directory, "unix:uid", parent.uid(), NOFOLLOW_LINKS);
    }
  }
}
