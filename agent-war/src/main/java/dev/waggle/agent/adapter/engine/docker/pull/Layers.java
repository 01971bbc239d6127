package dev.waggle.agent.adapter.engine.docker.pull;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The progress of one pull, from the lines of the engine's stream. Shared between threads. */
final class Layers {
  private static final long MEGABYTE = 1_000_000;
  private static final String DOWNLOADING = "Downloading";
  private static final String ALREADY_EXISTS = "Already exists";
  private static final Set<String> DONE = Set.of("Pull complete", ALREADY_EXISTS);

  private final Map<String, Layer> layers = new HashMap<>();
  private final String source;

  /**
   * @param current the bytes or seconds of the layer's current step
   */
  private record Layer(String status, long current, long downloaded) {
    boolean isDone() {
      return DONE.contains(status);
    }
  }

  Layers(String source) {
    this.source = source;
  }

  /** Returns whether the line shows progress. The containerd store repeats its lines in a stall. */
  synchronized boolean update(JsonNode line) {
    String id = line.path("id").asText("");
    String status = line.path("status").asText("");
    if (id.isEmpty() || status.startsWith("Pulling from")) {
      return true;
    }
    long current = line.at("/progressDetail/current").asLong();
    Layer before = layers.get(id);
    long priorBytes = before == null ? 0 : before.downloaded();
    Layer after = new Layer(status, current, status.equals(DOWNLOADING) ? current : priorBytes);
    layers.put(id, after);
    return !after.equals(before);
  }

  /** Whether the image has a layer that the node did not have. */
  synchronized boolean hasNew() {
    return layers.values().stream().anyMatch(layer -> !layer.status().equals(ALREADY_EXISTS));
  }

  /** The ids of the layers that the node still lacks. */
  synchronized Set<String> missing() {
    return layers.entrySet().stream()
        .filter(layer -> !layer.getValue().isDone())
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  /** Returns the task's status message. It has no total, because layer sizes arrive late. */
  synchronized String summary() {
    if (layers.isEmpty()) {
      return "pulling the image: waiting for " + source;
    }
    return "pulling the image: %s of %s layers complete, %s MB downloaded"
        .formatted(
            layers.values().stream().filter(Layer::isDone).count(),
            layers.size(),
            layers.values().stream().mapToLong(Layer::downloaded).sum() / MEGABYTE);
  }
}
