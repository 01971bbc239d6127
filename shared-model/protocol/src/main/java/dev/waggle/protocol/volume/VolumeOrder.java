package dev.waggle.protocol.volume;

import dev.waggle.model.id.TaskId;
import dev.waggle.model.id.VolumeId;
import dev.waggle.model.spec.volume.VolumeSpec;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * An order to an agent about a cluster volume. The agent retries while the order stands.
 *
 * @param ticket the order's id, which its {@link VolumeOutcome} repeats
 * @param storageNode the plugin's id of the node that the order is about, if any
 * @param holder the only task that may use the volume, or write to it
 * @param failure the last failure that the leader knows of
 */
public record VolumeOrder(
    String ticket,
    Action action,
    Subject volume,
    String storageNode,
    Map<String, String> publishContext,
    Optional<TaskId> holder,
    Optional<String> failure) {
  /** An agent starts a CSI controller call only within this time of its last leader contact. */
  public static final Duration LEASE = Duration.ofSeconds(10);

  /** The deadline of a controller call. */
  public static final Duration CONTROLLER_CALL = Duration.ofSeconds(30);

  /** A plugin capability, as engines and node descriptions name it. */
  public static final String CONTROLLER = "csicontroller";

  public static final String NODE = "csinode";

  /** The actions, in the order of a volume's lifecycle. */
  public enum Action {
    CREATE,
    ATTACH,
    /** Do nothing: the volume is being attached. */
    AWAIT,
    /** Mount the volume for each task that needs it. The task's status reports the outcome. */
    MOUNT,
    /** Report when the holder's container has stopped. */
    CONFIRM,
    UNMOUNT,
    DETACH,
    DELETE;

    public boolean isOfController() {
      return this == CREATE || this == ATTACH || this == DETACH || this == DELETE;
    }
  }

  /**
   * The volume's data that the CSI call needs.
   *
   * @param secrets maps the plugin's keys to secret names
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
    /** Returns only the data for unmounting. Mount flags and contexts may hold passwords. */
    public Subject forUnmount() {
      return new Subject(
          id, name, plugin, Optional.empty(), Map.of(), Map.of(), storageId, Map.of());
    }
  }

  @Override
  public String toString() {
    return action + " " + volume.name() + " " + storageNode;
  }
}
