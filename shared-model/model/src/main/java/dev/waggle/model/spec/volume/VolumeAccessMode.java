package dev.waggle.model.spec.volume;

import dev.waggle.model.meta.Extra;
import java.util.Optional;

/** How nodes and tasks may share a cluster volume, and whether it is a file system or device. */
public record VolumeAccessMode(
    Optional<String> scope,
    Optional<String> sharing,
    Optional<MountVolume> mountVolume,
    Optional<BlockVolume> blockVolume,
    Extra extra) {}
