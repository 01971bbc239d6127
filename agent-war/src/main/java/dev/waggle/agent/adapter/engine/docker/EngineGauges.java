package dev.waggle.agent.adapter.engine.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.agent.adapter.engine.docker.api.EngineAnswers;
import dev.waggle.agent.adapter.engine.docker.api.EngineQueries;
import dev.waggle.agent.adapter.engine.host.Cgroups;
import dev.waggle.agent.adapter.engine.host.HostFacts;
import dev.waggle.agent.adapter.engine.host.HostGauges;
import dev.waggle.agent.core.usage.Counters;
import dev.waggle.agent.core.usage.Gauges;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.task.ContainerStatus;
import dev.waggle.model.usage.DiskUse;
import dev.waggle.node.ContainerdRoot;
import java.net.URI;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/** Measures containers by their cgroups, or else by the engine's statistics. */
final class EngineGauges implements Gauges {
  private final EngineQueries queries;
  private final Supplier<Optional<JsonNode>> info;
  private final boolean isUnixSocket;
  private final HostGauges host;
  private final Cgroups cgroups;
  private final ContainerdRoot containerd;

  /**
   * @param info the engine's last answer to {@code /info}
   */
  EngineGauges(
      EngineQueries queries, Supplier<Optional<JsonNode>> info, URI address, HostGauges host) {
    this.queries = queries;
    this.info = info;
    this.isUnixSocket = "unix".equals(address.getScheme());
    this.host = host;
    this.cgroups = new Cgroups(host);
    this.containerd = new ContainerdRoot(host.root());
  }

  @Override
  public Map<TaskId, Counters> read(Map<TaskId, ContainerStatus> running) {
    return cgroups.read(running);
  }

  @Override
  public Optional<Counters> queryEngine(ContainerStatus container) {
    // Rootless on cgroup v1: the engine's stats would cover the user's whole session.
    if (info.get()
        .filter(engineInfo -> engineInfo.path("CgroupDriver").asText("").equals("none"))
        .isPresent()) {
      return Optional.empty();
    }
    return queries.stats(container.containerId()).map(EngineGauges::counters);
  }

  private static Counters counters(JsonNode stats) {
    JsonNode memoryStats = stats.at("/memory_stats/stats");
    return Counters.ofCgroup(
        System.nanoTime(),
        positive(stats.at("/cpu_stats/cpu_usage/total_usage")),
        positive(stats.at("/memory_stats/usage")),
        memoryStats
            .path(memoryStats.has("total_inactive_file") ? "total_inactive_file" : "inactive_file")
            .asLong());
  }

  /** The engine reports 0 for an unknown value, for example after the container has exited. */
  private static OptionalLong positive(JsonNode number) {
    return number.asLong() > 0 ? OptionalLong.of(number.asLong()) : OptionalLong.empty();
  }

  @Override
  public Optional<Counters> machine() {
    return info.get().filter(this::isLocal).map(_ -> host.machine());
  }

  @Override
  public Optional<DiskUse> disk() {
    return info.get()
        .filter(this::isLocal)
        .flatMap(engineInfo -> fullestDataDisk(engineInfo).or(this::diskOfOwnContainer));
  }

  /** Skips Docker Desktop: under WSL it shares this kernel, but not this file system. */
  private Optional<DiskUse> fullestDataDisk(JsonNode engineInfo) {
    return engineInfo.path("OperatingSystem").asText("").startsWith("Docker Desktop")
        ? Optional.empty()
        : fullest(EngineAnswers.directories(engineInfo, containerd));
  }

  private static Optional<DiskUse> fullest(List<Path> dirs) {
    return dirs.stream()
        .flatMap(dir -> HostGauges.diskOf(dir).stream())
        .max(Comparator.comparingDouble(disk -> (double) disk.usedBytes() / disk.totalBytes()));
  }

  /** For a node in a container: measures / and /etc/hostname, which are on the engine's disks. */
  private Optional<DiskUse> diskOfOwnContainer() {
    return host.ownContainer().flatMap(queries::container).isPresent()
        ? fullest(List.of(host.root(), host.root().resolve("etc/hostname")))
        : Optional.empty();
  }

  /** Whether the engine is on this machine. Even a unix socket may lead to a VM. */
  private boolean isLocal(JsonNode engineInfo) {
    return host.matches(
            engineInfo.path("KernelVersion").asText(""), engineInfo.path("MemTotal").asLong())
        && (isUnixSocket || engineInfo.path("Name").asText("").equals(HostFacts.hostname()));
  }
}
