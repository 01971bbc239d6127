package dev.waggle.agent.app.logs;

import dev.waggle.agent.adapter.store.LogFiles;
import dev.waggle.agent.adapter.store.PieceWriter;
import dev.waggle.agent.core.logs.LogIndex;
import dev.waggle.agent.core.logs.LogNotes;
import dev.waggle.agent.core.logs.LogPiece;
import dev.waggle.model.id.TaskId;
import dev.waggle.protocol.logs.LogOrigin;
import dev.waggle.protocol.logs.LogRules;
import dev.waggle.protocol.logs.LogSearch;
import dev.waggle.protocol.logs.LogTime;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * A node's kept logs, within their limits. Thread-safe. The synchronized methods use the disk, so
 * the agent's loop calls none of them.
 */
final class LogStore {
  private static final Logger LOG = System.getLogger(LogStore.class.getName());

  private final LogFiles files;
  private final InstantSource clock;
  private final LongSupplier lackingBytes;
  private final LogIndex index = new LogIndex();

  /** The tasks that have lost no line here. Only while they have a container does that matter. */
  private final Set<TaskId> whole = ConcurrentHashMap.newKeySet();

  private volatile LogRules rules;
  private volatile LogNotes notes;
  private volatile LogNotes saved;
  private volatile long oldestNanos = Long.MAX_VALUE;
  private volatile boolean isLoaded;
  private volatile boolean isDeleted;

  /**
   * @param lackingBytes how much the disk should have free beyond what it has
   */
  LogStore(LogFiles files, InstantSource clock, LongSupplier lackingBytes) {
    this.files = files;
    this.clock = clock;
    this.lackingBytes = lackingBytes;
    saved = files.notes();
    notes = saved;
    rules = saved.rules();
  }

  LogFiles files() {
    return files;
  }

  LogRules rules() {
    return rules;
  }

  void setRules(LogRules next) {
    rules = next;
  }

  boolean allows(LogOrigin origin) {
    return !isDeleted && rules.allows(origin);
  }

  /** Lines before this time have expired. */
  long expiredNanos() {
    return LogTime.nanos(clock.instant().minus(rules.maxAge()));
  }

  Set<TaskId> whole() {
    return whole;
  }

  List<LogNotes.Gap> gaps() {
    return notes.under(rules, clock.instant()).gaps();
  }

  boolean needsSweep() {
    return !isLoaded
        || !notes.under(rules, clock.instant()).equals(saved)
        || oldestNanos < expiredNanos()
        || (oldestNanos < Long.MAX_VALUE && lackingBytes.getAsLong() > 0);
  }

  /** Deletes what has expired, is no longer wanted, or does not fit. */
  synchronized void sweep() {
    LogRules now = rules;
    List<LogPiece> gone = new ArrayList<>();
    if (load() || !now.equals(notes.rules())) {
      gone.addAll(index.takeForbidden(now));
    }
    gone.addAll(index.takeOlderThan(expiredNanos()));
    gone.forEach(this::delete);
    for (LogPiece piece : index.takeExcess(now.maxSize(), lackingBytes.getAsLong())) {
      delete(piece);
      notes = notes.withGap(piece.origin(), piece.lastNanos());
    }
    oldestNanos = index.oldestNanos();
    notes = notes.under(now, clock.instant());
    try {
      if (!notes.equals(saved) && !isDeleted) {
        files.save(notes);
      }
      saved = notes;
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "cannot save the rules for kept logs, will try again: {0}", e);
    }
  }

  /** Whether a file may be written. Older ones make room for it first. */
  synchronized boolean makeRoom() {
    sweep();
    return oldestNanos < Long.MAX_VALUE || lackingBytes.getAsLong() <= 0;
  }

  void add(PieceWriter writer) throws IOException {
    LogPiece piece = writer.finish();
    synchronized (this) {
      if (allows(piece.origin())) {
        files.publish(writer.temp(), piece);
        index.add(piece);
        sweep();
      }
    }
  }

  /** Notes that the task's log could not be kept. */
  synchronized void addGap(LogOrigin origin, Instant until) {
    notes = notes.withGap(origin, LogTime.nanos(until));
    sweep();
  }

  synchronized List<LogPiece> find(LogSearch search) {
    sweep();
    return index.all(search::selects);
  }

  synchronized List<LogPiece> of(LogOrigin task) {
    sweep();
    return index.of(task);
  }

  /** Keeps nothing from now on. {@link #deleteAll} must follow. */
  void end() {
    isDeleted = true;
  }

  synchronized void deleteAll() {
    index.takeOlderThan(Long.MAX_VALUE);
    try {
      files.deleteAll();
    } catch (IOException e) {
      LOG.log(Level.WARNING, "cannot delete the kept logs: {0}", e.toString());
    }
  }

  /** Returns whether it has read the directory just now. */
  private boolean load() {
    if (isLoaded || isDeleted) {
      return false;
    }
    isLoaded = true;
    try {
      files.load().forEach(index::add);
    } catch (IOException e) {
      LOG.log(Level.WARNING, "cannot list the kept logs until the next start: {0}", e.toString());
    }
    return true;
  }

  private void delete(LogPiece piece) {
    whole.remove(piece.origin().task());
    try {
      files.delete(piece);
    } catch (IOException e) {
      LOG.log(Level.WARNING, "cannot delete a kept log: {0}", e.toString());
    }
  }
}
