package dev.waggle.node;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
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
  /** On a container: where its links are, so that a copy of it can be given them again. */
  public static final String LABEL = "dev.waggle.socket";

  /** Where a container with links has the directory. */
  public static final String INSIDE = "/run/waggle";

  /** Where a container that has the socket itself has the directory, to mount the next one from. */
  public static final String SPARE = "/.waggle";

  private static final String NAME = "sock";
  private static final int BLOCK = 512;

  /** The directory that containers are given; it is there when the node's socket for them is. */
  public Path directory() {
    return data.resolve("api");
  }

  /** The socket in it. */
  public Path file() {
    return directory().resolve(NAME);
  }

  /** The socket as a container sees it that has the directory at this place. */
  public static String fileIn(String directory) {
    return directory + "/" + NAME;
  }

  /**
   * Whether a container that mounts this path of the host asks for the engine's socket. A tool that
   * hands its own on may name what its link points to, or the source of its mount.
   */
  public boolean isAskedFor(String source) {
    return isOffered(source)
        && (source.equals(fileIn(INSIDE))
            || Stream.of(engine, file(), data.resolve("waggle.sock"))
                .anyMatch(socket -> isSame(source, socket)));
  }

  /** Whether a mount's source is this path, by whatever name. */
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

  /** Whether the node is root, and so can mount its next socket in containers that run. */
  public boolean canBeRemounted() {
    return number("unix:uid").equals(Optional.of(0));
  }

  /** Also of a socket that is not there at the moment. */
  private static Path real(Path path) {
    try {
      return path.toRealPath();
    } catch (IOException e) {
      Path parent = path.getParent();
      Path name = path.getFileName();
      return parent == null || name == null ? path : real(parent).resolve(name);
    }
  }

  /**
   * A tar archive with the link, to be unpacked at the root of the container. The link is of the
   * socket's group: some images look at that to let their user in.
   */
  public byte[] link(String target) {
    ByteBuffer tar = ByteBuffer.allocate(3 * BLOCK);
    put(tar, 0, Path.of("/").relativize(Path.of("/", target).normalize()).toString());
    put(tar, 100, "0000777");
    put(tar, 108, "0000000");
    put(tar, 116, "%07o".formatted(number("unix:gid").orElse(0)));
    put(tar, 124, "00000000000");
    put(tar, 136, "00000000000");
    put(tar, 148, "        2");
    put(tar, 157, fileIn(INSIDE));
    put(tar, 257, "ustar\00000");
    int sum = 0;
    for (int i = 0; i < BLOCK; i++) {
      sum += tar.get(i) & 0xff;
    }
    put(tar, 148, "%06o\0 ".formatted(sum));
    return tar.array();
  }

  private Optional<Integer> number(String attribute) {
    try {
      return Optional.of((Integer) Files.getAttribute(file(), attribute));
    } catch (IOException | UnsupportedOperationException e) {
      return Optional.empty();
    }
  }

  private static void put(ByteBuffer tar, int at, String text) {
    tar.put(at, text.getBytes(StandardCharsets.UTF_8));
  }
}
