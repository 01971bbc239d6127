package dev.waggle.agent.adapter.engine.docker.api;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.dockerjava.api.exception.DockerException;
import dev.waggle.agent.adapter.engine.EngineFacts;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.docker.pull.EngineError;
import dev.waggle.agent.adapter.engine.host.HostFacts;
import dev.waggle.agent.core.task.ContainerView.Phase;
import dev.waggle.json.EngineJson;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.net.OverlayLabels;
import dev.waggle.model.object.node.EngineDescription;
import dev.waggle.model.object.node.PluginDescription;
import dev.waggle.model.spec.GenericResource;
import dev.waggle.model.spec.Platform;
import dev.waggle.model.spec.Resources;
import dev.waggle.node.ContainerdRoot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The translation of the engine's responses into the agent's types. */
public final class EngineAnswers {
  /** HTTP statuses that mean a temporary failure. */
  private static final int TOO_MANY_REQUESTS = 429;

  private static final int UNAVAILABLE = 503;

  /** Left out of the node's plugins: Waggle does not use the engine's own overlay driver. */
  private static final String OVERLAY = OverlayLabels.DRIVER;

  private static final ObjectMapper JSON = new ObjectMapper();

  private EngineAnswers() {}

  /** Translates a docker-java exception. {@code prefix} goes before the engine's message. */
  public static EngineFailure failure(String prefix, RuntimeException thrown) {
    if (thrown instanceof EngineFailure failure) {
      return failure;
    }
    if (thrown instanceof DockerException refused && refused.getHttpStatus() >= 300) {
      String text = prefix + EngineError.message(Objects.toString(refused.getMessage(), ""));
      boolean temporary =
          refused.getHttpStatus() == TOO_MANY_REQUESTS || refused.getHttpStatus() == UNAVAILABLE;
      return temporary
          ? EngineFailure.temporary(text, refused)
          : EngineFailure.fatal(text, refused);
    }
    List<Throwable> causes = causes(thrown);
    String why = causes.getLast().getMessage();
    if (causes.stream().anyMatch(JsonProcessingException.class::isInstance)) {
      return EngineFailure.unclear("the engine's answer cannot be read: " + why, thrown);
    }
    // I/O errors and interrupts are connection problems. Anything else is a bug in this process.
    return causes.stream()
            .anyMatch(
                cause -> cause instanceof IOException || cause instanceof InterruptedException)
        ? EngineFailure.temporary(
            "the engine does not answer" + (why == null ? "" : ": " + why), thrown)
        : EngineFailure.unclear("internal error on this node: " + thrown, thrown);
  }

  private static List<Throwable> causes(Throwable thrown) {
    List<Throwable> causes = new ArrayList<>();
    for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
      causes.add(cause);
    }
    return causes;
  }

  public static String id(JsonNode container) {
    return container.path("Id").asText("");
  }

  /** A paused container counts as running, because it keeps its resources. */
  public static Phase phase(String status) {
    return switch (status) {
      case "" -> throw EngineFailure.unclear("the engine reported a container without a state");
      case "created" -> Phase.CREATED;
      case "exited", "dead", "removing" -> Phase.EXITED;
      default -> Phase.RUNNING;
    };
  }

  public static EngineFacts facts(JsonNode info, ContainerdRoot containerd) {
    return new EngineFacts(
        text(info, "Name").orElseGet(HostFacts::hostname),
        new Platform(text(info, "Architecture"), text(info, "OSType"), Extra.NONE),
        info.path("NCPU").asLong() * 1_000_000_000L,
        info.path("MemTotal").asLong(),
        genericResources(info.path("GenericResources")),
        new EngineDescription(
            text(info, "ServerVersion"),
            labels(info.path("Labels")),
            Optional.of(plugins(info.path("Plugins")))),
        info.path("LiveRestoreEnabled").asBoolean(),
        directories(info, containerd));
  }

  public static List<Path> directories(JsonNode info, ContainerdRoot containerd) {
    Optional<Path> images =
        info.path("DriverStatus").toString().contains(ContainerdRoot.DRIVER_TYPE)
            ? containerd.find(text(info.path("Containerd"), "Address"))
            : Optional.empty();
    return Stream.concat(images.stream(), dataRoot(info).stream()).toList();
  }

  public static Optional<Path> dataRoot(JsonNode info) {
    // Only ASCII paths, because Path.of rejects other characters in an ASCII locale.
    return text(info, "DockerRootDir").filter(root -> root.matches("/[ -~]*")).map(Path::of);
  }

  private static Optional<String> text(JsonNode object, String field) {
    return Optional.of(object.path(field).asText("")).filter(text -> !text.isEmpty());
  }

  private static List<GenericResource> genericResources(JsonNode listed) {
    JsonNode resources =
        JSON.createObjectNode()
            .set("GenericResources", listed.isArray() ? listed : JSON.createArrayNode());
    return EngineJson.api().fromJson(resources.toString(), Resources.class).genericOrEmpty();
  }

  private static Optional<Map<String, String>> labels(JsonNode labels) {
    Map<String, String> map = new TreeMap<>();
    for (JsonNode label : labels) {
      String[] parts = label.asText("").split("=", 2);
      map.put(parts[0], parts.length == 2 ? parts[1] : "");
    }
    return Optional.of(map).filter(some -> !some.isEmpty());
  }

  private static List<PluginDescription> plugins(JsonNode plugins) {
    List<PluginDescription> all = new ArrayList<>();
    for (Map.Entry<String, JsonNode> type : plugins.properties()) {
      type.getValue()
          .forEach(name -> all.add(new PluginDescription(type.getKey(), name.asText(""))));
    }
    all.removeIf(p -> p.type().equals("Network") && p.name().equals(OVERLAY));
    all.sort(Comparator.comparing(PluginDescription::type).thenComparing(PluginDescription::name));
    return all;
  }

  public static boolean isRunning(JsonNode listed) {
    String state = listed.path("State").asText("");
    return !state.isEmpty() && phase(state) == Phase.RUNNING;
  }

  /** A list shows health only in its status text: {@code Up 3 minutes (unhealthy)}. */
  public static boolean isHealthy(JsonNode listed) {
    return listed.path("State").asText("").equals("running")
        && !listed.path("Status").asText("").contains("(unhealthy)");
  }
}
