package dev.waggle.agent.adapter.csi;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.waggle.agent.core.volume.CsiStorage;
import dev.waggle.agent.core.volume.VolumeCall;
import dev.waggle.agent.core.volume.VolumeCall.Result;
import dev.waggle.json.EngineJson;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.node.CsiInfo;
import dev.waggle.node.EnginePlugins;
import dev.waggle.node.HttpAnswer;
import dev.waggle.node.LocalHttp;
import dev.waggle.protocol.volume.VolumeOrder;
import dev.waggle.protocol.volume.VolumeOrder.Action;
import dev.waggle.protocol.volume.VolumeOrder.Subject;
import dev.waggle.protocol.volume.VolumeOutcome;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The CSI plugins of the host's engine. gRPC's classes are loaded only if there is a plugin. */
public final class EngineStorage implements CsiStorage {
  private static final Logger LOG = System.getLogger(EngineStorage.class.getName());
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(15);

  /** Long, because a first mount may format the disk. */
  private static final Duration NODE_CALL_TIMEOUT = Duration.ofMinutes(2);

  /** Fits a CSI volume context (4 KiB), yet lets one heartbeat carry many outcomes. */
  private static final int MAX_OUTCOME_BYTES = 8 << 10;

  private final LocalHttp engine;
  private final EnginePlugins sockets;
  private final ObjectMapper json = new ObjectMapper();
  private volatile boolean hadNoPlugins;

  public EngineStorage(Path engineSocket, EnginePlugins sockets) {
    this.engine = new LocalHttp(engineSocket);
    this.sockets = sockets;
  }

  @Override
  public Optional<List<Plugin>> plugins() {
    if (hadNoPlugins && sockets.noneRuns()) {
      return Optional.of(List.of());
    }
    try {
      List<Plugin> all =
          get("/plugins")
              .valueStream()
              .filter(one -> one.path("Enabled").asBoolean())
              .map(EngineStorage::plugin)
              .filter(one -> !one.capabilities().isEmpty())
              .toList();
      hadNoPlugins = all.isEmpty();
      return Optional.of(all);
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  private static Plugin plugin(JsonNode summary) {
    JsonNode types = summary.at("/Config/Interface/Types");
    return new Plugin(
        summary.path("Id").asText(),
        summary.path("Name").asText(),
        Stream.of(VolumeOrder.CONTROLLER, VolumeOrder.NODE)
            .filter(capability ->
                types
                    .valueStream()
                    .anyMatch(type -> type.asText().startsWith("docker." + capability + "/")))
            .toList());
  }

  @Override
  public Optional<CsiInfo> describe(Plugin plugin) {
    try (CsiChannel channel =
        new CsiChannel(
            sockets.socket(plugin.name(), VolumeOrder.NODE),
            System.nanoTime() + QUERY_TIMEOUT.toNanos())) {
      return Optional.of(checkSize(CsiCalls.describe(channel, plugin.name())));
    } catch (IOException | RuntimeException | Error e) {
      LOG.log(
          Level.WARNING,
          "cannot use the CSI plugin {0}: {1}",
          plugin.name(),
          VolumeOutcome.shorten(errorText(e)));
      return Optional.empty();
    }
  }

  @Override
  public Result execute(VolumeCall call) {
    Map<String, String> secrets = new TreeMap<>();
    call.secrets()
        .forEach((key, data) -> secrets.put(key, new String(data.bytes(), StandardCharsets.UTF_8)));
    try {
      return carryOut(call, secrets);
    } catch (IOException | RuntimeException | Error e) {
      return new Result(
          VolumeOutcome.failed(
              call.order(), Passwords.masked(errorText(e), call.order(), secrets.values())));
    }
  }

  private Result carryOut(VolumeCall call, Map<String, String> secrets) throws IOException {
    VolumeOrder order = call.order();
    Action action = order.action();
    long deadline =
        System.nanoTime()
            + (action.isOfController() ? VolumeOrder.CONTROLLER_CALL : NODE_CALL_TIMEOUT).toNanos();
    if (action == Action.CONFIRM || action == Action.UNMOUNT) {
      requireStopped(order);
      if (action == Action.CONFIRM || !call.mayBeMounted()) {
        return new Result(VolumeOutcome.done(order));
      }
    }
    order
        .volume()
        .secrets()
        .forEach((key, name) -> {
          if (!secrets.containsKey(key)) {
            throw new CsiFailure("secret " + name + " not found: create it again");
          }
        });
    Path socket =
        sockets.socket(
            order.volume().plugin(),
            action.isOfController() ? VolumeOrder.CONTROLLER : VolumeOrder.NODE);
    Optional<String> path =
        action == Action.MOUNT ? Optional.of(hostPath(order.volume())) : Optional.empty();
    try (CsiChannel channel = new CsiChannel(socket, deadline)) {
      return new Result(checkSize(new CsiCalls(channel, order, secrets).carryOut()), path);
    }
  }

  private static <T> T checkSize(T answer) {
    if (EngineJson.log().toJsonBytes(answer).length > MAX_OUTCOME_BYTES) {
      throw new CsiFailure("the plugin's answer is larger than " + MAX_OUTCOME_BYTES + " bytes");
    }
    return answer;
  }

  /** Fails if a running container uses the volume, because the plugin would unmount it anyway. */
  private void requireStopped(VolumeOrder order) throws IOException {
    for (JsonNode container : get("/containers/json")) {
      String task = container.path("Labels").path("com.docker.swarm.task.id").asText();
      boolean mustBeStopped =
          order.action() == Action.UNMOUNT
              || order.holder().map(TaskId::value).equals(Optional.of(task));
      if (mustBeStopped
          && container
              .path("Mounts")
              .valueStream()
              .anyMatch(
                  mount -> mount.path("Source").asText().endsWith("/" + order.volume().id()))) {
        throw new CsiFailure("container " + container.at("/Names/0").asText() + " still uses it");
      }
    }
  }

  /** Returns the mount's host path. Without propagation a task would get an empty directory. */
  private String hostPath(Subject volume) throws IOException {
    JsonNode plugin = get("/plugins/" + volume.plugin() + "/json");
    Path propagatedMount = Path.of(plugin.at("/Config/PropagatedMount").asText());
    Path target = Path.of(CsiCalls.PUBLISH_DIR + volume.id());
    if (!target.startsWith(propagatedMount)) {
      throw new CsiFailure("the plugin needs the propagatedMount " + target.getParent());
    }
    return Path.of(
            get("/info").path("DockerRootDir").asText(),
            "plugins",
            plugin.path("Id").asText(),
            "propagated-mount")
        .resolve(propagatedMount.relativize(target))
        .toString();
  }

  private JsonNode get(String path) throws IOException {
    HttpAnswer answer = engine.get(path, QUERY_TIMEOUT);
    if (!answer.isSuccess()) {
      throw new IOException("the engine answered " + answer.status() + " for " + path);
    }
    return json.readTree(answer.body());
  }

  private static String errorText(Throwable failure) {
    return failure instanceof IOException || failure instanceof CsiFailure
        ? String.valueOf(failure.getMessage())
        : "internal error on this node: " + failure;
  }
}
