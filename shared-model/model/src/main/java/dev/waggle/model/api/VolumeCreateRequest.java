package dev.waggle.model.api;

import dev.waggle.model.spec.volume.VolumeSpec;
import java.util.Map;

/** The body of {@code POST /volumes/create} for a cluster volume. */
public record VolumeCreateRequest(
    String name,
    String driver,
    Map<String, String> driverOpts,
    Map<String, String> labels,
    VolumeSpec clusterVolumeSpec) {}
