package dev.waggle.agent.adapter.engine.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.SyncDockerCmd;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.PruneType;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.docker.api.EngineAnswers;
import dev.waggle.agent.adapter.engine.docker.api.EngineQueries;
import dev.waggle.agent.adapter.engine.docker.pull.ImageNames;
import dev.waggle.agent.core.image.ImageStore;
import dev.waggle.agent.core.task.StepOutcome.Progress;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.meta.Words;
import dev.waggle.model.policy.AnonymousVolumes;
import dev.waggle.model.validation.ImageReference;
import dev.waggle.protocol.PullOrder;
import dev.waggle.protocol.data.DataReport;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Records which images were pulled, and removes them on request. Thread-safe. */
final class EngineImages implements ImageStore {
  private static final Logger LOG = System.getLogger(EngineImages.class.getName());

  private final EngineQueries queries;
  private final DockerClient client;
  private final ImagePuller puller;
  private final EngineDisks disks;
  private final Queue<PullResult> pulls = new ConcurrentLinkedQueue<>();

  /** The state before each running pull, by image name. Tasks that share a pull share this. */
  private final Map<String, CompletableFuture<Optional<BeforePull>>> beforePulls =
      new ConcurrentHashMap<>();

  private final Map<String, CountDownLatch> removals = new ConcurrentHashMap<>();

  /**
   * @param oldId the id of the image that had the name before the pull
   * @param ids images that the engine is known to have had
   */
  private record BeforePull(Optional<String> oldId, Set<String> ids) {}

  EngineImages(EngineQueries queries, DockerClient client, ImagePuller puller, EngineDisks disks) {
    this.disks = disks;
    this.queries = queries;
    this.client = client;
    this.puller = puller;
  }

  @Override
  public void pullAhead(PullOrder order, Consumer<Progress> progress) {
    for (String path : order.binds()) {
      if (disks.paths().probe(path) == DataReport.Content.MISSING) {
        throw EngineFailure.fatal("the new task binds " + path + ", which the node lacks");
      }
    }
    puller.pullAhead(order, progress);
  }

  /** Waits while the image is being removed, so that the caller's pull comes afterwards. */
  void awaitRemoval(String name) {
    CountDownLatch removal = removals.get(ImageReference.key(name));
    try {
      if (removal != null) {
        removal.await();
      }
    } catch (InterruptedException e) {
      throw EngineFailure.interrupted(e);
    }
  }

  /** Runs and records a pull, and returns its error. A failure to record it is ignored. */
  Optional<String> recordPull(String name, Supplier<Optional<String>> pull) {
    if (StoredImageName.isReserved(name)) {
      Optional<String> error = pull.get();
      ignoreFailure(() -> queries.image(name)).flatMap(EngineImages::stored).ifPresent(pulls::add);
      return error;
    }
    CompletableFuture<Optional<BeforePull>> ownState = new CompletableFuture<>();
    CompletableFuture<Optional<BeforePull>> sharedState = beforePulls.putIfAbsent(name, ownState);
    try {
      if (sharedState == null) {
        ownState.complete(ignoreFailure(() -> Optional.of(stateBeforePull(name))));
      }
      Optional<BeforePull> before = (sharedState == null ? ownState : sharedState).join();
      Optional<String> error = pull.get();
      if (error.isEmpty() && before.isPresent()) {
        ignoreFailure(() -> queries.image(name))
            .ifPresent(image -> pulls.add(pulled(name, before.get(), image)));
      }
      return error;
    } finally {
      ownState.complete(Optional.empty());
      beforePulls.remove(name, ownState);
    }
  }

  /** Lists all images only if the name is new: every task pulls, and the list is slow. */
  private BeforePull stateBeforePull(String name) {
    Optional<String> oldId = queries.image(name).map(EngineAnswers::id);
    return new BeforePull(oldId, oldId.map(Set::of).orElseGet(queries::imageIds));
  }

  private static PullResult pulled(String name, BeforePull before, JsonNode image) {
    String id = EngineAnswers.id(image);
    Stream<String> digests = ImageNames.digests(image, name).stream();
    List<String> added =
        Stream.concat(
                before.oldId().equals(Optional.of(id)) ? Stream.empty() : Stream.of(name), digests)
            .map(ImageReference::key)
            .toList();
    return new PullResult(
        id,
        ImageReference.key(name),
        added,
        image.path("Size").asLong(),
        !before.ids().contains(id));
  }

