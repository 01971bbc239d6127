package dev.waggle.manager.adapter.raft.defects;

import org.jgroups.util.Runner;

/** A JGroups {@link Runner} without a thread. The test runs each iteration. */
final class ManualRunner extends Runner {
  ManualRunner(Runnable turn) {
    super("manual", turn, null);
  }

  @Override
  public synchronized Runner start() {
    running = true;
    return this;
  }

  @Override
  public synchronized Runner stop() {
    running = false;
    return this;
  }

  void turn() {
    if (!running) {
      throw new IllegalStateException("the library has not started this loop");
    }
    function.run();
  }
}
