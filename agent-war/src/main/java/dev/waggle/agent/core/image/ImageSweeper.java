package dev.waggle.agent.core.image;

import dev.waggle.agent.core.assign.AssignedWork;
import dev.waggle.agent.core.assign.AssignmentReducer;
import dev.waggle.agent.core.image.PulledImages.Image;
import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.node.RemovedImages;
import dev.waggle.model.task.ContainerStatus;
import dev.waggle.protocol.ImageQuestion;
import dev.waggle.protocol.ManagerMessage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides which images are removed. Each minute it asks the leader about the unused ones; a sweep
 * then removes those that the leader confirms, one at a time. Confined to the thread of its owner.
 */
public final class ImageSweeper {
  /** The query interval. Also how long an answer stays valid, and an image's minimum idle time. */
  public static final long QUERY_MILLIS = 60_000;

  private static final long PRESSURE_IDLE_MILLIS = 600_000;
  private static final long SAVE_MILLIS = 600_000;
  private static final int PRESSURE_FROM_PERCENT = 85;
  private static final int PRESSURE_UNTIL_PERCENT = 80;

  private final PulledImages images;
  private final Deque<String> removalQueue = new ArrayDeque<>();
  private Optional<ImageQuestion> question = Optional.empty();

  /** The idle time before removal, from the leader's last answer; empty if nothing may go. */
  private Optional<Duration> maxIdle = Optional.empty();

  private RemovedImages removed;
  private long queryNumber;
  private long queryAtMillis;
  private long saveAtMillis;
  private boolean queryEarly;
  private boolean removing;
  private boolean diskPressure;
  private boolean isShort;
  private long pruneAtMillis = Long.MIN_VALUE;

  public ImageSweeper(ImageNotes stored, long nowMillis) {
    images = new PulledImages(stored, nowMillis);
    removed = stored.removed();
    queryAtMillis = nowMillis;
    saveAtMillis = nowMillis + SAVE_MILLIS;
  }

  public void onPulled(ImageStore.PullResult pull, long nowMillis) {
    images.onPulled(pull, nowMillis);
  }

  /** Notes a stored image that was found in the engine. A known one keeps its idle time. */
  public void onListed(ImageStore.PullResult found, long nowMillis) {
    if (images.get(found.id()).filter(known -> known.keys.containsAll(found.added())).isEmpty()) {
      images.onPulled(found, nowMillis);
    }
  }

  /** Sets how full the engine's disk is. Call it after each removal, too. */
  public void setDiskUsage(int percent) {
    diskPressure =
        diskPressure ? percent > PRESSURE_UNTIL_PERCENT : percent >= PRESSURE_FROM_PERCENT;
  }

  /** Returns a disk pressure warning for the node's status, unless it has pulled no image. */
  public Optional<String> warning() {
    return diskPressure && !images.all().isEmpty()
        ? Optional.of(FrozenText.DISK_PRESSURE.text() + ": free some space")
        : Optional.empty();
  }

  /** Returns the open query, which the heartbeat carries. */
  public Optional<ImageQuestion> question() {
    return question;
  }

  /** Accepts the answer to the open query, unless it comes from a deposed leader. */
  public void onAnswer(ManagerMessage.UnusedImages answer, AssignedWork work) {
    if (question.isEmpty()
        || answer.number() != queryNumber
        || !work.complete()
        || !AssignmentReducer.isAdmitted(work, answer.fence())) {
      return;
    }
    queryEarly = answer.after().isPresent() && !answer.after().equals(maxIdle);
    maxIdle = answer.after();
    question.get().images().stream()
        .map(ImageQuestion.Image::id)
        .filter(answer.ids()::contains)
        .flatMap(id -> images.get(id).stream())
        .sorted(PulledImages.OLDEST_FIRST)
        .forEach(image -> removalQueue.add(image.id));
    question = Optional.empty();
  }

  /**
   * Returns the removal to start now, whose result must be passed to {@link #onRemovalResult}. Call
   * it after each change of the tasks, and every second.
   */
  public Optional<ImageStore.Removal> next(Map<TaskId, LocalTask> tasks, long nowMillis) {
    if (!images.all().isEmpty()) {
      images.markUsedBy(tasks, nowMillis);
    }
    if (removing) {
      return Optional.empty();
    }
    while (!removalQueue.isEmpty()) {
      // Checked again: a task may have come, or the disk may have room by now.
      Optional<Image> due =
          images.get(removalQueue.remove()).filter(image -> isDue(image, nowMillis));
      if (due.isPresent() && nowMillis < queryAtMillis) {
        removing = true;
        return due.map(image ->
            new ImageStore.Removal(image.id, List.copyOf(image.keys), endedContainers(tasks)));
      }
    }
    if (queryEarly || nowMillis >= queryAtMillis) {
      startQuery(nowMillis);
    }
    return Optional.empty();
  }

