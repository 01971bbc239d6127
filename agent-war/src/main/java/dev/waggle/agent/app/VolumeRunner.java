package dev.waggle.agent.app;

import dev.waggle.agent.adapter.store.VolumeFile;
import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.agent.core.volume.CsiStorage;
import dev.waggle.agent.core.volume.CsiStorage.Plugin;
import dev.waggle.agent.core.volume.NodeVolumes;
import dev.waggle.agent.core.volume.VolumeCall;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.node.CsiInfo;
import dev.waggle.model.object.node.EngineDescription;
import dev.waggle.model.object.node.PluginDescription;
import dev.waggle.protocol.AgentMessage.Hello;
import dev.waggle.protocol.volume.VolumeOrder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Carries out what {@link NodeVolumes} decides, each call on a thread of its own, and finds the
 * host's CSI plugins. Confined to the loop's thread.
 */
final class VolumeRunner {
  private static final long LIST_MILLIS = 20_000;
  private final Optional<CsiStorage> storage;
  private final VolumeFile file;
  private final NodeVolumes volumes;
  private final Executor worker;
  private final Executor loop;
  private final LongSupplier clock;
  private final Map<String, CsiInfo> infoByPlugin = new TreeMap<>();
  private boolean hasUnsavedPlugins;
  private List<Plugin> plugins = List.of();
  private long listAtMillis = Long.MIN_VALUE;
  private Optional<String> warning = Optional.empty();

  VolumeRunner(
      Path data, Optional<CsiStorage> storage, Executor worker, Executor loop, LongSupplier clock) {
    this.storage = storage;
    this.file = new VolumeFile(data);
    VolumeFile.KeptVolumes stored = file.read();
    this.volumes = new NodeVolumes(stored.volumes());
    if (storage.isPresent()) {
      plugins = stored.plugins();
      stored.infos().forEach(info -> infoByPlugin.put(info.pluginName().orElse(""), info));
    }
    this.worker = worker;
    this.loop = loop;
    this.clock = clock;
  }

  NodeVolumes core() {
    return volumes;
  }

  Optional<String> warning() {
    return warning;
  }

  void step(Map<TaskId, LocalTask> tasks, boolean hasSession, boolean hasEngine) {
    if (storage.isEmpty() || !hasEngine) {
      volumes.onEngineDown();
      return;
    }
    CsiStorage csi = storage.get();
    long now = clock.getAsLong();
    if (now >= listAtMillis) {
      listAtMillis = now + LIST_MILLIS;
      runAsync(csi::plugins, found -> found.ifPresent(all -> onPluginsListed(csi, all)));
    }
    warning = hasUnsavedPlugins || volumes.hasUnsavedRecords() ? save() : Optional.empty();
    if (!volumes.isIdle()) {
      for (VolumeCall call : volumes.next(tasks, hasSession, now)) {
        runAsync(
            () -> csi.execute(call), result -> volumes.onResult(call, result, clock.getAsLong()));
      }
    }
  }

  private Optional<String> save() {
    try {
      file.write(volumes.mountRecords(), plugins, infos());
      hasUnsavedPlugins = false;
      volumes.markSaved();
      return Optional.empty();
    } catch (IOException _) {
      return Optional.of("no cluster volume is mounted until the data directory can be written");
    }
  }

  /** A failing plugin keeps its last description, so that its error shows in a task's status. */
  private void onPluginsListed(CsiStorage csi, List<Plugin> all) {
    hasUnsavedPlugins |= !Set.copyOf(all).equals(Set.copyOf(plugins));
    plugins = all;
    infoByPlugin.keySet().retainAll(all.stream().map(Plugin::name).toList());
    for (Plugin plugin : plugins) {
      if (plugin.capabilities().contains(VolumeOrder.NODE)) {
        runAsync(
            () -> csi.describe(plugin),
            info ->
                info.ifPresent(latest ->
                    hasUnsavedPlugins |= !latest.equals(infoByPlugin.put(plugin.name(), latest))));
      }
    }
  }

  Hello withCsiPlugins(Hello hello) {
    if (plugins.isEmpty()) {
      return hello;
    }
    EngineDescription engine = hello.description().engine();
    List<PluginDescription> all = new ArrayList<>(engine.plugins().orElse(List.of()));
    plugins.forEach(plugin ->
        plugin.capabilities().forEach(type -> all.add(new PluginDescription(type, plugin.name()))));
    List<PluginDescription> sorted =
        all.stream()
            .distinct()
            .sorted(
                Comparator.comparing(PluginDescription::type)
                    .thenComparing(PluginDescription::name))
            .toList();

    return hello.withDescription(
        hello
            .description()
            .withEngine(
                new EngineDescription(engine.engineVersion(), engine.labels(), Optional.of(sorted)))
            .withCsiInfo(Optional.of(infos()).filter(some -> !some.isEmpty())));
  }

  private <T> void runAsync(Supplier<T> work, Consumer<T> then) {
    worker.execute(() -> {
      T answer = work.get();
      loop.execute(() -> then.accept(answer));
    });
  }

  private List<CsiInfo> infos() {
    return List.copyOf(infoByPlugin.values());
  }
}
