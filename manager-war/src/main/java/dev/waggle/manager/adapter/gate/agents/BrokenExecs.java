package dev.waggle.manager.adapter.gate.agents;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Remembers execs, and the tasks of one-off runs, whose connection to the node broke. The client
 * sees a normal end of stream and asks for the exit code, which is 0 while the process still runs.
 * Without this record, truncated output would look like success. Thread-safe.
 */
final class BrokenExecs {
  /** A client asks for the exit code at once or never, so the oldest ids may be dropped. */
  private static final int MAX_IDS = 1_000;

  private final Set<String> ids = new LinkedHashSet<>();

  synchronized void add(String exec) {
    if (ids.add(exec) && ids.size() > MAX_IDS) {
      ids.remove(ids.iterator().next());
    }
  }

  /** Returns true once per broken exec. A second inspect shows the process's real state. */
  synchronized boolean consume(String exec) {
    return ids.remove(exec);
  }
}
