package dev.waggle.node;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds where an engine with the containerd image store keeps its images, whatever its {@code
 * data-root} is. Its API reports only the socket, so the directory comes from the command line and
 * the configuration of the {@code containerd} that listens there. Thread-safe.
 */
public final class ContainerdRoot {
  /** Identifies such an engine in its {@code DriverStatus}. */
  public static final String DRIVER_TYPE = "io.containerd.snapshotter.v1";

  private static final String DEFAULT_SOCKET = "/run/containerd/containerd.sock";

  private final Path fsRoot;
  private Optional<Instant> cachedStart = Optional.empty();
  private Optional<Path> cachedRoot = Optional.empty();

  /**
   * @param fsRoot the root directory, with {@code proc} and {@code etc}
   */
  public ContainerdRoot(Path fsRoot) {
    this.fsRoot = fsRoot;
  }

  /**
   * Returns containerd's root, or empty if its process is not visible. Cached until it restarts.
   *
   * @param address containerd's socket; engines before 27 do not report it
   */
  public synchronized Optional<Path> find(Optional<String> address) {
    String socket = address.filter(ContainerdRoot::isPath).orElse(DEFAULT_SOCKET);
    Optional<Instant> started = FileStamp.modified(Path.of(fsRoot.toString(), socket));
    if (!started.equals(cachedStart)) {
      cachedStart = started;
      cachedRoot =
          Stream.ofNullable(fsRoot.resolve("proc").toFile().list())
              .flatMap(Stream::of)
              .map("/proc/"::concat)
              .filter(this::isContainerd)
              .flatMap(process -> rootOf(process, Path.of(socket)).stream())
              .findFirst();
    }
    return cachedRoot;
  }

  /** The process must be root's and outside a container: anyone can fake the name. */
  private boolean isContainerd(String process) {
    if (!read(process + "/comm").equals("containerd\n")) {
      return false;
    }
    String status = read(process + "/status");
    return status.contains("\nUid:\t0\t") && !status.matches("(?s).*\nNSpid:\t\\d+\t.*");
  }

  private Optional<Path> rootOf(String process, Path socket) {
    String command = read(process + "/cmdline");
    Optional<String> file = flag(command, "config|c");
    String config = read(file.orElse("/etc/containerd/config.toml"));
    String address =
        flag(command, "address|a")
            .or(() -> setting(config, "grpc", "address"))
            .orElse(DEFAULT_SOCKET);
    if ((file.isPresent() && config.isEmpty()) || !SharedSocket.isSame(address, socket)) {
      return Optional.empty();
    }
    return Optional.of(
        Path.of(
            flag(command, "root")
                .or(() -> setting(config, "", "root"))
                .orElse("/var/lib/containerd")));
  }

  private static Optional<String> flag(String command, String names) {
    return path("\0--?(?:" + names + ")[=\0]([^\0]+)", command);
  }

  /** Reads a path from a TOML file. The top-level table has the empty name. */
  private static Optional<String> setting(String config, String table, String key) {
    return Stream.of(("]\n" + config).split("(?m)^[ \\t]*\\["))
        .filter(part -> part.startsWith(table + "]"))
        .findFirst()
        .flatMap(part -> path("(?m)^[ \\t]*" + key + "\\s*=\\s*[\"']([^\"']+)", part));
  }

  private static Optional<String> path(String pattern, String text) {
    return Pattern.compile(pattern)
        .matcher(text)
        .results()
        .map(match -> match.group(1))
        .filter(ContainerdRoot::isPath)
        .findFirst();
  }

  /** Accepts only ASCII: in an ASCII locale, Java cannot make a Path of other characters. */
  private static boolean isPath(String text) {
    return text.matches("/[ -~]*");
  }

  private String read(String file) {
    try {
      return Files.readString(Path.of(fsRoot.toString(), file), StandardCharsets.ISO_8859_1);
    } catch (IOException _) {
      return "";
    }
  }
}
