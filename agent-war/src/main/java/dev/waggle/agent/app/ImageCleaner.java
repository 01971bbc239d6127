package dev.waggle.agent.app;

import dev.waggle.agent.adapter.store.ImageFile;
import dev.waggle.agent.core.image.ImageStore;
import dev.waggle.agent.core.image.ImageSweeper;
import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.model.id.TaskId;
import dev.waggle.node.DiskSpace;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/** Does what the {@link ImageSweeper} decides. Confined to the loop's thread. */
final class ImageCleaner {
  private static final long MEASURE_MILLIS = 5_000;

  /** How often to look for stored images that a build, a crash or another agent has left. */
  private static final long LIST_MILLIS = 3_600_000;

  private final ImageFile file;
  private final ImageStore store;
  private final Executor worker;
  private final Executor loop;
  private final LongSupplier clock;
  private final ImageSweeper sweeper;
  private long measureAtMillis = Long.MIN_VALUE;
  private long listAtMillis;

  ImageCleaner(Path data, ImageStore store, Executor worker, Executor loop, LongSupplier clock) {
    this.file = new ImageFile(data);
    this.store = store;
    this.worker = worker;
    this.loop = loop;
    this.clock = clock;
    this.sweeper = new ImageSweeper(file.read(), clock.getAsLong());
    this.listAtMillis = clock.getAsLong() + ImageSweeper.QUERY_MILLIS;
  }

  ImageSweeper sweeper() {
    return sweeper;
  }

  void step(Map<TaskId, LocalTask> tasks, Optional<Path> imageDirectory, boolean isShort) {
    long now = clock.getAsLong();
    if (now >= measureAtMillis) {
      measureAtMillis = now + MEASURE_MILLIS;
      sweeper.setDiskUsage(imageDirectory.map(DiskSpace::percentUsed).orElse(0));
    }
    if (now >= listAtMillis) {
      listAtMillis = now + LIST_MILLIS;
      worker.execute(this::list);
    }
    store.takePulls().forEach(pull -> sweeper.onPulled(pull, now));
    sweeper.next(tasks, now).ifPresent(removal -> worker.execute(() -> remove(removal)));
    if (sweeper.prunesBuildCache(isShort, now)) {
      worker.execute(store::pruneBuildCache);
    }
    sweeper.takeUnsaved(now).ifPresent(file::write);
  }

  private void list() {
    List<ImageStore.PullResult> found = store.listStored();
    loop.execute(() -> found.forEach(image -> sweeper.onListed(image, clock.getAsLong())));
  }

  private void remove(ImageStore.Removal removal) {
    ImageStore.Result result = ImageStore.Result.FAILED;
    try {
      result = store.remove(removal);
    } finally {
      ImageStore.Result outcome = result;
      loop.execute(() -> {
        sweeper.onRemovalResult(removal, outcome, clock.getAsLong());
        measureAtMillis = Long.MIN_VALUE;
      });
    }
  }
}