  /**
   * Whether to remove the build cache now. It goes after the images, and only while space is short,
   * because a build without it restarts tasks.
   */
  public boolean prunesBuildCache(boolean isSpaceShort, long nowMillis) {
    if (isSpaceShort && !isShort) {
      // Ask first: the last answer may be old.
      queryEarly = true;
      maxIdle = Optional.empty();
    }
    isShort = isSpaceShort;
    if (!isShort
        || maxIdle.isEmpty()
        || question.isPresent()
        || removing
        || nowMillis < pruneAtMillis) {
      return false;
    }
    pruneAtMillis = nowMillis + QUERY_MILLIS;
    return true;
  }

  public void onRemovalResult(
      ImageStore.Removal removal, ImageStore.Result result, long nowMillis) {
    removing = false;
    images
        .get(removal.id())
        .ifPresent(image -> {
          switch (result) {
            case REMOVED -> {
              images.forget(image);
              removed = removed.plusOne(image.bytes);
              queryEarly = true; // the next question reports the sweep
            }
            case ABSENT -> images.forget(image);
            case IN_USE -> images.markUsed(image, nowMillis);
            case FAILED -> {} // retried after a later query
          }
        });
  }

  /** Resets the sweep after the node has left its swarm. The images and their records stay. */
  public void onSwarmLeft() {
    removalQueue.clear();
    question = Optional.empty();
    maxIdle = Optional.empty();
    saveAtMillis = removed.count() > 0 ? Long.MIN_VALUE : saveAtMillis;
    removed = RemovedImages.NONE;
  }

  /** Returns the state to write to disk, if it has changed or a periodic save is due. */
  public Optional<ImageNotes> takeUnsaved(long nowMillis) {
    if (!images.takeChanged() && nowMillis < saveAtMillis) {
      return Optional.empty();
    }
    saveAtMillis = nowMillis + SAVE_MILLIS;
    return Optional.of(images.notes(removed, nowMillis));
  }

  private void startQuery(long nowMillis) {
    if (question.isPresent()) {
      maxIdle = Optional.empty(); // nobody answers: keep the heartbeats small
    }
    queryEarly = false;
    queryAtMillis = nowMillis + QUERY_MILLIS;
    queryNumber++;
    boolean needsQuery =
        isShort
            || removed.count() > 0
            || images.all().stream()
                .anyMatch(image -> nowMillis - image.usedMillis >= QUERY_MILLIS);
    question =
        needsQuery
            ? Optional.of(new ImageQuestion(queryNumber, nextCandidates(nowMillis), removed))
            : Optional.empty();
  }

  /** Rotates the candidates, because the leader never releases images that a service names. */
  private List<ImageQuestion.Image> nextCandidates(long nowMillis) {
    List<Image> due =
        images.all().stream()
            .filter(image -> isDue(image, nowMillis))
            .sorted(
                Comparator.comparingLong((Image image) -> image.lastQuestion)
                    .thenComparing(PulledImages.OLDEST_FIRST))
            .limit(ImageQuestion.MAX_IMAGES)
            .toList();
    List<ImageQuestion.Image> candidates = new ArrayList<>();
    int charsLeft = PulledImages.MAX_NAME_CHARS;
    for (Image image : due) {
      charsLeft -= image.nameChars();
      if (charsLeft >= 0) {
        image.lastQuestion = queryNumber;
        candidates.add(new ImageQuestion.Image(image.id, List.copyOf(image.keys)));
      }
    }
    return candidates;
  }

  private boolean isDue(Image image, long nowMillis) {
    long idle = nowMillis - image.usedMillis;
    return maxIdle.isPresent()
        && (idle >= Math.max(QUERY_MILLIS, maxIdle.get().toMillis())
            || ((diskPressure || isShort) && idle >= PRESSURE_IDLE_MILLIS));
  }

  private static Set<String> endedContainers(Map<TaskId, LocalTask> tasks) {
    return tasks.values().stream()
        .filter(task -> task.state().isTerminal())
        .flatMap(task -> task.status().containerStatus().stream())
        .map(ContainerStatus::containerId)
        .collect(Collectors.toSet());
  }
}