  /** The names of a stored image may always be removed, even if the engine had the image before. */
  private static Optional<PullResult> stored(JsonNode image) {
    List<String> keys =
        ImageNames.all(image).stream()
            .filter(ImageNames::isStored)
            .map(ImageReference::key)
            .toList();
    return keys.stream()
        .findFirst()
        .map(key ->
            new PullResult(EngineAnswers.id(image), key, keys, image.path("Size").asLong(), true));
  }

  @Override
  public List<PullResult> listStored() {
    return ignoreFailure(() -> Optional.of(queries.images())).orElse(List.of()).stream()
        .flatMap(image -> stored(image).stream())
        .toList();
  }

  private static <T> Optional<T> ignoreFailure(Supplier<Optional<T>> query) {
    try {
      return query.get();
    } catch (EngineFailure e) {
      LOG.log(Level.DEBUG, "clean-up will not know of a pull: {0}", e.text());
      return Optional.empty();
    }
  }

  @Override
  public List<PullResult> takePulls() {
    List<PullResult> drained = new ArrayList<>();
    for (PullResult pull = pulls.poll(); pull != null; pull = pulls.poll()) {
      drained.add(pull);
    }
    return drained;
  }

  @Override
  public Result remove(Removal removal) {
    CountDownLatch done = new CountDownLatch(1);
    removal.keys().forEach(key -> removals.put(key, done));
    try {
      return removeIfUnused(removal);
    } catch (ConflictException _) {
      return Result.IN_USE;
    } catch (RuntimeException e) {
      LOG.log(
          Level.WARNING,
          "cannot remove the unused image {0}, will try again: {1}",
          removal.id(),
          EngineAnswers.failure("", e).text());
      return Result.FAILED;
    } finally {
      removal.keys().forEach(key -> removals.remove(key, done));
      done.countDown();
    }
  }

  @Override
  public void pruneBuildCache() {
    try {
      Long bytes = client.pruneCmd(PruneType.BUILD).exec().getSpaceReclaimed();
      if (bytes != null && bytes > 0) {
        LOG.log(Level.INFO, "disk space is short: removed {0} of build cache", Words.bytes(bytes));
      }
    } catch (RuntimeException e) {
      LOG.log(
          Level.WARNING,
          "cannot remove the build cache, will try again: {0}",
          EngineAnswers.failure("", e).text());
    }
  }

  /** Checks all the image's names first, because removing one name may drop others too. */
  private Result removeIfUnused(Removal removal) {
    Optional<JsonNode> image = queries.image(removal.id());
    if (image.isEmpty()) {
      return Result.ABSENT;
    }
    List<String> names = ImageNames.all(image.get());
    boolean isStored = names.stream().anyMatch(ImageNames::isStored);
    // A pull leaves a digest. Without one the image was removed, and then loaded by hand.
    boolean loadedByHand =
        !isStored && !names.isEmpty() && names.stream().noneMatch(ImageReference::hasDigest);
    if (loadedByHand
        || !names.stream().map(ImageReference::key).allMatch(removal.keys()::contains)) {
      return Result.IN_USE;
    }
    List<JsonNode> containers =
        queries.allContainers().stream()
            .filter(listed -> listed.path("ImageID").asText("").equals(removal.id()))
            .toList();
    List<String> ids = containers.stream().map(EngineAnswers::id).toList();
    if (!removal.endedContainers().containsAll(ids)
        || containers.stream().anyMatch(EngineImages::hasAnonymousVolume)) {
      return Result.IN_USE;
    }
    ids.forEach(id -> delete(client.removeContainerCmd(id)));
    for (String name : names.isEmpty() ? List.of(removal.id()) : names) {
      // A build may have taken the tag meanwhile.
      if (queries.image(name).map(EngineAnswers::id).equals(Optional.of(removal.id()))) {
        // On the node that built it, unnamed parents hold the layers of a stored image.
        delete(client.removeImageCmd(name).withNoPrune(!isStored));
      }
    }
    if (queries.hasImage(removal.id())) {
      return Result.IN_USE;
    }
    LOG.log(Level.INFO, "removed the unused image {0} {1}", removal.id(), names);
    return Result.REMOVED;
  }

  /** A container with one is kept, because image clean-up would leave the volume behind. */
  private static boolean hasAnonymousVolume(JsonNode container) {
    return container
        .path("Mounts")
        .valueStream()
        .anyMatch(mount -> AnonymousVolumes.isEngineName(mount.path("Name").asText("")));
  }

  private static void delete(SyncDockerCmd<?> command) {
    try {
      command.exec();
    } catch (NotFoundException _) {
      return; // already removed
    }
  }
}
