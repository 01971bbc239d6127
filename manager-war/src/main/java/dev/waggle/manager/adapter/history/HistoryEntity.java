package dev.waggle.manager.adapter.history;

import dev.waggle.manager.core.reading.history.HistoryFacts;
import dev.waggle.manager.core.reading.history.HistoryRow;
import jakarta.persistence.Column;
import jakarta.persistence.EmbeddedId;
import jakarta.persistence.Entity;
import jakarta.persistence.Table;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** The JPA mapping of a {@link HistoryRow}. Used only for reading, within this package. */
@Entity(name = "History")
@Table(name = "history")
public class HistoryEntity {
  /** For bulk reads. JPA copies and tracks whole entities, which costs more than the read. */
  static final String COLUMNS =
      "h.key.swarm, h.key.epoch, h.key.nonce, h.key.index, h.key.position,"
          + " h.at, h.by, h.type, h.action, h.id, h.name, h.service, h.slot, h.node,"
          + " h.state, h.desiredState, h.image, h.changed, h.message";

  @EmbeddedId private HistoryEntityKey key = new HistoryEntityKey();

  /** Microseconds since 1970, which every database indexes and sorts alike. */
  @Column(name = "at_micros")
  private long at;

  @Column(name = "asked_by")
  private @Nullable String by;

  @Column(name = "object_type")
  private String type = "";

  @Column(name = "object_action")
  private String action = "";

  @Column(name = "object_id")
  private String id = "";

  @Column(name = "object_name")
  private @Nullable String name;

  @Column(name = "service_id")
  private @Nullable String service;

  @Column(name = "slot")
  private @Nullable Long slot;

  @Column(name = "node_id")
  private @Nullable String node;

  @Column(name = "state")
  private @Nullable String state;

  @Column(name = "desired_state")
  private @Nullable String desiredState;

  @Column(name = "image")
  private @Nullable String image;

  @Column(name = "changed")
  private @Nullable String changed;

  @Column(name = "message")
  private @Nullable String message;

  protected HistoryEntity() {}

  /** Creates the entity from the values of {@link #COLUMNS}. */
  HistoryEntity(Object[] columns) {
    key = new HistoryEntityKey(columns);
    at = (Long) columns[5];
    by = (String) columns[6];
    type = (String) columns[7];
    action = (String) columns[8];
    id = (String) columns[9];
    name = (String) columns[10];
    service = (String) columns[11];
    slot = (Long) columns[12];
    node = (String) columns[13];
    state = (String) columns[14];
    desiredState = (String) columns[15];
    image = (String) columns[16];
    changed = (String) columns[17];
    message = (String) columns[18];
  }

  HistoryRow row() {
    return new HistoryRow(
        key.key(),
        Instant.EPOCH.plus(at, ChronoUnit.MICROS),
        Optional.ofNullable(by),
        type,
        action,
        id,
        new HistoryFacts(
            Optional.ofNullable(name),
            Optional.ofNullable(service),
            slot == null ? OptionalLong.empty() : OptionalLong.of(slot),
            Optional.ofNullable(node),
            Optional.ofNullable(state),
            Optional.ofNullable(desiredState),
            Optional.ofNullable(image),
            Optional.ofNullable(changed),
            Optional.ofNullable(message)));
  }

  static long micros(Instant at) {
    return ChronoUnit.MICROS.between(Instant.EPOCH, at);
  }
}
