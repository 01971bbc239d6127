package dev.waggle.agent.adapter.engine.docker.pull;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.dockerjava.transport.DockerHttpClient;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import dev.waggle.agent.core.image.ImageRelay;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.node.Threads;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * One image pull, on a thread of its own. It does not use docker-java's command, which refuses some
 * valid names and drops or adds fields of the credentials.
 */
final class Pull {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final DockerHttpClient http;
  private final Optional<StoredPull> stored;
  private final Layers layers;
  private final CompletableFuture<Optional<String>> error = new CompletableFuture<>();
  private final Thread thread;
  private final LongSupplier nanos;
  private volatile long progressNanos;

  Pull(DockerHttpClient http, WantedImage image, ImageRelay.Opener relays, LongSupplier nanos) {
    this.http = http;
    stored = StoredImageName.parse(image.name()).map(name -> new StoredPull(http, name, relays));
    layers = new Layers(image.source());
    this.nanos = nanos;
    progressNanos = nanos.getAsLong();
    thread = Threads.daemon("waggle-pull", () -> run(image));
  }

  Pull start() {
    thread.start();
    return this;
  }

  Layers layers() {
    return layers;
  }

  /** Completes with the engine's error, empty on success, or exceptionally if the call fails. */
  CompletableFuture<Optional<String>> error() {
    return error;
  }

  Optional<String> trouble() {
    return stored.flatMap(StoredPull::trouble);
  }

  Duration idleTime() {
    return Duration.ofNanos(nanos.getAsLong() - progressNanos);
  }

  /** The interrupt closes the connection, and the engine then cancels the pull. */
  void cancel() {
    if (error.cancel(false)) {
      thread.interrupt();
    }
  }

  private void run(WantedImage image) {
    try {
      error.complete(stored.isPresent() ? stored.get().run(this) : request(image));
    } catch (ImageRelay.Lost e) {
      error.complete(Optional.ofNullable(e.getMessage()));
    } catch (IOException e) {
      error.completeExceptionally(new UncheckedIOException(e));
    } catch (InterruptedException | RuntimeException | Error e) {
      error.completeExceptionally(e);
    }
  }

  /** Lets the engine pull, and returns its error. */
  Optional<String> request(WantedImage image) throws IOException {
    Request.Builder request =
        Request.builder()
            .method(Request.Method.POST)
            .path(
                "/images/create?fromImage="
                    + URLEncoder.encode(image.name(), StandardCharsets.UTF_8));
    image.header().ifPresent(header -> request.putHeader("X-Registry-Auth", header));
    try (Response response = http.execute(request.build())) {
      InputStream body = response.getBody();
      return response.getStatusCode() < 300 ? readProgress(body) : Optional.of(readError(body));
    }
  }

  private Optional<String> readProgress(InputStream body) throws IOException {
    Optional<String> lastError = Optional.empty();
    MappingIterator<JsonNode> lines = JSON.readerFor(JsonNode.class).readValues(body);
    while (lines.hasNextValue()) {
      JsonNode line = lines.nextValue();
      if (line.has("errorDetail")) {
        lastError = Optional.of(line.at("/errorDetail/message").asText("no reason given"));
      } else {
        onProgress(line);
      }
    }
    return lastError;
  }

  private void onProgress(JsonNode line) {
    long now = nanos.getAsLong();
    if (layers.update(line)) {
      progressNanos = now;
    }
  }

  private static String readError(InputStream body) throws IOException {
    return EngineError.message(new String(body.readAllBytes(), StandardCharsets.UTF_8).strip());
  }
}
