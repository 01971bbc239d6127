package dev.waggle.model.api;

import dev.waggle.model.object.Volume;
import java.util.Map;
import java.util.Optional;

/**
 * A volume as the API shows it.
 *
 * @param clusterVolume empty for a local volume
 */
public record VolumeInspect(
    Optional<Volume> clusterVolume,
    String createdAt,
    String driver,
    Optional<Map<String, String>> labels,
    String mountpoint,
    String name,
    Optional<Map<String, String>> options,
    String scope,
    Optional<VolumeStatus> status) {
  /** The error that blocks a cluster volume. Docker only logs it. */
  public record VolumeStatus(String error) {}
}
