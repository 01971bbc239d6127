package dev.waggle.node;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * How a new container gets the {@link SharedSocket} wherever it asks for the engine's. Where
 * possible, it gets a symlink into the socket's directory, which outlasts a restart of the node.
 * Otherwise it gets a bind of the socket, which the node must mount again after each start.
 *
 * @param dropped the targets of the requested mounts that the container does not get
 * @param added the read-only binds that it gets instead
 * @param links where it needs a link before it starts
 */
public record SocketPlan(List<String> dropped, List<Bind> added, List<String> links) {
  /** The maximum length of a name in a tar archive. */
  private static final int MAX_LINK_BYTES = 100;

  /** The container stays as it was requested. */
  public static final SocketPlan NONE = new SocketPlan(List.of(), List.of(), List.of());

  public SocketPlan {
    dropped = List.copyOf(dropped);
    added = List.copyOf(added);
    links = List.copyOf(links);
  }

  /**
   * A mount of a container.
   *
   * @param source on the host; empty if it is no bind
   * @param shared whether mounts below it propagate to the host
   */
  public record Bind(String source, String target, boolean shared) {
    public Bind(String source, String target) {
      this(source, target, false);
    }

    /** Creates a bind from the engine's mount options, which include the propagation. */
    public static Bind of(String source, String target, String options) {
      return new Bind(source, target, options.contains("shared"));
    }

    public boolean isAt(String place) {
      return normalize(target).equals(normalize(place));
    }

    private boolean contains(String place) {
      return normalize(place).startsWith(normalize(target) + "/");
    }
  }

  /**
   * @param mounts all mounts that the container requests
   * @param readOnly whether its root file system is read-only
   * @param onlyLinks whether it keeps the engine's socket where no symlink is possible
   */
  public static SocketPlan of(
      SharedSocket socket, List<Bind> mounts, boolean readOnly, boolean onlyLinks) {
    // No symlinks if the host's /run is mounted: their mount point could be created on the host.
    boolean linkable = !readOnly && mounts.stream().allMatch(m -> socketIn(socket, m).isEmpty());
    List<String> dropped = new ArrayList<>();
    List<String> links = new ArrayList<>();
    List<Bind> added = new ArrayList<>();
    for (Bind mount : mounts) {
      boolean isSocket = socket.isSocketPath(mount.source());
      Optional<String> place =
          isSocket
              ? Optional.of(mount.target())
              : socketIn(socket, mount).filter(at -> mounts.stream().noneMatch(m -> m.isAt(at)));
      if (place.isEmpty() || propagates(place.get(), mounts)) {
        continue;
      }
      if (linkable && canLink(place.get(), mounts)) {
        links.add(place.get());
      } else if (onlyLinks) {
        continue;
      } else {
        added.add(new Bind(socket.file().toString(), place.get()));
      }
      if (isSocket) {
        dropped.add(mount.target());
      }
    }
    if (!added.isEmpty()) {
      directory(socket, SharedSocket.REMOUNT_DIR, mounts).ifPresent(added::add);
    }
    if (!links.isEmpty()) {
      directory(socket, SharedSocket.LINK_DIR, mounts).ifPresent(added::add);
    }
    return new SocketPlan(dropped, added, links);
  }

  private static Optional<String> socketIn(SharedSocket socket, Bind mount) {
    return socket.nameIn(mount.source()).map(name -> Path.of(mount.target(), name).toString());
  }

  /** Returns the bind of the socket's directory, unless a copied container already has it. */
  private static Optional<Bind> directory(SharedSocket socket, String place, List<Bind> mounts) {
    return mounts.stream().anyMatch(mount -> mount.isAt(place))
        ? Optional.empty()
        : Optional.of(new Bind(socket.directory().toString(), place));
  }

  /** Whether a mount at this path would propagate to the host, and hide the engine's socket. */
  private static boolean propagates(String place, List<Bind> mounts) {
    return mounts.stream().anyMatch(mount -> mount.shared() && mount.contains(place));
  }

  private static boolean canLink(String place, List<Bind> mounts) {
    return normalize(place).getBytes(StandardCharsets.UTF_8).length <= MAX_LINK_BYTES
        && mounts.stream().noneMatch(mount -> mount.contains(place));
  }

  /** Maps {@code /var/run} to {@code /run}, to which it links in most images. */
  private static String normalize(String target) {
    Path path = Path.of("/", target).normalize();
    return path.startsWith("/var/run") ? path.toString().substring("/var".length()) : path + "";
  }
}
