package dev.waggle.agent.core.image;

import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.node.RemovedImages;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.validation.ImageReference;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** The images that this node has pulled, their names, and when a task last used each. */
final class PulledImages {
  /** Beyond this the least recently used image is forgotten, and so is never removed. */
  static final int MAX = 5_000;

  /** The limit on an image's total name length. A name beyond it prevents the image's removal. */
  static final int MAX_NAME_CHARS = 16_000;

  static final Comparator<Image> OLDEST_FIRST = Comparator.comparingLong(image -> image.usedMillis);

  /** A use after this much idle time is saved at once, or a restart would see it as unused. */
  private static final long LONG_IDLE_MILLIS = 10_000;

  private final SortedMap<String, Image> byId = new TreeMap<>();
  private final Map<String, Image> byKey = new HashMap<>();
  private final SortedMap<TaskId, String> imageByTask;
  private boolean changed;

  static final class Image {
    final String id;
    final long bytes;
    final SortedSet<String> keys = new TreeSet<>();
    long usedMillis;
    long lastQuestion;

    Image(String id, long bytes, long usedMillis) {
      this.id = id;
      this.bytes = bytes;
      this.usedMillis = usedMillis;
    }

    int nameChars() {
      return keys.stream().mapToInt(String::length).sum();
    }
  }

  PulledImages(ImageNotes stored, long nowMillis) {
    imageByTask = new TreeMap<>(stored.users());
    for (ImageNotes.Note note : stored.images()) {
      Image image = new Image(note.id(), note.bytes(), nowMillis - note.idleMillis());
      byId.put(image.id, image);
      note.keys().forEach(key -> addName(image, key));
    }
    changed = false;
  }

  void onPulled(ImageStore.PullResult pull, long nowMillis) {
    Image former = byKey.get(pull.key());
    if (former != null && !former.id.equals(pull.id())) { // the tag has moved
      former.keys.remove(pull.key());
      byKey.remove(pull.key());
      changed = true;
    }
    if (pull.isNew()) {
      byId.putIfAbsent(pull.id(), new Image(pull.id(), pull.bytes(), nowMillis));
    }
    Image image = byId.get(pull.id());
    if (image != null) {
      addName(image, ImageReference.key(image.id));
      pull.added().forEach(key -> addName(image, key));
      markUsed(image, nowMillis);
    }
    if (byId.size() > MAX) {
      forget(Collections.min(byId.values(), OLDEST_FIRST));
    }
  }

  private void addName(Image image, String key) {
    if (image.nameChars() + key.length() <= MAX_NAME_CHARS && image.keys.add(key)) {
      byKey.put(key, image);
      changed = true;
    }
  }

  /** Each live task uses the image that it names, and the one that its container was made of. */
  void markUsedBy(Map<TaskId, LocalTask> tasks, long nowMillis) {
    imageByTask.values().forEach(id -> get(id).ifPresent(image -> markUsed(image, nowMillis)));
    imageByTask.keySet().retainAll(tasks.keySet());
    Map<String, String> keys = new HashMap<>();
    for (LocalTask task : tasks.values()) {
      if (task.state().isTerminal()) {
        imageByTask.remove(task.id());
        continue;
      }
      String name = task.assigned().spec().imageOrEmpty();
      Image image = byKey.get(keys.computeIfAbsent(name, ImageReference::key));
      if (image != null) {
        markUsed(image, nowMillis);
        if (task.state().isAfter(TaskState.PREPARING)) {
          imageByTask.putIfAbsent(task.id(), image.id);
        }
      }
    }
  }

  void markUsed(Image image, long nowMillis) {
    changed |= nowMillis - image.usedMillis > LONG_IDLE_MILLIS;
    image.usedMillis = nowMillis;
  }

  void forget(Image image) {
    byId.remove(image.id);
    image.keys.forEach(key -> byKey.remove(key, image));
    changed = true;
  }

  Optional<Image> get(String id) {
    return Optional.ofNullable(byId.get(id));
  }

  Collection<Image> all() {
    return byId.values();
  }

  /** Whether something has changed since the last call that a restart must not lose. */
  boolean takeChanged() {
    boolean was = changed;
    changed = false;
    return was;
  }

  ImageNotes notes(RemovedImages removed, long nowMillis) {
    return new ImageNotes(
        all().stream()
            .map(image ->
                new ImageNotes.Note(
                    image.id, List.copyOf(image.keys), image.bytes, nowMillis - image.usedMillis))
            .toList(),
        new TreeMap<>(imageByTask),
        removed);
  }
}
