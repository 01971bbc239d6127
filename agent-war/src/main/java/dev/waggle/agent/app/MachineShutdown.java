package dev.waggle.agent.app;

import dev.waggle.agent.core.node.NodeTasks;
import dev.waggle.agent.core.session.Handover;
import dev.waggle.agent.core.volume.NodeVolumes;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Delays the process's exit while the node's tasks move to other nodes. Thread-safe. */
final class MachineShutdown {
  private static final Logger LOG = System.getLogger(MachineShutdown.class.getName());

  /** Ends the wait if the loop hangs or has failed. */
  private static final long LIMIT_MILLIS = Handover.LIMIT_MILLIS + 2_000;

  private final CountDownLatch finished = new CountDownLatch(1);
  private volatile Optional<Handover> handover = Optional.empty();

  /** Begins the handover, and blocks until its end. */
  void await(long nowMillis) {
    LOG.log(Level.INFO, "the machine shuts down: handing over its tasks");
    handover = Optional.of(new Handover(nowMillis));
    try {
      if (!finished.await(LIMIT_MILLIS, TimeUnit.MILLISECONDS)) {
        warnIncomplete("the agent makes no progress");
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  boolean hasBegun() {
    return handover.isPresent();
  }

  /** Advances the handover. Called on the loop's thread. */
  void step(
      NodeTasks tasks,
      NodeVolumes volumes,
      SwarmLink swarm,
      boolean engineAnswers,
      long nowMillis) {
    if (handover.isPresent() && finished.getCount() > 0) {
      handover
          .get()
          .step(tasks, volumes, swarm.reporter(), swarm.heldTable(), engineAnswers, nowMillis)
          .ifPresent(this::end);
    }
  }

  private void end(Handover.End end) {
    switch (end) {
      case DONE -> LOG.log(Level.INFO, "the tasks are handed over");
      case NO_LEADER -> warnIncomplete("no leader answers");
      case TASKS_STILL_STOP ->
          warnIncomplete(
              "some tasks have not stopped or finished, or their cluster volumes are still mounted");
    }
    finished.countDown();
  }

  private static void warnIncomplete(String why) {
    LOG.log(
        Level.WARNING,
        "the handover is incomplete: {0}; the remaining tasks are replaced when this node is Down or back",
        why);
  }
}
