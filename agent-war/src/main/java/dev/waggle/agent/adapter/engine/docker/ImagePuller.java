package dev.waggle.agent.adapter.engine.docker;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.docker.api.EngineAnswers;
import dev.waggle.agent.adapter.engine.docker.api.EngineQueries;
import dev.waggle.agent.adapter.engine.docker.pull.SharedPulls;
import dev.waggle.agent.adapter.engine.docker.pull.WantedImage;
import dev.waggle.agent.adapter.engine.docker.translate.ContainerSpecTranslator;
import dev.waggle.agent.adapter.engine.docker.translate.ImageRef;
import dev.waggle.agent.core.image.ImageRelay;
import dev.waggle.agent.core.task.StepOutcome.Progress;
import dev.waggle.model.api.RegistryError;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.node.DiskSpace;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.PullOrder;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Decides whether a task's image is pulled, and says why it is missing. Shared between threads. */
final class ImagePuller implements AutoCloseable {
  private static final Logger LOG = System.getLogger(ImagePuller.class.getName());
  private static final int MAX_ENTRIES = 1_000;
  private static final String PRUNED = "the image was removed after its pull: pulling it again";

  /**
   * The pause after a pull has filled the disk. Each attempt fills it again, for all containers.
   */
  private static final long FULL_DISK_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** How a pull ends when the engine or its containerd shuts down. */
  private static final Pattern ABORTED = Pattern.compile("context canceled$|connection is closing");

  private final SharedPulls pulls;
  private final EngineQueries queries;
  private final boolean preferOffline;
  private volatile Optional<EngineImages> store = Optional.empty();

  /** The error of each image's last pull, or none. */
  private final Map<WantedImage, Optional<String>> errors = recentEntries();

  /** The update run for which each service's image was last pulled ahead. */
  private final Map<ServiceId, PulledAhead> pulledAhead = recentEntries();

  /** When each image's pull last found the disk full. */
  private final Map<String, Long> fullNanos = recentEntries();

  private record PulledAhead(long run, ImageRef image) {}

  /**
   * @param preferOffline whether images are never pulled
   */
  ImagePuller(SharedPulls pulls, EngineQueries queries, boolean preferOffline) {
    this.pulls = pulls;
    this.queries = queries;
    this.preferOffline = preferOffline;
  }

