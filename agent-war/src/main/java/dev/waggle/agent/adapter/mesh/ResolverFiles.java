package dev.waggle.agent.adapter.mesh;

import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.node.WholeFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The files of one resolver. Only root and the resolver's user can read them; its group is often
 * {@code nogroup}. Changes throw {@link NetworkFailure}.
 */
final class ResolverFiles {
  /** Above this many changed lines, a full reload is faster than an incremental one. */
  private static final int MAX_INCREMENTAL_LINES = 600;

  /**
   * Forces a full reload after this many lines. Each incremental read makes dnsmasq leak entries
   * for name suffixes and slow down, and only a full reload frees them.
   */
  private static final int LINES_BETWEEN_LOADS = 30_000;

  /** dnsmasq skips names with a leading dot. */
  private static final String TEMP_NAME = ".new";

  private final Path hosts;
  private final Path servers;

  /** A symlink to each part of the hosts list. dnsmasq watches only this directory. */
  private final Path links;

  private final Path parts;
  private long linesSinceLoad;

  ResolverFiles(Path directory, String name) {
    hosts = directory.resolve(name + ".hosts");
    servers = directory.resolve(name + ".servers");
    links = directory.resolve(name + ".d");
    parts = directory.resolve(name + ".parts");
  }

  List<String> options(boolean inParts) {
    return inParts
        ? List.of("--hostsdir=" + links)
        : List.of("--addn-hosts=" + hosts, "--servers-file=" + servers);
  }

  /** Returns whether a file has changed, so that the resolver needs a SIGHUP. */
  boolean write(String hostsText, String serversText, int owner) {
    boolean changed = replace(hosts, hostsText, owner);
    return replace(servers, serversText, owner) || changed;
  }

  /**
   * Writes these parts of the hosts list. If they are short, dnsmasq rereads them by inotify.
   *
   * @return whether the resolver needs a SIGHUP
   */
  boolean writeParts(Map<Integer, String> texts, int owner) {
    long lines = texts.values().stream().mapToLong(text -> 1 + text.lines().count()).sum();
    boolean incremental = lines <= MAX_INCREMENTAL_LINES && linesSinceLoad < LINES_BETWEEN_LOADS;
    linesSinceLoad = incremental ? linesSinceLoad + lines : 0;
    if (incremental && texts.size() > 1) {
      writeParts(additions(texts), owner, true);
    }
    writeParts(texts, owner, incremental);
    return !incremental;
  }

  /**
   * Returns each part that gains a line, merged with its old lines. These are written first, or a
   * name that moves from one part to another would be unknown for a moment.
   */
  private Map<Integer, String> additions(Map<Integer, String> texts) {
    Map<Integer, String> grown = new TreeMap<>();
    texts.forEach((number, text) -> {
      Set<String> old = new LinkedHashSet<>(HostFiles.read(part(number)).lines().toList());
      if (!text.lines().allMatch(old::contains)) {
        text.lines().forEach(old::remove);
        grown.put(
            number, text + old.stream().map(line -> line + "\n").collect(Collectors.joining()));
      }
    });
    return grown;
  }

  /** Writes these parts and empties all others. The resolver then needs a SIGHUP. */
  void writeAllParts(Map<Integer, String> texts, int owner) {
    writeParts(texts, owner, false);
    Set<Path> wanted = texts.keySet().stream().map(this::part).collect(Collectors.toSet());
    list(parts).stream()
        .filter(file -> !wanted.contains(file) && !file.endsWith(TEMP_NAME))
        .forEach(file -> replace(file, "", owner));
  }

  void delete() {
    Stream.concat(list(links).stream(), list(parts).stream()).forEach(HostFiles::delete);
    List.of(links, parts, hosts, servers).forEach(HostFiles::delete);
  }

  /** With {@code wake}, renames each link into place, because dnsmasq reacts only to renames. */
  private void writeParts(Map<Integer, String> texts, int owner, boolean wake) {
    try {
      for (Path directory : List.of(parts, links)) {
        Files.createDirectories(directory);
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
      }
      for (Map.Entry<Integer, String> text : texts.entrySet()) {
        Path part = part(text.getKey());
        Path link = links.resolve(text.getKey().toString());
        boolean changed = replace(part, text.getValue(), owner);
        boolean linked = Files.isSymbolicLink(link);
        if (wake && (changed || !linked)) {
          Path temp = links.resolve(TEMP_NAME);
          Files.deleteIfExists(temp);
          Files.move(Files.createSymbolicLink(temp, part), link, StandardCopyOption.ATOMIC_MOVE);
        } else if (!linked) {
          Files.deleteIfExists(link);
          Files.createSymbolicLink(link, part);
        }
      }
    } catch (IOException e) {
      throw new NetworkFailure("cannot write " + links + ": " + e, e);
    }
  }

  private Path part(int number) {
    return parts.resolve(String.valueOf(number));
  }

  private static List<Path> list(Path directory) {
    try (Stream<Path> files =
        Files.isDirectory(directory) ? Files.list(directory) : Stream.empty()) {
      return files.toList();
    } catch (IOException e) {
      throw new NetworkFailure("cannot read " + directory + ": " + e, e);
    }
  }

  /** Atomically replaces a file. Returns whether the content has changed. */
  static boolean replace(Path file, String text, int owner) {
    if (Files.exists(file) && HostFiles.read(file).equals(text)) {
      return false;
    }
    try {
      WholeFile.replace(
          file,
          file.resolveSibling(TEMP_NAME),
          text.getBytes(StandardCharsets.UTF_8),
          temp -> {
            if (owner != 0) {
              Files.setAttribute(temp, "unix:uid", owner);
            }
          });
      return true;
    } catch (IOException e) {
      throw new NetworkFailure("cannot write " + file + ": " + e, e);
    }
  }
}
