package dev.waggle.agent.adapter.engine.docker.api;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.transport.DockerHttpClient;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.model.api.ApiVersion;
import dev.waggle.protocol.exec.ExecFrame;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Read-only queries to an engine. The answers are read as JSON: docker-java's classes refuse a
 * whole answer for one value that they do not know, such as a range of exposed ports. A failed
 * query says nothing about its subject, so no failure is fatal.
 */
public final class EngineQueries {
  private static final int NOT_FOUND = 404;
  private static final String NETWORKS = "/networks";
  private static final Set<String> STOPPED = Set.of("created", "exited", "dead", "removing");
  private static final ObjectMapper JSON = new ObjectMapper();

  private final DockerHttpClient http;

  private final Map<String, List<JsonNode>> cache = new HashMap<>();

  private boolean isCaching;

  public EngineQueries(DockerHttpClient http) {
    this.http = http;
  }

  /**
   * Runs work in which networks and containers are listed only once. An instance on which this is
   * called is confined to one thread.
   */
  public void withCachedLists(Runnable work) {
    isCaching = true;
    try {
      work.run();
    } finally {
      isCaching = false;
      cache.clear();
    }
  }

  public void invalidateNetworks() {
    cache.remove(NETWORKS);
  }

  /** Rejects an answer without CPUs, which would make the managers move the node's tasks. */
  public JsonNode info() {
    return get("/info", "")
        .filter(info -> info.path("NCPU").asLong() > 0)
        .orElseThrow(() -> EngineFailure.unclear("the engine's answer to /info is incomplete"));
  }

  /** Inspects a container by id or name, in any state. */
  public Optional<JsonNode> container(String reference) {
    return get("/containers/" + reference + "/json", "");
  }

  /**
   * Lists all containers with these labels. A 404 is a failure, not an empty list: it may come from
   * whatever serves the socket while the engine starts.
   *
   * @param labels each {@code name} or {@code name=value}
   */
  public List<JsonNode> containers(List<String> labels) {
    String filters = JSON.valueToTree(Map.of("label", labels)).toString();
    return list("containers", "/containers/json", "all=true&filters=" + filters);
  }

  public Optional<JsonNode> network(String name) {
    return get(NETWORKS + "/" + name, "");
  }

  /** The running containers with a mount whose source or target is one of these paths. */
  public List<JsonNode> runningWithMounts(List<String> mounts) {
    String filters = JSON.valueToTree(Map.of("volume", mounts)).toString();
    return list("containers", "/containers/json", "filters=" + filters);
  }

  /** A container's counters, without the second reading that a rate would need. */
  public Optional<JsonNode> stats(String id) {
    return get("/containers/" + id + "/stats", "stream=false&one-shot=true");
  }

  /** The paths that differ from the container's image. */
  public List<JsonNode> changes(String id) {
    return get("/containers/" + id + "/changes", "").stream()
        .flatMap(JsonNode::valueStream)
        .toList();
  }

  /** The size and mode of a container's file; empty if it is gone. */
  public Optional<JsonNode> stat(String id, String path) {
    String target =
        "/containers/" + id + "/archive?path=" + URLEncoder.encode(path, StandardCharsets.UTF_8);
    try (Response response = http.execute(Request.builder().method("HEAD").path(target).build())) {
      String stat = response.getHeader("X-Docker-Container-Path-Stat");
      return stat == null
          ? Optional.empty()
          : Optional.of(JSON.readTree(Base64.getDecoder().decode(stat)));
    } catch (IOException | RuntimeException e) {
      throw EngineFailure.unclear("the engine cannot describe a container's file", e);
    }
  }

  public Optional<JsonNode> exec(String id) {
    return get("/exec/" + id + "/json", "");
  }

  /** Skips the costly {@code /version} before engine 29: those serve all old API versions. */
  public ExecFrame.Ready apiVersions() {
    Optional<ApiVersion> highest = highestApi();
    Optional<JsonNode> version =
        highest.filter(it -> !it.isBelow("1.52")).flatMap(_ -> get("/version", ""));
    return new ExecFrame.Ready(
        version.map(it -> it.path("MinAPIVersion").asText("")).orElse(""),
        highest.map(ApiVersion::text).orElse(""));
  }

