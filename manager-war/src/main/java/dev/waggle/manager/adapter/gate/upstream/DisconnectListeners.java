package dev.waggle.manager.adapter.gate.upstream;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The listeners for a client that disconnects before its answer is complete. Behind the gate the
 * server cannot notice that by itself. Thread-safe.
 */
public final class DisconnectListeners {
  private static final Logger LOG = System.getLogger(DisconnectListeners.class.getName());

  private final AtomicLong last = new AtomicLong();
  private final ConcurrentMap<String, List<Runnable>> waiting = new ConcurrentHashMap<>();

  /** An id for a request that begins now; {@link #answered} or {@link #gone} ends it. */
  public String open() {
    String id = Long.toString(last.incrementAndGet(), 36);
    waiting.put(id, List.of());
    return id;
  }

  /** Runs the action when the client of that request leaves; at once if it is no longer there. */
  public void whenGone(String id, Runnable action) {
    List<Runnable> registered =
        waiting.computeIfPresent(
            id,
            (key, before) -> {
              List<Runnable> more = new ArrayList<>(before);
              more.add(action);
              return List.copyOf(more);
            });
    if (registered == null) {
      action.run();
    }
  }

  public void answered(String id) {
    waiting.remove(id);
  }

  public void gone(String id) {
    List<Runnable> actions = waiting.remove(id);
    if (actions != null) {
      actions.forEach(DisconnectListeners::tell);
    }
  }

  /** One that fails keeps no other from being told. */
  private static void tell(Runnable action) {
    try {
      action.run();
    } catch (RuntimeException e) {
      LOG.log(Level.WARNING, "a disconnect listener failed", e);
    }
  }

  int size() {
    return waiting.size();
  }
}
