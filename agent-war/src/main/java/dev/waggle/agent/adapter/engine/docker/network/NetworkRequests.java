package dev.waggle.agent.adapter.engine.docker.network;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.exception.BadRequestException;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.transport.DockerHttpClient;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.docker.api.EngineAnswers;
import dev.waggle.agent.adapter.engine.docker.api.EngineNetwork;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Changes an engine's networks and their endpoints. The requests are plain JSON, since
 * docker-java's classes lack fields that we need. Calls throw {@link EngineFailure} unless they say
 * otherwise.
 */
public final class NetworkRequests {
  private final DockerHttpClient http;
  private final ObjectMapper json;

  public NetworkRequests(DockerHttpClient http, ObjectMapper json) {
    this.http = http;
    this.json = json;
  }

  /**
   * @param settings the request body without the name
   */
  void create(String name, Map<String, Object> settings) {
    Map<String, Object> body = new TreeMap<>(settings);
    body.put("Name", name);
    body.put("CheckDuplicate", true);
    execute(post("/networks/create", body));
  }

  /** False if the engine refuses, as it does while a container runs on the network. */
  boolean remove(EngineNetwork network) {
    try {
      execute(
          Request.builder()
              .method(Request.Method.DELETE)
              .path("/networks/" + network.id())
              .build());
      return true;
    } catch (EngineFailure.Fatal refused) {
      return refused.getCause() instanceof NotFoundException;
    }
  }

  void connect(String container, ContainerEndpoint endpoint) {
    execute(
        post(
            "/networks/" + escaped(endpoint.network()) + "/connect",
            Map.of("Container", container, "EndpointConfig", endpoint.settings())));
  }

  /**
   * @param network the network's name; the network may no longer exist
   */
  void disconnect(String container, String network) {
    execute(
        post(
            "/networks/" + escaped(network) + "/disconnect",
            Map.of("Container", container, "Force", true)));
  }

  /** Creates a container on these networks and returns its id. Throws what docker-java would. */
  String createContainer(CreateContainerCmd request, List<ContainerEndpoint> endpoints) {
    ObjectNode body = json.valueToTree(request);
    body.withObjectProperty("HostConfig").put("NetworkMode", endpoints.getFirst().network());
    ObjectNode configs = body.putObject("NetworkingConfig").putObject("EndpointsConfig");
    endpoints.forEach(each -> configs.set(each.network(), json.valueToTree(each.settings())));
    String name = escaped(String.valueOf(request.getName()));
    return EngineAnswers.id(send(post("/containers/create?name=" + name, body)));
  }

  /** Any other request. Throws what docker-java would. */
  public void submit(String path, Object body) {
    send(post(path, body));
  }

  private Request post(String path, Object body) {
    return Request.builder()
        .method(Request.Method.POST)
        .path(path)
        .putHeader("Content-Type", "application/json")
        .bodyBytes(json.valueToTree(body).toString().getBytes(StandardCharsets.UTF_8))
        .build();
  }

  private void execute(Request request) {
    try {
      send(request);
    } catch (RuntimeException e) {
      throw EngineAnswers.failure("", e);
    }
  }

  private JsonNode send(Request request) {
    try (Response response = http.execute(request);
        InputStream body = response.getBody()) {
      String text = new String(body.readAllBytes(), StandardCharsets.UTF_8);
      return switch (response.getStatusCode()) {
        case 200, 201, 204 -> json.readTree(text);
        case 400 -> throw new BadRequestException(text);
        case 404 -> throw new NotFoundException(text);
        case 409 -> throw new ConflictException(text);
        default -> throw new DockerException(text, response.getStatusCode());
      };
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String escaped(String name) {
    return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