  public Optional<ApiVersion> highestApi() {
    return apiVersion().flatMap(ApiVersion::parse);
  }

  public boolean supportsApi(String api) {
    return highestApi().filter(highest -> !highest.isBelow(api)).isPresent();
  }

  private Optional<String> apiVersion() {
    try (Response pong =
        http.execute(Request.builder().method(Request.Method.GET).path("/_ping").build())) {
      return Optional.ofNullable(pong.getHeader("Api-Version"));
    } catch (RuntimeException e) {
      throw EngineFailure.temporary(EngineAnswers.failure("", e).text(), e);
    }
  }

  public List<JsonNode> allContainers() {
    return cachedList("containers", "/containers/json", "all=true");
  }

  public List<JsonNode> runningContainers() {
    return isCaching
        ? allContainers().stream()
            .filter(one -> !STOPPED.contains(one.path("State").asText("")))
            .toList()
        : list("containers", "/containers/json", "");
  }

  public List<EngineNetwork> networks() {
    return cachedList("networks", NETWORKS, "").stream().map(EngineNetwork::new).toList();
  }

  private List<JsonNode> cachedList(String kind, String path, String query) {
    return isCaching
        ? cache.computeIfAbsent(path, _ -> list(kind, path, query))
        : list(kind, path, query);
  }

  private List<JsonNode> list(String kind, String path, String query) {
    List<JsonNode> items = new ArrayList<>();
    get(path, query)
        .filter(JsonNode::isArray)
        .orElseThrow(() -> EngineFailure.unclear("the engine returned no list of " + kind))
        .forEach(items::add);
    return items;
  }

  public Optional<JsonNode> volume(String name) {
    return get("/volumes/" + name, "");
  }

  /** Lists the {@code local} driver's volumes. A warning means that the list is incomplete. */
  public List<JsonNode> localVolumes() {
    return get("/volumes", "filters={\"driver\":[\"local\"]}")
        .filter(answer -> answer.has("Volumes") && answer.path("Warnings").isEmpty())
        .orElseThrow(() -> EngineFailure.unclear("the engine returned no complete list of volumes"))
        .path("Volumes")
        .valueStream()
        .toList();
  }

  /** Lists the volumes of all drivers that respond. */
  public List<JsonNode> volumes() {
    return get("/volumes", "").stream()
        .flatMap(answer -> answer.path("Volumes").valueStream())
        .toList();
  }

  public List<JsonNode> images() {
    return list("images", "/images/json", "all=true");
  }

  public Set<String> imageIds() {
    return images().stream().map(EngineAnswers::id).collect(Collectors.toSet());
  }

  public boolean hasImage(String name) {
    return image(name).isPresent();
  }

  /** Inspects an image by id or name. */
  public Optional<JsonNode> image(String reference) {
    return get("/images/" + reference + "/json", "");
  }

  private Optional<JsonNode> get(String path, String query) {
    Request request =
        Request.builder().method(Request.Method.GET).path(target(path, query)).build();
    try (Response response = http.execute(request);
        InputStream body = response.getBody()) {
      int status = response.getStatusCode();
      if (status == NOT_FOUND) {
        return Optional.empty();
      }
      if (status >= 300) {
        String message = new String(body.readAllBytes(), StandardCharsets.UTF_8);
        throw new DockerException(message, status);
      }
      return Optional.of(JSON.readTree(body));
    } catch (JsonProcessingException e) {
      throw EngineFailure.unclear("the engine's answer is not JSON: " + e.getOriginalMessage(), e);
    } catch (IOException e) {
      throw EngineAnswers.failure("", new RuntimeException(e));
    } catch (RuntimeException e) {
      EngineFailure failure = EngineAnswers.failure("", e);
      throw failure.isTemporary() ? failure : EngineFailure.unclear(failure.text(), e);
    }
  }

  private static String target(String path, String query) {
    try {
      return new URI(null, null, path, query.isEmpty() ? null : query, null).toASCIIString();
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException(e);
    }
  }
}
