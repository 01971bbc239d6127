package dev.waggle.manager.adapter.history;

import dev.waggle.manager.core.reading.history.HistoryLine;
import dev.waggle.model.id.ClusterId;
import dev.waggle.protocol.Epoch;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import jakarta.persistence.Table;

/**
 * The last stored index of a swarm's Raft log. It changes in the same transaction as the rows, so a
 * replayed log creates no duplicates, and gaps are detected.
 */
@Entity(name = "Progress")
@Table(name = "history_progress")
public class ProgressEntity {
  @Id
  @Column(name = "line")
  private String line = "";

  @Column(name = "swarm_id")
  private String swarm = "";

  @Column(name = "through_index")
  private long through;

  @Column(name = "written_micros")
  private long written;

  protected ProgressEntity() {}

  ProgressEntity(HistoryLine line, long through, long writtenMicros) {
    this.line = idOf(line);
    this.swarm = line.swarm().value();
    this.through = through;
    this.written = writtenMicros;
  }

  static String idOf(HistoryLine line) {
    return line.swarm().value() + "." + line.epoch();
  }

  /** Returns the index of the last stored entry; 0 if there is none. */
  static long lastIndex(EntityManager em, HistoryLine line) {
    ProgressEntity found = em.find(ProgressEntity.class, idOf(line));
    return found == null ? 0 : found.through;
  }

  HistoryLine line() {
    String[] epoch = line.substring(swarm.length() + 1).split("-", 2);
    return new HistoryLine(new ClusterId(swarm), new Epoch(Long.parseLong(epoch[0]), epoch[1]));
  }

  String swarm() {
    return swarm;
  }
}
