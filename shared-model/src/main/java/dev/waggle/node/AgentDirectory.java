package dev.waggle.node;

import dev.waggle.dispatch.Fence;
import dev.waggle.dispatch.ManagerAddress;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.json.SummedJson;
import dev.waggle.model.id.NodeId;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Reads what of {@code <data>/agent/} the other half of the node has to know. Each JSON file has a
 * checksum, so that one half written is not believed. Thread-safe.
 */
public final class AgentDirectory {
  public static final String NAME = "agent";
  public static final String FENCE = "fence.json";
  public static final String MANAGERS = "managers.json";
  public static final String REMOVAL = "removal.json";
  public static final String NETWORKS = "network.json";

  /** A glob of the files with the rows that differ from {@link #NETWORKS}, beside a large table. */
  public static final String NETWORK_CHANGES = "network-changes*.json";

  /** The directory with a file for each task. */
  public static final String TASKS = "assigned";

  /** The same again: whoever has no fence may obey a leader that was deposed long ago. */
  public static final String FENCE_COPY = "fence.copy.json";

  /**
   * One line of text, {@code <node id> <host>:<port>}: where the managers probe this node. The next
   * start announces itself there, before it has a JSON parser. Damage costs only that announcement.
   */
  public static final String PROBE = "probe";

  /** The id of this node, from a manager's refusal of its key until its next session. */
  public static final String UNLISTED = "unlisted";

  /** The words by which the agent knows that refusal. */
  public static final String UNLISTED_REFUSAL = "this manager does not list this node's key";

  private final Path directory;

  /** The highest fence as its file has it. */
  public record KeptFence(int format, Fence fence) {}

  /** The managers as their file has them. */
  public record KeptManagers(int format, List<ManagerAddress> managers) {}

  /** The node of which the agent was last told that the swarm has removed it. */
  public record KeptRemoval(int format, NodeId node) {}

  /**
   * @param data the node's data directory; neither it nor {@code agent/} in it need be there
   */
  public AgentDirectory(Path data) {
    this.directory = data.resolve(NAME);
  }

  /**
   * Where the newest assignments that the agent has taken come from: what the higher one of both
   * files says. Empty before its first session in a swarm, and when neither can be read.
   */
  public Optional<Fence> fence() {
    Optional<Fence> first = fence(FENCE);
    Optional<Fence> copy = fence(FENCE_COPY);
    return first
        .filter(f -> copy.filter(c -> c.swarm().equals(f.swarm()) && f.isBelow(c)).isEmpty())
        .or(() -> copy);
  }

  /** The managers that the agent was last told of; none if its file cannot be believed. */
  public List<ManagerAddress> managers() {
    return read(MANAGERS, KeptManagers.class).map(KeptManagers::managers).orElse(List.of());
  }

  /** Whether the agent was told that this node is removed, and has had no session since. */
  public boolean isRemoved(NodeId self) {
    return read(REMOVAL, KeptRemoval.class).filter(told -> told.node().equals(self)).isPresent()
        && managers().isEmpty();
  }

  /** Whether a manager has refused this node's key, and the agent has had no session since. */
  public boolean isUnlisted(NodeId self) {
    try {
      return Files.readString(directory.resolve(UNLISTED)).equals(self.value());
    } catch (IOException e) {
      return false;
    }
  }

  /** Whether the agent has tasks or networks. It forgets each after it is gone from the host. */
  public boolean holdsAnything() {
    try (DirectoryStream<Path> tasks =
        Files.newDirectoryStream(directory.resolve(TASKS), "*.json")) {
      return tasks.iterator().hasNext() || Files.exists(directory.resolve(NETWORKS));
    } catch (IOException e) {
      return false; // no agent has run here
    }
  }

  /** What one of both files says; empty if that cannot be believed. */
  public Optional<Fence> fence(String name) {
    return read(name, KeptFence.class).map(KeptFence::fence);
  }

  private <T> Optional<T> read(String name, Class<T> form) {
    try {
      return Optional.of(SummedJson.fromBytes(Files.readAllBytes(directory.resolve(name)), form));
    } catch (IOException | MalformedJsonException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}
