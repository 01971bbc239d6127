package dev.waggle.agent.adapter.engine.docker.move;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.node.AgentDirectory;
import dev.waggle.node.WholeFile;
import dev.waggle.protocol.data.MoveStep;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/**
 * The staging directories of this node. Each is on the file system of its final place. A link in
 * the agent's directory names it before it exists, so that it is found after a crash. Thread-safe.
 */
public final class Stagings {
  private static final Logger LOG = System.getLogger(Stagings.class.getName());
  private static final String PREFIX = ".waggle-move-";

  private static final FileAttribute<?> PRIVATE =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

  private final Path dataDir;
  private final Path links;

  /** The final place of each staging directory that may still be installed. */
  private final Map<Path, Path> current = new HashMap<>();

  private long installs;

  /**
   * @param dataDir the node's data directory
   */
  public Stagings(Path dataDir) {
    this.dataDir = dataDir.toAbsolutePath();
    this.links = this.dataDir.resolve(AgentDirectory.NAME).resolve("moves");
  }

  Path dataDir() {
    return dataDir;
  }

  /**
   * Discards earlier copies for that place: their manager may have lost its move to a later one.
   */
  synchronized Path create(Path parent, Path place) throws IOException {
    current.values().removeIf(other -> other.startsWith(place) || place.startsWith(other));
    sweep();
    String name = PREFIX + UUID.randomUUID();
    Path staging = parent.resolve(name);
    Files.createSymbolicLink(Files.createDirectories(links).resolve(name), staging);
    WholeFile.syncDirectory(links);
    WholeFile.syncDirectory(links.resolve(".."));
    Files.createDirectory(staging, PRIVATE);
    current.put(staging, place);
    return staging;
  }

  /** Installs a copy once, unless a later one has replaced it. Returns what was set aside. */
  synchronized Optional<String> install(Path staging, DataPlace place, MoveStep.Source source)
      throws IOException {
    if (!current.remove(staging, place.path())) {
      throw EngineFailure.fatal("a later move has replaced this copy, or its place has changed");
    }
    installs++;
    return place.replaceWith(staging.resolve(Tools.TOP), source);
  }

  /** Counts the installed copies. None is installed while a caller holds this object's lock. */
  synchronized long installs() {
    return installs;
  }

  synchronized void discard(Collection<Path> stagings) {
    stagings.forEach(current::remove);
    sweep();
  }

  /** Deletes the staging directories that no call uses. The next sweep retries a failure. */
  public synchronized void sweep() {
    for (String name : Objects.requireNonNullElse(links.toFile().list(), new String[0])) {
      Path link = links.resolve(name);
      try {
        Path staging = Files.readSymbolicLink(link);
        if (name.startsWith(PREFIX) && staging.endsWith(name) && !current.containsKey(staging)) {
          new Tools().delete(staging);
          WholeFile.syncDirectory(DataPlace.existingParent(staging));
          Files.delete(link);
        }
      } catch (IOException e) {
        LOG.log(Level.WARNING, "cannot delete the unfinished copy that {0} names: {1}", link, e);
      }
    }
  }
}
