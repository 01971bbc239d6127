package dev.waggle.model.api;

import java.util.Optional;

/**
 * The copy that {@code waggle volume rm} deletes.
 *
 * @param directory the host path that is deleted; empty for a volume in the engine's own directory
 * @param old whether it is an old copy that nothing can miss. Any other needs a confirmation
 */
public record VolumeRemoval(
    String name, String node, String nodeId, Optional<String> directory, boolean old) {}
