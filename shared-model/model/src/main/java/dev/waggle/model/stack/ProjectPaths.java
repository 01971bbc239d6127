package dev.waggle.model.stack;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Pattern;

/** Path operations on strings, so that the CLI and the manager agree on any platform. */
public final class ProjectPaths {
  private static final Pattern WINDOWS = Pattern.compile("[A-Za-z]:[\\\\/]|\\\\\\\\");

  private ProjectPaths() {}

  /** Also recognizes Windows paths: {@code C:\data} and {@code \\.\pipe\x}. */
  public static boolean isAbsolute(String path) {
    return path.startsWith("/") || WINDOWS.matcher(path).lookingAt();
  }

  /** Whether a normalized path is in the project's directory. */
  public static boolean isInside(String path) {
    return !isAbsolute(path) && !(path + "/").startsWith("../");
  }

  /** The normalized path. The project's own directory is {@code "."}. */
  public static String resolve(String directory, String path) {
    String fullPath = isAbsolute(path) || directory.isEmpty() ? path : directory + "/" + path;
    boolean rooted = fullPath.startsWith("/");
    Deque<String> parts = new ArrayDeque<>();
    for (String part : fullPath.split("/", -1)) {
      if (part.equals("..") && (rooted || !(parts.isEmpty() || parts.getLast().equals("..")))) {
        parts.pollLast();
      } else if (!part.isEmpty() && !part.equals(".")) {
        parts.add(part);
      }
    }
    String joined = (rooted ? "/" : "") + String.join("/", parts);
    return joined.isEmpty() ? "." : joined;
  }

  /** Whether the path is the directory or lies in it. Both must be absolute and normalized. */
  public static boolean contains(String directory, String path) {
    return directory.equals("/") || (path + "/").startsWith(directory + "/");
  }

  public static String parent(String file) {
    return resolve(file, "..");
  }

  /** Returns {@code path} relative to {@code directory}. Both must be absolute. */
  public static String relative(String directory, String path) {
    StringBuilder up = new StringBuilder();
    String base = resolve("/", directory);
    while (base.lastIndexOf('/') >= 0
        && !base.equals("/")
        && !(path + "/").startsWith(base + "/")) {
      up.append("../");
      base = parent(base);
    }
    return resolve("", "./" + up + (path.startsWith(base) ? path.substring(base.length()) : path));
  }
}
