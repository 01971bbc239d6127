package dev.waggle.agent.adapter.engine.docker.keep;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.dockerjava.transport.DockerHttpClient;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.model.policy.AnonymousVolumes;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Runs a sleeping container on each adopted anonymous volume. Nothing less stops {@code docker
 * system prune --volumes} on the engine, which first removes all stopped containers. The container
 * has an empty image and the host's own {@code sleep}, so nothing is pulled. Thread-safe.
 */
public final class VolumeKeepers {
  private static final Logger LOG = System.getLogger(VolumeKeepers.class.getName());
  private static final String PREFIX = "waggle-keep-";
  private static final String LABEL = "dev.waggle.keeps";
  private static final String IMAGE = "waggle-keep";
  private static final byte[] EMPTY_TAR = new byte[1024];
  private static final byte[] NO_BODY = {};
  private static final int NOT_FOUND = 404;

  private final DockerHttpClient http;
  private final ObjectMapper json = new ObjectMapper();
  private final Lock lock = new ReentrantLock();
  private boolean hasWarned;

  /**
   * @param http without a timeout, because deleting a large volume takes long
   */
  public VolumeKeepers(DockerHttpClient http) {
    this.http = http;
  }

  /**
   * @param summary an entry of the engine's container list
   */
  public static boolean isKeeper(JsonNode summary) {
    return summary.path("Labels").has(LABEL);
  }

  /**
   * Keeps exactly these volumes, as far as this engine has them. The next call retries a failure.
   */
  public void keepOnly(List<String> volumes, List<JsonNode> containers) {
    if (lock.tryLock()) {
      try {
        reconcile(volumes, containers);
      } finally {
        lock.unlock();
      }
    }
  }

  /** Only logs a failure. {@code waggle clean} removes what is left. */
  public void releaseAll(Supplier<List<JsonNode>> containers) {
    lock.lock();
    try {
      reconcile(List.of(), containers.get());
    } catch (EngineFailure e) {
      LOG.log(Level.WARNING, "cannot look for containers that keep volumes: {0}", e.text());
    } finally {
      lock.unlock();
    }
  }

  /** Removes the volume, after these stopped containers and its keeper. */
  public void removeVolume(String volume, List<String> containers) {
    lock.lock();
    try {
      containers.forEach(name -> send(Request.Method.DELETE, "/containers/" + name, NO_BODY));
      release(volume);
      send(Request.Method.DELETE, "/volumes/" + volume, NO_BODY);
    } finally {
      lock.unlock();
    }
  }

  private void reconcile(List<String> volumes, List<JsonNode> containers) {
    Map<String, Boolean> isRunning = new TreeMap<>();
    containers.stream()
        .filter(VolumeKeepers::isKeeper)
        .forEach(one ->
            isRunning.put(
                one.path("Labels").path(LABEL).asText(""),
                one.path("State").asText("").equals("running")));
    volumes.forEach(volume -> isRunning.putIfAbsent(volume, false));
    isRunning.forEach((volume, runs) -> {
      try {
        if (!volumes.contains(volume)) {
          release(volume);
        } else if (!runs && AnonymousVolumes.isEngineName(volume)) {
          start(volume);
        }
      } catch (EngineFailure e) {
        LOG.log(
            hasWarned ? Level.DEBUG : Level.WARNING,
            "a prune may delete the volume {0}: {1}",
            volume,
            e.text());
        hasWarned = true;
      }
    });
  }

  private void release(String volume) {
    if (AnonymousVolumes.isEngineName(volume)
        && send(Request.Method.DELETE, "/containers/" + PREFIX + volume + "?force=true", NO_BODY)) {
      // The image goes with the last keeper. Until then the engine refuses.
      try {
        send(Request.Method.DELETE, "/images/" + IMAGE, NO_BODY);
      } catch (EngineFailure _) {
        return;
      }
    }
  }

  private void start(String volume) {
    String start = "/containers/" + PREFIX + volume + "/start";
    // The engine would create a missing volume, and a task would take that for its data.
    if (send(Request.Method.GET, "/volumes/" + volume, NO_BODY)
        && !send(Request.Method.POST, start, NO_BODY)) {
      if (!send(Request.Method.GET, "/images/" + IMAGE + "/json", NO_BODY)) {
        send(Request.Method.POST, "/images/create?fromSrc=-&repo=" + IMAGE, EMPTY_TAR);
      }
      send(Request.Method.POST, "/containers/create?name=" + PREFIX + volume, keeper(volume));
      send(Request.Method.POST, start, NO_BODY);
    }
  }

  private byte[] keeper(String volume) {
    Stream<String> programs =
        Stream.of("/bin", "/lib", "/lib64", "/usr")
            .filter(directory -> Files.exists(Path.of(directory)))
            .map(directory -> directory + ":" + directory + ":ro");
    Map<String, Object> host =
        Map.of(
            "Binds", Stream.concat(programs, Stream.of(volume + ":/kept:ro,nocopy")).toList(),
            "NetworkMode", "none",
            "CapDrop", List.of("ALL"),
            "LogConfig", Map.of("Type", "none"),
            "RestartPolicy", Map.of("Name", "always"));
    Map<String, Object> container =
        Map.of(
            "Image",
            IMAGE,
            "Cmd",
            List.of("/bin/sleep", "2147483647"),
            "User",
            "65534:65534",
            "StopSignal",
            "SIGKILL",
            "Labels",
            Map.of(LABEL, volume),
            "HostConfig",
            host);
    return json.valueToTree(container).toString().getBytes(StandardCharsets.UTF_8);
  }

  /** Returns whether the engine has the object. */
  private boolean send(Request.Method method, String path, byte[] body) {
    Request.Builder request = Request.builder().method(method).path(path);
    if (body.length > 0) {
      request.putHeader("Content-Type", "application/json").bodyBytes(body);
    }
    try (Response response = http.execute(request.build())) {
      int status = response.getStatusCode();
      String answer = new String(response.getBody().readAllBytes(), StandardCharsets.UTF_8);
      if (status >= 400 && status != NOT_FOUND) {
        throw EngineFailure.unclear(json.readTree(answer).path("message").asText(answer));
      }
      return status != NOT_FOUND;
    } catch (EngineFailure refused) {
      throw refused;
    } catch (IOException | RuntimeException e) {
      throw EngineFailure.unclear("the engine does not answer: " + e.getMessage(), e);
    }
  }
}
