package dev.waggle.manager.adapter.gate.network;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.manager.adapter.gate.upstream.Upstreams;
import dev.waggle.model.task.TaskName;
import dev.waggle.node.AgentSocket.Starting;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The network settings of an inspected container of the host's engine. */
record InspectedContainer(Upstreams upstreams, Object json) {
  /** The endpoint fields that a user can set. The engine fills in the others at each start. */
  private static final Set<String> SETTINGS =
      Set.of("IPAMConfig", "Links", "Aliases", "DriverOpts", "GwPriority", "MacAddress");

  /** Inspects the container. Returns empty on failure; the engine reports the error later. */
  static Optional<InspectedContainer> of(Upstreams upstreams, String reference) {
    if (!reference.matches("/?[\\w.-]+")) {
      return Optional.empty();
    }
    DockerAnswer answer =
        upstreams.engine(HttpMethod.GET, "/containers/" + reference.replace("/", "") + "/json");
    return answer.status() == 200
        ? Optional.of(new InspectedContainer(upstreams, JsonTree.parse(answer)))
        : Optional.empty();
  }

  String name() {
    return JsonTree.text(json, "Name").replaceFirst("^/", "");
  }

  boolean isRunning() {
    return Boolean.TRUE.equals(JsonTree.at(json, "State", "Running"));
  }

  /** Returns a request for the agent to add DNS at start; empty if it was added at creation. */
  Optional<Starting> pendingDnsSetup() {
    long pid = JsonTree.at(json, "State", "Pid") instanceof Number number ? number.longValue() : 0;
    return JsonTree.text(json, "Config", "Labels", AddedDns.LABEL).isEmpty()
        ? Optional.of(new Starting(JsonTree.text(json, "Id"), pid))
        : Optional.empty();
  }

  boolean isTask() {
    return TaskName.matches(
        List.of("/" + name()), JsonTree.text(json, "Config", "Labels", TaskName.LABEL));
  }

  /** Returns the endpoints by the engine's network name. */
  Map<String, @Nullable Object> endpoints() {
    return JsonTree.object(JsonTree.at(json, "NetworkSettings", "Networks"));
  }

  Map<String, @Nullable Object> settingsOn(String network) {
    Map<String, @Nullable Object> settings = JsonTree.object(endpoints().get(network));
    settings.keySet().retainAll(SETTINGS);
    return settings;
  }

  /**
   * Replaces an endpoint of a stopped container. An engine ignores a second connect, so it takes a
   * disconnect first. If the engine refuses the settings, the old ones come back.
   */
  DockerAnswer reconnect(
      String network, String backingNetwork, Map<String, @Nullable Object> settings) {
    post(network, "/disconnect", "Force", true).requireOk();
    DockerAnswer answer = post(backingNetwork, "/connect", "EndpointConfig", settings);
    if (answer.status() != 200) {
      post(backingNetwork, "/connect", "EndpointConfig", settingsOn(network));
    }
    return answer;
  }

  private DockerAnswer post(String network, String action, String field, Object value) {
    byte[] body =
        EngineJson.api().toJsonBytes(Map.of("Container", JsonTree.text(json, "Id"), field, value));
    return upstreams.engine(HttpMethod.POST, "/networks/" + network + action, body);
  }
}
