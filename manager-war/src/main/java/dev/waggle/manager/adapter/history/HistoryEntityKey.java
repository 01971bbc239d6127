package dev.waggle.manager.adapter.history;

import dev.waggle.manager.core.reading.history.HistoryKey;
import dev.waggle.model.id.ClusterId;
import dev.waggle.protocol.Epoch;
import jakarta.persistence.Column;
import jakarta.persistence.Embeddable;
import java.io.Serializable;
import java.util.Objects;

/** The primary key of a history row: swarm, epoch, log index, and position within the entry. */
@Embeddable
public class HistoryEntityKey implements Serializable {
  private static final long serialVersionUID = 1L;

  @Column(name = "swarm_id")
  private String swarm = "";

  @Column(name = "epoch")
  private long epoch;

  @Column(name = "epoch_nonce")
  private String nonce = "";

  @Column(name = "entry_index")
  private long index;

  @Column(name = "entry_position")
  private int position;

  protected HistoryEntityKey() {}

  /** Creates the key from the first five values of {@link HistoryEntity#COLUMNS}. */
  HistoryEntityKey(Object[] columns) {
    swarm = (String) columns[0];
    epoch = (Long) columns[1];
    nonce = (String) columns[2];
    index = (Long) columns[3];
    position = (Integer) columns[4];
  }

  HistoryKey key() {
    return new HistoryKey(new ClusterId(swarm), new Epoch(epoch, nonce), index, position);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof HistoryEntityKey that
        && index == that.index
        && position == that.position
        && epoch == that.epoch
        && nonce.equals(that.nonce)
        && swarm.equals(that.swarm);
  }

  @Override
  public int hashCode() {
    return Objects.hash(swarm, epoch, nonce, index, position);
  }
}
