package dev.waggle.node;

import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.ManagerAddress;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Reads the files of {@code <data>/agent/} that the manager WAR needs. Each JSON file has a
 * checksum, so that a partial write is detected. Thread-safe.
 */
public final class AgentDirectory {
  public static final String NAME = "agent";
  public static final String FENCE = "fence.json";
  public static final String MANAGERS = "managers.json";
  public static final String REMOVAL = "removal.json";
  public static final String NETWORKS = "network.json";

  /** Matches the files with the rows of a large network table that changed since its last save. */
  public static final String NETWORK_CHANGES = "network-changes*.json";

  /** The directory with a file for each task. */
  public static final String TASKS = "assigned";

  /** A backup of the fence (fencing token), without which an agent might obey a deposed leader. */
  public static final String FENCE_COPY = "fence.copy.json";

  /**
   * One line, {@code <node id> <host>:<port>}: where the managers probe this node. The launcher
   * listens there to announce a restart. Plain text, because the launcher has no JSON parser.
   */
  public static final String PROBE = "probe";

  /** Holds this node's id from when a manager refuses its key until its next session. */
  public static final String UNLISTED = "unlisted";

  private final Path directory;

  /** The stored form of the highest fence. */
  public record KeptFence(int format, Fence fence) {}

  /** The stored form of the manager list. */
  public record KeptManagers(int format, List<ManagerAddress> managers) {}

  /** The stored notice that the swarm has removed this node. */
  public record KeptRemoval(int format, NodeId node) {}

  /**
   * @param data the node's data directory; it need not exist
   */
  public AgentDirectory(Path data) {
    this.directory = data.resolve(NAME);
  }

  /**
   * Returns the fence of the newest accepted assignments: the higher of the two copies. Empty
   * before the agent's first session in a swarm, and if neither copy can be read.
   */
  public Optional<Fence> fence() {
    Optional<Fence> first = fence(FENCE);
    Optional<Fence> copy = fence(FENCE_COPY);
    return first
        .filter(f -> copy.filter(c -> c.swarm().equals(f.swarm()) && f.isBelow(c)).isEmpty())
        .or(() -> copy);
  }

  /** Returns the agent's last known managers; none if the file is missing or damaged. */
  public List<ManagerAddress> managers() {
    return read(MANAGERS, KeptManagers.class).map(KeptManagers::managers).orElse(List.of());
  }

  /** Whether the agent was told that this node is removed, and has had no session since. */
  public boolean isRemoved(NodeId self) {
    return read(REMOVAL, KeptRemoval.class)
            .filter(removal -> removal.node().equals(self))
            .isPresent()
        && managers().isEmpty();
  }

  /** Whether a manager has refused this node's key, and the agent has had no session since. */
  public boolean isUnlisted(NodeId self) {
    try {
      return Files.readString(directory.resolve(UNLISTED)).equals(self.value());
    } catch (IOException _) {
      return false;
    }
  }

  /** Whether the agent still has tasks or networks that it has not removed from the host. */
  public boolean hasLeftovers() {
    try (DirectoryStream<Path> tasks =
        Files.newDirectoryStream(directory.resolve(TASKS), "*.json")) {
      return tasks.iterator().hasNext() || Files.exists(directory.resolve(NETWORKS));
    } catch (IOException _) {
      return false; // no agent has run here
    }
  }

  /** Reads one copy of the fence. Returns empty if it is missing or damaged. */
  public Optional<Fence> fence(String name) {
    return read(name, KeptFence.class).map(KeptFence::fence);
  }

  private <T> Optional<T> read(String name, Class<T> type) {
    return new ChecksummedFile<>(directory.resolve(name), type).read();
  }
}
