package dev.waggle.agent.adapter.engine.docker;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.dockerjava.api.exception.DockerException;
import dev.waggle.agent.adapter.engine.EngineFacts;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.docker.pull.EngineError;
import dev.waggle.agent.adapter.engine.host.HostFacts;
import dev.waggle.agent.core.task.ContainerView;
import dev.waggle.agent.core.task.ContainerView.Phase;
import dev.waggle.json.EngineJson;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.net.OverlayLabels;
import dev.waggle.model.object.node.EngineDescription;
import dev.waggle.model.object.node.PluginDescription;
import dev.waggle.model.spec.GenericResource;
import dev.waggle.model.spec.Platform;
import dev.waggle.model.spec.Resources;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.spec.network.PublishMode;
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
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The translation of the engine's responses into the agent's types. */
final class EngineAnswers {
  /** HTTP statuses that mean a temporary failure. */
  private static final int TOO_MANY_REQUESTS = 429;

  private static final int UNAVAILABLE = 503;

  /** The exit code that an engine records when a start fails. */
  private static final int NEVER_RAN = 128;

  /** Left out of the node's plugins: Waggle does not use the engine's own overlay driver. */
  private static final String OVERLAY = OverlayLabels.DRIVER;

  private static final Pattern PORT = Pattern.compile("[0-9]{1,5}");
  private static final ObjectMapper JSON = new ObjectMapper();

  private EngineAnswers() {}

  /** Translates a docker-java exception. {@code prefix} goes before the engine's message. */
  static EngineFailure failure(String prefix, RuntimeException thrown) {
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

  static String id(JsonNode container) {
    return container.path("Id").asText("");
  }

  /** Translates a container's inspect response. */
  static ContainerView view(JsonNode container) {
    JsonNode state = container.path("State");
    String status = state.path("Status").asText("");
    boolean neverRan = ContainerStates.time(state.path("StartedAt")).isEmpty();
    if (neverRan && status.equals("dead")) {
      return ContainerView.exited(id(container), NEVER_RAN)
          .withError(Optional.of("the container was removed before its start"));
    }
    Phase phase = neverRan && status.equals("removing") ? Phase.CREATED : phase(status);
    return new ContainerView(
        id(container),
        phase,
        state.path("Pid").asLong(),
        state.path("ExitCode").asLong(),
        HealthChecks.health(container),
        status.equals("paused"),
        ContainerStates.failedCheck(container),
        ContainerStates.error(container),
        false,
        Optional.empty(),
        ports(container.path("NetworkSettings").path("Ports")),
        TaskWarnings.of(container),
        EngineDisks.unnamedVolumes(container),
        Optional.empty());
  }

  /** A paused container counts as running, because it keeps its resources. */
  private static Phase phase(String status) {
    return switch (status) {
      case "" -> throw EngineFailure.unclear("the engine reported a container without a state");
      case "created" -> Phase.CREATED;
      case "exited", "dead", "removing" -> Phase.EXITED;
      default -> Phase.RUNNING;
    };
  }

  static EngineFacts facts(JsonNode info, ContainerdRoot containerd) {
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

  static List<Path> directories(JsonNode info, ContainerdRoot containerd) {
    Optional<Path> images =
        info.path("DriverStatus").toString().contains(ContainerdRoot.DRIVER_TYPE)
            ? containerd.find(text(info.path("Containerd"), "Address"))
            : Optional.empty();
    return Stream.concat(images.stream(), dataRoot(info).stream()).toList();
  }

  static Optional<Path> dataRoot(JsonNode info) {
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

  static boolean isRunning(JsonNode listed) {
    String state = listed.path("State").asText("");
    return !state.isEmpty() && phase(state) == Phase.RUNNING;
  }

  /** A list shows health only in its status text: {@code Up 3 minutes (unhealthy)}. */
  static boolean isHealthy(JsonNode listed) {
    return listed.path("State").asText("").equals("running")
        && !listed.path("Status").asText("").contains("(unhealthy)");
  }

  /**
   * Returns the bound ports, sorted because the engine's order varies. As in Docker, a port bound
   * for both IPv4 and IPv6 appears twice. Exposed port ranges have no binding and are skipped.
   */
  private static List<PortConfig> ports(JsonNode ports) {
    List<PortConfig> bound = new ArrayList<>();
    for (Map.Entry<String, JsonNode> exposed : ports.properties()) {
      String[] parts = exposed.getKey().split("/", 2);
      Optional<Long> target = number(parts[0]);
      if (target.isPresent()) {
        String protocol = parts.length == 2 ? parts[1] : "tcp";
        exposed.getValue().forEach(host -> bound.add(port(target.get(), protocol, host)));
      }
    }
    bound.sort(
        Comparator.comparing(PortConfig::targetPortOrZero)
            .thenComparing(port -> port.protocol().orElse(""))
            .thenComparing(PortConfig::publishedPortOrZero));
    return bound;
  }

  private static PortConfig port(long target, String protocol, JsonNode host) {
    return new PortConfig(
        Optional.empty(),
        Optional.of(protocol),
        Optional.of(target),
        number(host.path("HostPort").asText("")),
        Optional.of(PublishMode.HOST.apiName()),
        Extra.NONE);
  }

  private static Optional<Long> number(String digits) {
    return PORT.matcher(digits).matches() ? Optional.of(Long.valueOf(digits)) : Optional.empty();
  }
}
