package dev.waggle.agent.adapter.engine;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.object.node.EngineDescription;
import dev.waggle.model.object.node.PluginDescription;
import dev.waggle.model.spec.GenericResource;
import dev.waggle.model.spec.Platform;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * An engine's platform, resources and plugins.
 *
 * @param hostname of the engine's host
 * @param platform with the architecture as the kernel names it
 * @param genericResources resources that the operator has defined
 * @param description version, labels, and plugins by type and name
 * @param liveRestore whether its containers outlast its restart
 * @param directories where it keeps its data, on its host; the first has its images
 */
public record EngineFacts(
    String hostname,
    Platform platform,
    long nanoCpus,
    long memoryBytes,
    List<GenericResource> genericResources,
    EngineDescription description,
    boolean liveRestore,
    List<Path> directories) {
  public EngineFacts {
    genericResources = Copies.of(genericResources);
    directories = Copies.of(directories);
  }

  public EngineFacts withPlugin(PluginDescription plugin) {
    List<PluginDescription> all = new ArrayList<>(description.plugins().orElse(List.of()));
    all.add(plugin);
    all.sort(Comparator.comparing(PluginDescription::type).thenComparing(PluginDescription::name));
    return new EngineFacts(
        hostname,
        platform,
        nanoCpus,
        memoryBytes,
        genericResources,
        new EngineDescription(description.engineVersion(), description.labels(), Optional.of(all)),
        liveRestore,
        directories);
  }
}
