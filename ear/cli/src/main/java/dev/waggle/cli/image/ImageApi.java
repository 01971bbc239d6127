package dev.waggle.cli.image;

import static dev.waggle.model.image.StoredImageName.PREFIX;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.cli.command.Connection;
import dev.waggle.cli.command.ErrorResponse;
import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.ProgressLines;
import dev.waggle.json.EngineJson;
import dev.waggle.model.image.ImageAdded;
import dev.waggle.model.image.ImageSummary;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.image.UploadTerms;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.Labels;
import dev.waggle.node.LocalHttpExchange;
import dev.waggle.protocol.Paths;
import java.io.IOException;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Asks a manager to store an image, and reports the progress. */
record ImageApi(Connection connection, Consumer<String> progress) {
  /** Only for a connection that died silently: the manager ends a transfer that stalls. */
  private static final Duration ADD_TIMEOUT = Duration.ofHours(1);

  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private record Line(Optional<ImageAdded> aux) {}

  /** Fails if the manager would refuse the image for any other reason than that it is missing. */
  void checkBeforeBuild(String source) {
    try {
      ErrorResponse error =
          ErrorResponse.of(connection.send("POST", path(source, Optional.empty()), "", TIMEOUT));
      if (error.isUnknownRoute() || (error.status() != 404 && error.status() != 200)) {
        throw connection.refused(error, TIMEOUT);
      }
    } catch (IOException e) {
      throw connection.unreachable(e);
    }
  }

  UploadTerms uploadTerms() {
    return connection.get(Paths.IMAGE_UPLOAD, UploadTerms.class);
  }

  /**
   * Returns an image of these repositories that a manager holds: one that the services run, else
   * the newest. A key may have uploaded anything under such a name, so for an operator its image
   * counts only if the services run it already.
   */
  Optional<String> find(List<String> repositories, String stack, List<String> services) {
    String keys = StoredImageName.namespace(stack);
    List<ImageSummary> found =
        connection.list(Paths.IMAGES, ImageSummary.class).stream()
            .filter(image ->
                repositories.stream().anyMatch(one -> isIn(one, image) || isIn(keys + one, image)))
            .filter(image -> !image.copies().isEmpty())
            .toList();
    Predicate<ImageSummary> isTrusted =
        image -> !image.name().startsWith(PREFIX + keys) || uploadTerms().stack().isPresent();
    // An image's own list of services also has those that would only roll back to it.
    List<String> running =
        found.size() < 2 && found.stream().allMatch(isTrusted)
            ? List.of()
            : imagesOf(stack, services);
    return found.stream()
        .filter(isTrusted.or(image -> running.contains(image.name())))
        .max(
            Comparator.comparing((ImageSummary image) -> running.contains(image.name()))
                .thenComparing(ImageSummary::createdAt))
        .map(ImageSummary::name);
  }

  private static boolean isIn(String repository, ImageSummary image) {
    return image.name().startsWith(PREFIX + repository + ":");
  }

  private List<String> imagesOf(String stack, List<String> services) {
    String filter = "{\"label\":[\"%s=%s\"]}".formatted(Labels.STACK, stack);
    return connection
        .list("/services?filters=" + URLEncoder.encode(filter, UTF_8), Service.class)
        .stream()
        .filter(service -> services.contains(service.name()))
        .map(service -> service.spec().imageOrEmpty())
        .toList();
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

  ImageAdded follow(LocalHttpExchange exchange) throws IOException {
    if (exchange.status() != 200) {
      throw connection.refused(ErrorResponse.of(exchange.answer()), TIMEOUT);
    }
    ImageAdded image =
        ProgressLines.follow(
                exchange,
                json -> EngineJson.api().fromJson(json, Line.class).aux(),
                "the image was not stored: ",
                progress)
            .filter(one -> StoredImageName.parse(one.name()).isPresent())
            .orElseThrow(
                () -> new Failure("the manager stopped before it stored the image: try again"));
    progress.accept("Stored " + image.name() + " (" + Words.bytes(image.size()) + ")");
    return image;
  }

  private static String path(String source, Optional<String> repository) {
    return Paths.IMAGES
        + "?source="
        + URLEncoder.encode(source, UTF_8)
        + repository.map(name -> "&repository=" + URLEncoder.encode(name, UTF_8)).orElse("");
  }
}
