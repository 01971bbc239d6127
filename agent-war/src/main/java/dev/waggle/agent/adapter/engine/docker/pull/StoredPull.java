package dev.waggle.agent.adapter.engine.docker.pull;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.dockerjava.transport.DockerHttpClient;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.core.image.ImageRelay;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.node.HttpAnswer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Brings a stored image into the engine: pulls it from a relay, tags it, and removes the relay's
 * name. After a crash or a prune between two steps, the next run does what is left.
 */
final class StoredPull {
  /** A prune, or another agent on the engine, can fail an attempt. A full disk fails them all. */
  private static final int MAX_ENGINE_ERRORS = 3;

  private static final long FIRST_PAUSE_MILLIS = 250;
  private static final long LONGEST_PAUSE_MILLIS = 30_000;
  private static final ObjectMapper JSON = new ObjectMapper();

  private final DockerHttpClient http;
  private final StoredImageName name;
  private final ImageRelay.Opener relays;
  private volatile Optional<ImageRelay> lastRelay = Optional.empty();

  StoredPull(DockerHttpClient http, StoredImageName name, ImageRelay.Opener relays) {
    this.http = http;
    this.name = name;
    this.relays = relays;
  }

  /** Why the pull waits for the managers; any thread. */
  Optional<String> trouble() {
    return lastRelay.flatMap(ImageRelay::trouble);
  }

  /** Returns the engine's error. While the managers are at fault it keeps trying. */
  Optional<String> run(Pull pull) throws IOException, InterruptedException {
    int engineErrors = 0;
    long pause = 0;
    Optional<JsonNode> image = inspect();
    while (image.isEmpty()) {
      Thread.sleep(pause);
      pause = Math.min(2 * pause + FIRST_PAUSE_MILLIS, LONGEST_PAUSE_MILLIS);
      Optional<String> error = pullAndTag(pull);
      image = inspect();
      if (image.isEmpty()
          && error.isPresent()
          && trouble().isEmpty()
          && ++engineErrors == MAX_ENGINE_ERRORS) {
        return error.map(StoredPull::withAdvice);
      }
    }
    for (String other : ImageNames.all(image.get())) {
      if (ImageRelay.isRelayed(other)) {
        send(Request.Method.DELETE, other + "?noprune=true"); // a name that stays does no harm
      }
    }
    return Optional.empty();
  }

  private Optional<String> pullAndTag(Pull pull) throws IOException, InterruptedException {
    try (ImageRelay relay = relays.open(name)) {
      lastRelay = Optional.of(relay);
      String relayed = relay.awaitName();
      Optional<String> error =
          pull.request(new WantedImage(relayed, Optional.of(relay.registryAuth())));
      if (error.isPresent()) {
        return error;
      }
      HttpAnswer tag =
          send(
              Request.Method.POST,
              relayed
                  + "/tag?repo="
                  + StoredImageName.PREFIX
                  + name.repository()
                  + "&tag="
                  + name.hash());
      return tag.isSuccess() || tag.status() == 404 ? Optional.empty() : Optional.of(message(tag));
    }
  }

  private static String withAdvice(String error) {
    return error.contains("connection refused")
        ? "the engine cannot reach this node's 127.0.0.1. With a rootless engine or Docker Desktop, push the image to a registry instead: "
            + error
        : error;
  }

  private Optional<JsonNode> inspect() throws IOException {
    HttpAnswer answer = send(Request.Method.GET, name + "/json");
    if (answer.status() == 404) {
      return Optional.empty();
    }
    if (!answer.isSuccess()) {
      throw EngineFailure.unclear(message(answer));
    }
    return Optional.of(JSON.readTree(answer.body()));
  }

  private static String message(HttpAnswer answer) {
    return EngineError.message(new String(answer.body(), StandardCharsets.UTF_8));
  }

  private HttpAnswer send(Request.Method method, String path) throws IOException {
    try (Response response =
        http.execute(Request.builder().method(method).path("/images/" + path).build())) {
      return new HttpAnswer(response.getStatusCode(), response.getBody().readAllBytes());
    }
  }
}
