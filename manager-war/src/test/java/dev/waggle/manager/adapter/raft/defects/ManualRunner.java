package dev.waggle.manager.adapter.raft.defects;

import org.jgroups.util.Runner;

/** A loop of the library without its thread. The test takes each turn. */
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
