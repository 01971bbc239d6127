package dev.waggle.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The node's socket for containers that ask for the engine's: it serves both the swarm and the
 * engine, as an engine in swarm mode does. {@link SocketPlan} says how a container gets it.
 * Immutable.
 *
 * @param data the node's data directory
 * @param engine the engine's own socket
 */
public record SharedSocket(Path data, Path engine) {
  /** A container label that lists its symlinks, so that a copy of the container gets them too. */
  public static final String LABEL = "dev.waggle.socket";

  /** The mount point of the socket's directory in a container that uses symlinks. */
  public static final String LINK_DIR = "/run/waggle";

  /** The directory's mount point in a container that binds the socket, for later remounts. */
  public static final String REMOUNT_DIR = "/.waggle";

  private static final String NAME = "sock";

  /** The directory that is mounted into containers. It exists if the node offers the socket. */
  public Path directory() {
    return data.resolve("api");
  }

  public Path file() {
    return directory().resolve(NAME);
  }

  /** The socket's path in a container that mounts the socket's directory at {@code directory}. */
  public static String fileIn(String directory) {
    return directory + "/" + NAME;
  }

  /**
   * Whether this mount source means the engine's socket. The paths of the node's socket count too,
   * because a container may pass its own socket on to another container.
   */
  public boolean isSocketPath(String source) {
    return isOffered(source)
        && (source.equals(fileIn(LINK_DIR))
            || Stream.of(engine, file(), data.resolve("waggle.sock"))
                .anyMatch(socket -> isSame(source, socket)));
  }

  /** Whether a mount's source is this path, after resolving symlinks. */
  public static boolean isSame(String source, Path path) {
    return source.startsWith("/") && real(Path.of(source)).equals(real(path));
  }

  /** The name of the engine's socket, if this path of the host is its directory. */
  public Optional<String> nameIn(String source) {
    Path socket = isOffered(source) ? real(engine) : Path.of("/");
    return Optional.ofNullable(socket.getParent())
        .filter(parent -> isSame(source, parent))
        .map(parent -> parent.relativize(socket).toString());
  }

  private boolean isOffered(String source) {
    return source.startsWith("/") && Files.isDirectory(directory());
  }

  /** Whether the node runs as root, and so can remount a new socket in running containers. */
  public boolean canBeRemounted() {
    return intAttribute("unix:uid").equals(Optional.of(0));
  }

  /** Resolves symlinks, even if the file does not exist at the moment. */
  private static Path real(Path path) {
    try {
      return path.toRealPath();
    } catch (IOException _) {
      Path parent = path.getParent();
      Path name = path.getFileName();
      return parent == null || name == null ? path : real(parent).resolve(name);
    }
  }

  Optional<Integer> intAttribute(String attribute) {
    try {
      return Optional.of((Integer) Files.getAttribute(file(), attribute));
    } catch (IOException | UnsupportedOperationException _) {
      return Optional.empty();
    }
  }
}
