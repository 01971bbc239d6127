package dev.waggle.manager.app.images;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.handler.Progress;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.manager.adapter.images.BlobStore;
import dev.waggle.manager.adapter.images.ImageArchives;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.image.ImageContent;
import dev.waggle.model.meta.Sha256;
import dev.waggle.model.object.StoredImage;
import dev.waggle.node.HttpAnswer;
import dev.waggle.node.LocalHttp;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/** Brings images from this node's engine into the store. Thread-safe. */
final class EngineSource {
  private static final Duration INSPECT_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration SAVE_TIMEOUT = Duration.ofHours(2);
  private static final long REPORT_BYTES = 4 << 20;

  /** What identifies an image on a containerd store, where each build gets a new id. */
  private static final List<String> TRAITS =
      List.of("Created", "Config", "RootFS", "Os", "Architecture", "Variant");

  private final LocalHttp engine;
  private final BlobStore store;
  private final ImageArchives archives;
  private final Map<String, ImageContent> byTraits = new ConcurrentHashMap<>();

  EngineSource(Path socket, BlobStore store) {
    this.engine = new LocalHttp(socket);
    this.store = store;
    this.archives = new ImageArchives(store);
  }

  /** Asks for an archive only if the store lacks a file of the image. */
  ImageContent read(String source, ClusterState state, Progress progress) throws IOException {
    store.requireSpace(0); // first, for the check before a build
    Object image = inspect(source);
    String id = JsonTree.text(image, "Id");
    String traits =
        Sha256.hex(
            EngineJson.api()
                .toJsonBytes(
                    TRAITS.stream()
                        .map(name -> Objects.requireNonNullElse(JsonTree.at(image, name), ""))
                        .toList()));
    Optional<ImageContent> known =
        state.images().stream()
            .map(StoredImage::content)
            .filter(content -> content.config().digest().equals(id))
            .findAny()
            .or(() -> Optional.ofNullable(byTraits.get(traits)));
    if (known.isPresent() && store.missing(known.get()).isEmpty()) {
      return known.get();
    }
    long size = JsonTree.number(image, "Size");
    ImageContent content =
        save(id, bytes -> progress.report("engine", "Reading", Math.min(bytes, size), size));
    byTraits.values().removeIf(old -> !store.has(old.config()));
    byTraits.put(traits, content);
    return content;
  }

  private Object inspect(String source) {
    try {
      HttpAnswer answer = engine.get("/images/" + source + "/json", INSPECT_TIMEOUT);
      if (answer.status() == 404) {
        throw new Refusal(
            404, "No such image: " + source + ": build, pull or load it on this manager first");
      }
      return JsonTree.parse(
          new DockerAnswer(answer.status(), new String(answer.body(), StandardCharsets.UTF_8))
              .requireOk());
    } catch (IOException e) {
      throw new Refusal(
          503,
          "cannot reach this manager's Docker Engine ("
              + e.getMessage()
              + "): start it, or use another manager");
    }
  }

  /** Saves by id: a tag may move meanwhile, and a name without a tag means all its tags. */
  private ImageContent save(String id, LongConsumer progress) throws IOException {
    progress.accept(0);
    AtomicLong total = new AtomicLong();
    LongConsumer count =
        bytes -> {
          if (total.addAndGet(bytes) % REPORT_BYTES < bytes) {
            progress.accept(total.get());
          }
        };
    try (InputStream archive =
        new BodyInput(engine.send("GET", "/images/" + id + "/get", "", SAVE_TIMEOUT), count)) {
      return archives.read(archive);
    }
  }
}
