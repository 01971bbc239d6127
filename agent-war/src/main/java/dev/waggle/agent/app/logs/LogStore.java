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

/**
 * A node's kept logs, within their limits. Thread-safe. The synchronized methods use the disk, so
 * the agent's loop calls none of them.
 */
final class LogStore {
  private static final Logger LOG = System.getLogger(LogStore.class.getName());

  private final LogFiles files;
  private final InstantSource clock;
  private final DiskPressure disk;
  private final LogIndex index = new LogIndex();

  /** The tasks that have lost no line here. Only while they have a container does that matter. */
  private final Set<TaskId> whole = ConcurrentHashMap.newKeySet();

  private volatile LogRules rules;
  private volatile LogNotes notes;
  private volatile LogNotes saved;
  private volatile long oldestNanos = Long.MAX_VALUE;
  private volatile boolean isLoaded;
  private volatile boolean isDeleted;

  LogStore(LogFiles files, InstantSource clock, DiskPressure disk) {
    this.files = files;
    this.clock = clock;
    this.disk = disk;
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
        || (oldestNanos < Long.MAX_VALUE && (disk.isAwaited() || disk.lackingBytes() > 0));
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
    for (LogPiece piece : index.takeExcess(disk.allowed(now.maxSize()), disk.lackingBytes())) {
      delete(piece);
      notes = notes.withGap(piece.origin(), piece.lastNanos(), true);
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
    return oldestNanos < Long.MAX_VALUE || disk.lackingBytes() <= 0;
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
  synchronized void addGap(LogOrigin origin, Instant until, boolean forSpace) {
    notes = notes.withGap(origin, LogTime.nanos(until), forSpace);
    sweep();
  }

  synchronized void addGap(LogNotes.Gap gap) {
    notes = notes.withGap(gap);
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

  /** False while the directory cannot be listed. */
  boolean isLoaded() {
    return isLoaded;
  }

  /** Keeps nothing from now on. */
  void end() {
    isDeleted = true;
  }

  /** After {@link #end}, returns when no file can be added any more. */
  synchronized void awaitWrites() {
    index.takeOlderThan(Long.MAX_VALUE);
  }

  /** Returns whether it has read the directory just now. */
  private boolean load() {
    if (isLoaded || isDeleted) {
      return false;
    }
    try {
      files.load().forEach(index::add);
      isLoaded = true;
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "cannot list the kept logs, will try again: {0}", e.toString());
    }
    return isLoaded;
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
