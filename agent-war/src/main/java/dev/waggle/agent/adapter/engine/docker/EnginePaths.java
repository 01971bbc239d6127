package dev.waggle.agent.adapter.engine.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.api.exception.NotFoundException;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.docker.api.EngineAnswers;
import dev.waggle.agent.adapter.engine.docker.network.NetworkRequests;
import dev.waggle.agent.adapter.engine.host.DiskReads;
import dev.waggle.agent.adapter.engine.host.HostPaths;
import dev.waggle.model.policy.LocalData;
import dev.waggle.protocol.data.DataReport.Content;
import dev.waggle.protocol.data.DataReport.HostPath;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Inspects host paths as the engine's bind mounts would see them. Used for one query. The node may
 * lack root or run in a sandbox, so it asks the engine about each path that it does not find.
 */
final class EnginePaths {
  private static final String NO_IMAGE = "sha256:" + "0".repeat(64);

  private final NetworkRequests engine;
  private final DiskReads reads;
  private final String storage;
  private final Optional<HostPaths> files;
  private final Map<String, Content> probeResults = new ConcurrentHashMap<>();

  EnginePaths(NetworkRequests engine, DiskReads reads, JsonNode info) {
    this.engine = engine;
    this.reads = reads;
    // Before version 23, all engines on a machine share one id.
    this.storage =
        HostPaths.storageId(info.path("ID").asText("") + info.path("DockerRootDir").asText(""));
    // A different kernel means that the engine runs in a VM, as with Docker Desktop.
    this.files =
        info.path("KernelVersion").asText("").equals(System.getProperty("os.version"))
            ? EngineAnswers.dataRoot(info).flatMap(HostPaths::containing)
            : Optional.empty();
  }

  String storage() {
    return storage;
  }

  boolean areOfThisProcess() {
    return files.filter(HostPaths::isOfThisProcess).isPresent();
  }

  HostPath inspect(String path) {
    return reads.read(path, this::find);
  }

  /** Whether the node can see that the directory is empty. The engine's API cannot tell. */
  boolean isEmpty(String directory) {
    try {
      // Reads of equal paths share a result. "/." keeps this one apart from those that probe.
      return files
          .filter(host -> reads.read(directory + "/.", host::inspect).content() == Content.EMPTY)
          .isPresent();
    } catch (EngineFailure.Unclear _) {
      return false;
    }
  }

  /** Digests no file of an engine whose paths the node cannot see. */
  Map<String, Map<String, String>> digests(Map<String, List<String>> names) {
    return files.map(host -> reads.digests(host, names)).orElse(Map.of());
  }

  private HostPath find(String path) {
    HostPath local =
        files
            .map(host -> host.inspect(path))
            .orElseGet(() -> new HostPath(path, Content.UNKNOWN, "/", storage, false));
    if (local.content() != Content.MISSING && local.content() != Content.UNKNOWN) {
      return local;
    }
    // Probe from the root down, so that one missing parent settles all paths below it.
    String fullPath = LocalData.normalized(path);
    String anchor = local.anchor();
    Content content = Content.FILLED;
    while (content == Content.FILLED && anchor.length() < fullPath.length()) {
      int slash = fullPath.indexOf('/', anchor.length() + 1);
      String next = slash < 0 ? fullPath : fullPath.substring(0, slash);
      content = probeResults.computeIfAbsent(next, this::probe);
      anchor = content == Content.FILLED ? next : anchor;
    }
    return new HostPath(
        path,
        content,
        anchor,
        anchor.equals(local.anchor()) ? local.identity() : storage + anchor,
        local.network());
  }

  /** Tests a path by a create request without a valid image. The engine checks binds first. */
  Content probe(String path) {
    Map<String, String> bind = Map.of("Type", "bind", "Source", path, "Target", "/probe");
    try {
      engine.submit(
          "/containers/create",
          Map.of("Image", NO_IMAGE, "HostConfig", Map.of("Mounts", List.of(bind))));
      return Content.UNKNOWN;
    } catch (RuntimeException e) {
      EngineFailure refusal = EngineAnswers.failure("", e);
      if (refusal.isTemporary()) {
        throw refusal;
      }
      String message = refusal.text();
      if (message.contains("bind source path does not exist")
          || message.endsWith("not a directory")) {
        return Content.MISSING;
      }
      return e instanceof NotFoundException && message.contains(NO_IMAGE)
          ? Content.FILLED
          : Content.UNKNOWN;
    }
  }
}
