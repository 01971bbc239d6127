package dev.waggle.agent.adapter.engine.docker;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.command.PullImageCmd;
import com.github.dockerjava.api.model.AuthConfig;
import com.github.dockerjava.api.model.PullResponseItem;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.dispatch.AssignedTask;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * The puller of images. Tasks that want the same one at the same time share a pull, and a pull goes
 * on when a task that waits for it is interrupted. Shared between threads.
 */
final class ImagePuller {
  private static final Logger LOG = System.getLogger(ImagePuller.class.getName());

  private static final int MOST_TOLD = 1_000;
  private static final ObjectMapper JSON =
      new ObjectMapper().configure(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES, false);

  private final DockerClient client;
  private final EngineQuestions questions;
  private final boolean preferOffline;
  private final Map<Wanted, CompletableFuture<Optional<String>>> underWay =
      new ConcurrentHashMap<>();

  private final Map<ImageRef, String> told = new ConcurrentHashMap<>();

  private record Wanted(ImageRef image, Optional<String> auth) {
    @Override
    public String toString() {
      return image.name();
    }
  }

  /**
   * @param client one without a limit on the time between two answers
   * @param questions for whether an image is there
   * @param preferOffline whether an image that is there is never asked for again
   */
  ImagePuller(DockerClient client, EngineQuestions questions, boolean preferOffline) {
    this.client = client;
    this.questions = questions;
    this.preferOffline = preferOffline;
  }

  /**
   * Tries to get the newest image. That it could not be got is only logged: whether there is one to
   * make a container of, the engine says then.
   */
  void pull(AssignedTask task, ImageRef image) {
    if (preferOffline
        || image.isBareId()
        || image.hasDigest() && questions.hasImage(image.name())) {
      return;
    }
    Wanted wanted = new Wanted(image, task.registryAuth().filter(auth -> !auth.isBlank()));
    CompletableFuture<Optional<String>> pull = underWay.computeIfAbsent(wanted, this::begin);
    try {
      pull.get();
    } catch (InterruptedException e) {
      throw EngineFailure.interrupted(e);
    } catch (ExecutionException e) {
      throw new AssertionError("a pull ends with its error as a value", e);
    }
  }

  /** Why the image could not be got when it was last tried; empty if it could, or was not tried. */
  Optional<String> whyNot(ImageRef image) {
    return Optional.ofNullable(told.get(image));
  }

  private CompletableFuture<Optional<String>> begin(Wanted wanted) {
    CompletableFuture<Optional<String>> ended = new CompletableFuture<>();
    // callers that wait for the pull go on once its outcome is known, not before
    CompletableFuture<Optional<String>> known =
        ended.thenApply(
            error -> {
              underWay.remove(wanted);
              tell(wanted.image(), error);
              return error;
            });
    PullImageCmd request = client.pullImageCmd(wanted.image().repository());
    wanted.image().tag().ifPresent(request::withTag);
    wanted.auth().flatMap(ImagePuller::authConfig).ifPresent(request::withAuthConfig);
    request.exec(new Pull(ended));
    return known;
  }

  /** Once for each reason: a registry that is away is away for every task. */
  private void tell(ImageRef image, Optional<String> error) {
    if (error.isEmpty()) {
      told.remove(image);
      return;
    }
    if (told.size() >= MOST_TOLD) {
      told.clear();
    }
    if (!error.get().equals(told.put(image, error.get()))) {
      LOG.log(Level.INFO, "image {0} could not be pulled: {1}", image.name(), error.get());
    }
  }

  /** Credentials as clients send them; such that cannot be read count as none. */
  private static Optional<AuthConfig> authConfig(String base64) {
    try {
      byte[] json = Base64.getUrlDecoder().decode(base64.replace('+', '-').replace('/', '_'));
      return Optional.of(JSON.readValue(json, AuthConfig.class));
    } catch (IOException | IllegalArgumentException e) {
      LOG.log(Level.WARNING, "cannot read the registry credentials; pulling without them");
      return Optional.empty();
    }
  }

  private static final class Pull extends ResultCallback.Adapter<PullResponseItem> {
    private final CompletableFuture<Optional<String>> ended;
    private volatile @Nullable String error;

    Pull(CompletableFuture<Optional<String>> ended) {
      this.ended = ended;
    }

    @Override
    public void onNext(PullResponseItem item) {
      if (item.getErrorDetail() != null && item.getErrorDetail().getMessage() != null) {
        error = item.getErrorDetail().getMessage();
      }
    }

    @Override
    public void onError(Throwable thrown) {
      ended.complete(
          Optional.of(
              thrown instanceof RuntimeException refused
                  ? EngineAnswers.failure("", refused).text()
                  : String.valueOf(thrown.getMessage())));
      // Not to super, which would log a stack trace of what is an everyday answer.
    }

    @Override
    public void onComplete() {
      ended.complete(Optional.ofNullable(error));
      super.onComplete();
    }
  }
}
