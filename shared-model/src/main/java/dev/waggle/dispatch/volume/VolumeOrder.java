package dev.waggle.dispatch.volume;

import dev.waggle.model.id.TaskId;
import dev.waggle.model.id.VolumeId;
import dev.waggle.model.spec.volume.VolumeSpec;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * What an agent is to do with a cluster volume. It tries until the order is withdrawn.
 *
 * @param ticket names the order in its outcome
 * @param storageNode the plugin's id of the node that the order is about, if any
 * @param holder the only task that may use the volume, or write to it
 * @param failure what the leader knows to be in the way
 */
public record VolumeOrder(
    String ticket,
    Action action,
    Subject volume,
    String storageNode,
    Map<String, String> publishContext,
    Optional<TaskId> holder,
    Optional<String> failure) {
  /** An agent begins a controller call only so long after it has heard its leader. */
  public static final Duration LEASE = Duration.ofSeconds(10);

  /** The deadline of a controller call. */
  public static final Duration CONTROLLER_CALL = Duration.ofSeconds(30);

  /** What a plugin offers, as engines and node descriptions name it. */
  public static final String CONTROLLER = "csicontroller";

  public static final String NODE = "csinode";

  /** In the order of a volume's life. */
  public enum Action {
    CREATE,
    ATTACH,
    /** Leave it as it is: it is being attached. */
    AWAIT,
    /** For each task that needs it. The task's status tells the outcome. */
    MOUNT,
    /** Say when the holder's container has stopped. */
    CONFIRM,
    UNMOUNT,
    DETACH,
    DELETE;

    public boolean isOfController() {
      return this == CREATE || this == ATTACH || this == DETACH || this == DELETE;
    }
  }

  /**
   * What the call needs of the volume.
   *
   * @param secrets their names by the plugin's keys
   */
  public record Subject(
      VolumeId id,
      String name,
      String plugin,
      Optional<VolumeSpec> spec,
      Map<String, String> parameters,
      Map<String, String> secrets,
      String storageId,
      Map<String, String> context) {
    /** Only what it takes to unmount it. Mount flags and contexts may hold passwords. */
    public Subject bare() {
      return new Subject(
          id, name, plugin, Optional.empty(), Map.of(), Map.of(), storageId, Map.of());
    }
  }

  @Override
  public String toString() {
    return action + " " + volume.name() + " " + storageNode;
  }
}
