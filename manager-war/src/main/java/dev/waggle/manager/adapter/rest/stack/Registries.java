package dev.waggle.manager.adapter.rest.stack;

import dev.waggle.manager.core.commands.stack.ImagePins;
import dev.waggle.manager.core.membership.cluster.HostEngine;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** Looks up a stack's images in their registries, in parallel and under one shared timeout. */
record Registries(HostEngine engine, Duration timeout) {
  private static final int THREADS = 8;

  Map<ImagePins.Lookup, HostEngine.Answer> fetch(List<ImagePins.Lookup> lookups) {
    Map<ImagePins.Lookup, HostEngine.Answer> found = new ConcurrentHashMap<>();
    lookups.forEach(lookup ->
        found.put(
            lookup, HostEngine.Failed.unavailable("no answer in " + timeout.toSeconds() + " s")));
    ExecutorService threads =
        Executors.newFixedThreadPool(THREADS, work -> new Thread(work, "waggle-registry"));
    try {
      lookups.forEach(lookup ->
          threads.execute(() -> found.put(lookup, engine.lookUp(lookup.image(), lookup.logins()))));
      threads.shutdown();
      threads.awaitTermination(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      threads.shutdownNow();
    }
    return new HashMap<>(found);
  }
}
