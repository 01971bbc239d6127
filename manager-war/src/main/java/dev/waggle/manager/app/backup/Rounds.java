package dev.waggle.manager.app.backup;

import dev.waggle.node.Threads;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;

/** Runs one round of queries at a time, so that the thread that polls never blocks. */
final class Rounds implements AutoCloseable {
  private static final Logger LOG = System.getLogger(Rounds.class.getName());

  private Optional<Thread> round = Optional.empty();

  synchronized void startIfIdle(Runnable queries) {
    if (round.filter(Thread::isAlive).isEmpty()) {
      round = Optional.of(Threads.daemon("waggle-restore", () -> run(queries)));
      round.get().start();
    }
  }

  private static void run(Runnable queries) {
    try {
      queries.run();
    } catch (RuntimeException e) {
      LOG.log(Level.DEBUG, "cannot query the other nodes about a restore, retrying", e);
    }
  }

  @Override
  public synchronized void close() {
    round.ifPresent(thread -> Threads.end(Duration.ofSeconds(3), thread));
  }
}
