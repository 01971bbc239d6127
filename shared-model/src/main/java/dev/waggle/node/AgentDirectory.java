package dev.waggle.node;

import dev.waggle.dispatch.Fence;
import dev.waggle.dispatch.ManagerAddress;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.json.SummedJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Reads what of {@code <data>/agent/} the other half of the node has to know. Each file has a
 * checksum, so that one half written is not believed. Thread-safe.
 */
public final class AgentDirectory {
  public static final String NAME = "agent";
  public static final String FENCE = "fence.json";
  public static final String MANAGERS = "managers.json";

  /** The same again: whoever has no fence may obey a leader that was deposed long ago. */
  public static final String FENCE_COPY = "fence.copy.json";

  private final Path directory;

  /** The highest fence as its file has it. */
  public record KeptFence(int format, Fence fence) {}

  /** The managers as their file has them. */
  public record KeptManagers(int format, List<ManagerAddress> managers) {}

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
    try {
      byte[] json = Files.readAllBytes(directory.resolve(MANAGERS));
      return SummedJson.fromBytes(json, KeptManagers.class).managers();
    } catch (IOException | MalformedJsonException | IllegalArgumentException e) {
      return List.of();
    }
  }

  /** What one of both files says; empty if that cannot be believed. */
  public Optional<Fence> fence(String name) {
    try {
      byte[] json = Files.readAllBytes(directory.resolve(name));
      return Optional.of(SummedJson.fromBytes(json, KeptFence.class).fence());
    } catch (IOException | MalformedJsonException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}
