package dev.waggle.manager.adapter.history;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The database handle that readers and the writer share: whether it is open, and its last failure.
 * Only the writer opens and closes it. Thread-safe.
 */
final class OpenHistory {
  private static final Logger LOG = System.getLogger(OpenHistory.class.getName());

  private Optional<HistoryDatabase> database = Optional.empty();
  private Optional<Throwable> lastFailure = Optional.empty();
  private Optional<RuntimeException> readFailure = Optional.empty();
  private long failures;

  synchronized Optional<HistoryDatabase> database() {
    return database;
  }

  /** Waits until the database is open, or has failed to open. */
  synchronized Optional<HistoryDatabase> await(long millis) {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    try {
      for (long left = millis;
          left > 0 && database.isEmpty() && lastFailure.isEmpty();
          left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime())) {
        wait(left);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    return database;
  }

  synchronized void onOpened(HistoryDatabase opened) {
    database = Optional.of(opened);
    notifyAll();
  }

  /** Clears the failure, once the pending rows are on disk. */
  synchronized void onRecovered() {
    lastFailure = Optional.empty();
    LOG.log(Level.INFO, "this node is writing its history again");
  }

  /** Closes the database. Logs only the first of consecutive failures. */
  synchronized void onFailure(Throwable cause) {
    failures++;
    if (lastFailure.isEmpty()) {
      LOG.log(
          Level.WARNING,
          "cannot write the history of this node: "
              + HistoryTrouble.summary(cause)
              + "; the swarm is not affected, retrying");
      LOG.log(Level.DEBUG, "stack trace of the failure", cause);
    }
    lastFailure = Optional.of(cause);
    close();
  }

  synchronized void close() {
    database.ifPresent(HistoryDatabase::close);
    database = Optional.empty();
    readFailure = Optional.empty();
    notifyAll();
  }

  /** Records a failed read, for the writer to handle. */
  synchronized void onReadFailure(HistoryDatabase source, RuntimeException cause) {
    if (database.filter(open -> open == source).isPresent()) {
      readFailure = Optional.of(cause);
    }
  }

  synchronized void rethrowReadFailure() {
    if (readFailure.isPresent()) {
      throw readFailure.get();
    }
  }

  synchronized String unavailableReason() {
    return lastFailure.map(HistoryTrouble::summary).orElse("the database is still opening");
  }

  synchronized boolean isHealthy() {
    return database.isPresent() && lastFailure.isEmpty();
  }

  synchronized long failures() {
    return failures;
  }
}
