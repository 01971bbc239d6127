package dev.waggle.manager.adapter.gate.agents;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Execs whose stream has lost its node. Their client sees a plain end and asks for the exit code,
 * which is 0 for a process that runs on: half a backup would pass for a whole one. Safe for use by
 * several threads.
 */
final class BrokenExecs {
  /** A client asks at once or never, so the oldest may go. */
  private static final int MOST = 1_000;

  private final Set<String> ids = new LinkedHashSet<>();

  synchronized void add(String exec) {
    if (ids.add(exec) && ids.size() > MOST) {
      ids.remove(ids.iterator().next());
    }
  }

  /** True once for each: who asks again learns what became of the process. */
  synchronized boolean take(String exec) {
    return ids.remove(exec);
  }
}