  private static <K, V> Map<K, V> recentEntries() {
    return Collections.synchronizedMap(
        new LinkedHashMap<>(16, 0.75f, true) {
          @Override
          protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
            return size() > MAX_ENTRIES;
          }
        });
  }

  void recordPullsIn(EngineImages images) {
    store = Optional.of(images);
  }

  void pullStoredImagesFrom(ImageRelay.Opener relays) {
    pulls.pullStoredImagesFrom(relays);
  }

  /** Pulls the newest image. A registry error is only recorded: the node may have the image. */
  void pull(AssignedTask task, Consumer<Progress> progress) {
    ImageRef image = new ContainerSpecTranslator(task).image();
    // Do not ask the registry again while the slot is down.
    boolean isPulled =
        task.task()
            .bookkeeping()
            .monitorPeriod()
            .filter(monitorPeriod ->
                task.task()
                    .serviceId()
                    .map(pulledAhead::get)
                    .equals(Optional.of(new PulledAhead(monitorPeriod.run(), image))))
            .isPresent();
    if (!isPulled || StoredImageName.isReserved(image.name()) || !queries.hasImage(image.name())) {
      pull(image, task.logins(), progress);
    }
  }

  /** Pulls with the first login that the registry accepts, or else with none. Returns the error. */
  private Optional<String> pull(ImageRef image, List<String> logins, Consumer<Progress> progress) {
    boolean isStored = StoredImageName.parse(image.name()).isPresent();
    if (!isStored
        && (preferOffline || image.isBareId() || StoredImageName.isReserved(image.name()))) {
      return Optional.empty();
    }
    Long full = fullNanos.get(image.name());
    if (full != null
        && System.nanoTime() - full < FULL_DISK_PAUSE_NANOS
        && !queries.hasImage(image.name())) {
      throw EngineFailure.noRoom();
    }
    WantedImage wanted = new WantedImage(image.name(), logins.stream().findFirst());
    store.ifPresent(own -> own.awaitRemoval(image.name()));
    Supplier<Optional<String>> pull =
        () -> tryLogins(image.name(), isStored ? List.of() : logins, progress);
    Optional<String> error =
        image.hasDigest() && queries.hasImage(image.name())
            ? Optional.empty()
            : store.map(own -> own.recordPull(image.name(), pull)).orElseGet(pull);
    if (error.filter(ABORTED.asPredicate()).isPresent()) {
      throw EngineFailure.unclear("the engine broke off the pull: " + error.get());
    }
    // Log each error once: a registry that is down fails the pull of every task.
    if (!error.equals(errors.put(wanted, error))) {
      error.ifPresent(
          why -> LOG.log(Level.INFO, "image {0} could not be pulled: {1}", wanted, why));
    }
    if (error.filter(DiskSpace::isFull).isPresent() && !queries.hasImage(image.name())) {
      fullNanos.put(image.name(), System.nanoTime());
      throw EngineFailure.noRoom();
    }
    return error;
  }

  /** Pulls for an update, and fails unless the engine then has the image. */
  void pullAhead(PullOrder order, Consumer<Progress> progress) {
    ImageRef image = ImageRef.of(order.image());
    Optional<String> error = pull(image, order.logins(), progress);
    if (!queries.hasImage(image.name())) {
      if (error.isEmpty() && StoredImageName.parse(image.name()).isPresent()) {
        throw EngineFailure.unclear(PRUNED);
      }
      String missing = FrozenText.NO_SUCH_IMAGE.text(image.name());
      throw EngineFailure.fatal(
          error.map(why -> FrozenText.PULL_FAILED.text(missing, why)).orElse(missing));
    }
    if (error.isEmpty()) {
      pulledAhead.put(order.service(), new PulledAhead(order.run(), image));
    }
  }

  /** Explains a "not found" from a container create by the result of the preceding pull. */
  EngineFailure explain(AssignedTask task, EngineFailure notFound) {
    WantedImage wanted = imageOf(task);
    Optional<String> error = errors.get(wanted);
    // Another task may have pulled a stored image again since the create.
    boolean wasMissing =
        StoredImageName.isReserved(wanted.name()) && FrozenText.NO_SUCH_IMAGE.isIn(notFound.text());
    if (error == null || (!wasMissing && queries.hasImage(wanted.name()))) {
      return notFound;
    }
    return error
        .map(
            why -> EngineFailure.fatal(FrozenText.PULL_FAILED.text(notFound.text(), why), notFound))
        .orElseGet(() -> EngineFailure.unclear(PRUNED));
  }

  /** Like {@link #explain}, for an image that is found missing before the create. */
  EngineFailure missingImage(AssignedTask task) {
    return explain(task, EngineFailure.fatal(FrozenText.NO_SUCH_IMAGE.text(imageOf(task).name())));
  }

  @Override
  public void close() {
    pulls.close();
  }

  private Optional<String> tryLogins(
      String image, List<String> logins, Consumer<Progress> progress) {
    List<String> refusals = new ArrayList<>();
    for (String login : logins) {
      Optional<String> error = await(new WantedImage(image, Optional.of(login)), progress);
      if (error.isEmpty() || RegistryError.of(image, error.get()) != RegistryError.DENIED) {
        return error;
      }
      refusals.add(error.get());
    }
    // Some registries refuse even public images to an expired login. If this fails too, the login
    // is what to mend.
    return await(new WantedImage(image, Optional.empty()), progress)
        .map(why -> refusals.isEmpty() || ABORTED.matcher(why).find() ? why : refusals.getFirst());
  }

  private Optional<String> await(WantedImage wanted, Consumer<Progress> progress) {
    try {
      return pulls
          .await(wanted, () -> queries.hasImage(wanted.name()), progress)
          .map(RegistryError::redact);
    } catch (InterruptedException e) {
      throw EngineFailure.interrupted(e);
    } catch (RuntimeException e) {
      throw EngineAnswers.failure("", e);
    }
  }

  private static WantedImage imageOf(AssignedTask task) {
    return new WantedImage(new ContainerSpecTranslator(task).image().name(), task.registryAuth());
  }
}
