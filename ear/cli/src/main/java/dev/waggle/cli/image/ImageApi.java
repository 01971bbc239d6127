package dev.waggle.cli.image;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.cli.command.Connection;
import dev.waggle.cli.command.DockerClient;
import dev.waggle.cli.command.Failure;
import dev.waggle.json.EngineJson;
import dev.waggle.model.image.ImageAdded;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.meta.Words;
import dev.waggle.node.LocalHttpExchange;
import dev.waggle.protocol.Paths;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** Asks a manager to store an image of its engine, and reports the progress. */
record ImageApi(Connection connection, Consumer<String> progress) {
  /** Only for a connection that died silently: the manager ends a transfer that stalls. */
  private static final Duration ADD_TIMEOUT = Duration.ofHours(1);

  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(2);

  private record Detail(long current, long total) {}

  private record Message(
      String status,
      String id,
      Optional<Detail> progressDetail,
      Optional<ImageAdded> aux,
      String error) {
    String text() {
      return (id.isEmpty() ? "" : id + ": ")
          + status
          + progressDetail
              .filter(bytes -> bytes.current() > 0)
              .map(
                  bytes ->
                      " "
                          + Words.bytes(bytes.current())
                          + (bytes.total() > 0 ? " of " + Words.bytes(bytes.total()) : ""))
              .orElse("");
    }
  }

  /** Fails if the manager would refuse the image for any other reason than that it is missing. */
  void checkBeforeBuild(String source) {
    try {
      DockerClient.ErrorResponse error =
          DockerClient.error(connection.send("POST", path(source, Optional.empty()), "", TIMEOUT));
      if (error.isUnknownRoute() || (error.status() != 404 && error.status() != 200)) {
        throw refusal(error);
      }
    } catch (IOException e) {
      throw connection.unreachable(e);
    }
  }

  /** Returns the stored image's name, once a majority of the managers holds it. */
  String add(String source, Optional<String> repository) {
    try {
      return connection
          .send("POST", path(source, repository), "", ADD_TIMEOUT, this::follow)
          .name();
    } catch (IOException e) {
      throw connection.unreachable(e);
    }
  }

  private ImageAdded follow(LocalHttpExchange exchange) throws IOException {
    if (exchange.status() != 200) {
      throw refusal(DockerClient.error(exchange.answer()));
    }
    Optional<ImageAdded> added = Optional.empty();
    long shownAt = System.nanoTime();
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (byte[] part = exchange.read(); part.length > 0; part = exchange.read()) {
      for (byte next : part) {
        line.write(next);
        if (next != '\n' || line.toString(UTF_8).isBlank()) {
          continue;
        }
        Message message = EngineJson.api().fromJson(line.toByteArray(), Message.class);
        line.reset();
        if (!message.error().isEmpty()) {
          throw new Failure("the image was not stored: " + message.error());
        } else if (message.aux().isPresent()) {
          added = message.aux();
        } else if (System.nanoTime() - shownAt > PROGRESS_INTERVAL.toNanos()) {
          shownAt = System.nanoTime();
          progress.accept("  " + message.text());
        }
      }
    }
    ImageAdded image =
        added
            .filter(one -> StoredImageName.parse(one.name()).isPresent())
            .orElseThrow(
                () -> new Failure("the manager stopped before it stored the image: try again"));
    progress.accept("Stored " + image.name() + " (" + Words.bytes(image.size()) + ")");
    return image;
  }

  private Failure refusal(DockerClient.ErrorResponse error) {
    if (connection.isOtherProduct(error, TIMEOUT)) {
      return new Failure(connection.notWaggle());
    }
    // An older manager forwards the request, and a newer leader serves it to no other node.
    return error.isUnknownRoute() || error.getMessage().contains("not served over the network")
        ? new Failure(
            "this manager is too old to store images: upgrade all managers, or push the image to a registry")
        : Failure.of(error);
  }

  private static String path(String source, Optional<String> repository) {
    return Paths.IMAGES
        + "?source="
        + URLEncoder.encode(source, UTF_8)
        + repository.map(name -> "&repository=" + URLEncoder.encode(name, UTF_8)).orElse("");
  }
}
