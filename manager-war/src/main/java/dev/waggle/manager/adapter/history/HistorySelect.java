package dev.waggle.manager.adapter.history;

import dev.waggle.manager.core.reading.history.EntryRange;
import dev.waggle.manager.core.reading.history.HistoryCursor;
import dev.waggle.manager.core.reading.history.HistoryLine;
import dev.waggle.manager.core.reading.history.HistoryPage;
import dev.waggle.manager.core.reading.history.HistoryQuery;
import dev.waggle.manager.core.reading.history.HistoryRow;
import jakarta.persistence.EntityManager;
import jakarta.persistence.TypedQuery;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Translates a client's history query to JPQL. Client input is always bound as a parameter. */
final class HistorySelect {
  /** The whole primary key, so that the database need not sort. */
  private static final String OLDEST_FIRST =
      "h.key.swarm, h.key.epoch, h.key.nonce, h.key.index, h.key.position";

  private final StringBuilder where = new StringBuilder("h.key.swarm = :swarm");
  private final Map<String, Object> parameters = new LinkedHashMap<>();

  private HistorySelect(String swarm) {
    parameters.put("swarm", swarm);
  }

  static HistoryPage page(EntityManager em, String swarm, HistoryQuery query) {
    HistorySelect select = new HistorySelect(swarm);
    select.filterByTime(query);
    select.filterByObject(query);
    query.before().ifPresent(select::before);
    return select.page(em, query.limit());
  }

  /** Returns the rows after the cursor, up to the entry {@code lastIndex}, oldest first. */
  static List<HistoryRow> after(
      EntityManager em, HistoryLine line, HistoryCursor from, long lastIndex, HistoryQuery query) {
    HistorySelect select = of(line);
    select.and("h.key.index >= :index", "index", Optional.of(from.index()));
    select.and(
        "(h.key.index > :index or h.key.position > :position)",
        "position",
        Optional.of(from.position()));
    select.and("h.key.index <= :through", "through", Optional.of(lastIndex));
    select.where.append(" and (h.type = :gap or h.type <> :gap");
    select.parameters.put("gap", HistoryRow.GAP_TYPE);
    select.filterByObject(query);
    select.where.append(')');
    return select.rows(em, OLDEST_FIRST, query.limit());
  }

  /** Returns the last gap that begins before the cursor. */
  static Optional<HistoryRow> gapBefore(EntityManager em, HistoryLine line, HistoryCursor cursor) {
    HistorySelect select = of(line);
    select.and("h.type = :type", "type", Optional.of(HistoryRow.GAP_TYPE));
    select.before(cursor);
    return select.page(em, 1).rows().stream().findFirst();
  }

  /** Returns the first rows of this range of Raft log entries, oldest first. */
  static List<HistoryRow> within(
      EntityManager em, HistoryLine line, EntryRange entries, int limit) {
    return of(line, entries).rows(em, OLDEST_FIRST, limit);
  }

  /** Returns the first rows of these entries that match the query, oldest first. */
  static List<HistoryRow> within(
      EntityManager em, HistoryLine line, EntryRange entries, HistoryQuery query, int limit) {
    HistorySelect select = of(line, entries);
    select.filterByTime(query);
    select.filterByObject(query);
    return select.rows(em, OLDEST_FIRST, limit);
  }

  /** Returns the rows that mark missing entries. Selects by type only, to avoid a full scan. */
  static List<HistoryRow> gaps(EntityManager em, HistoryLine line) {
    return em.createQuery(
            "select h from History h where h.type = :gap order by h.key.index", HistoryEntity.class)
        .setParameter("gap", HistoryRow.GAP_TYPE)
        .getResultStream()
        .map(HistoryEntity::row)
        .filter(gap -> line.equals(new HistoryLine(gap.key().swarm(), gap.key().epoch())))
        .toList();
  }

  private static HistorySelect of(HistoryLine line) {
    HistorySelect select = new HistorySelect(line.swarm().value());
    select.and("h.key.epoch = :epoch", "epoch", Optional.of(line.epoch().count()));
    select.and("h.key.nonce = :nonce", "nonce", Optional.of(line.epoch().nonce()));
    return select;
  }

  private static HistorySelect of(HistoryLine line, EntryRange entries) {
    HistorySelect select = of(line);
    select.and("h.key.index >= :first", "first", Optional.of(entries.first()));
    select.and("h.key.index <= :last", "last", Optional.of(entries.last()));
    return select;
  }

  private void filterByTime(HistoryQuery query) {
    and("h.at >= :since", "since", query.since().map(HistoryEntity::micros));
    and("h.at <= :until", "until", query.until().map(HistoryEntity::micros));
  }

  private void filterByObject(HistoryQuery query) {
    and("h.type = :type", "type", query.type());
    and("h.id = :id", "id", query.id());
    and("h.name = :name", "name", query.name());
    and(
        "(h.service = :service or h.type = 'service' and h.id = :service)",
        "service",
        query.service());
    and("(h.node = :node or h.type = 'node' and h.id = :node)", "node", query.node());
  }

  private void and(String condition, String name, Optional<?> value) {
    value.ifPresent(bound -> {
      where.append(" and ").append(condition);
      parameters.put(name, bound);
    });
  }

  private void before(HistoryCursor cursor) {
    where.append(
        " and (h.key.epoch < :epoch or h.key.epoch = :epoch and"
            + " (h.key.nonce < :nonce or h.key.nonce = :nonce and"
            + " (h.key.index < :index or h.key.index = :index and h.key.position < :position)))");
    parameters.put("epoch", cursor.epoch().count());
    parameters.put("nonce", cursor.epoch().nonce());
    parameters.put("index", cursor.index());
    parameters.put("position", cursor.position());
  }

  private List<HistoryRow> rows(EntityManager em, String order, int limit) {
    TypedQuery<Object[]> query =
        em.createQuery(
            "select "
                + HistoryEntity.COLUMNS
                + " from History h where "
                + where
                + " order by "
                + order,
            Object[].class);
    parameters.forEach(query::setParameter);
    return query
        .setMaxResults(limit)
        .getResultStream()
        .map(columns -> new HistoryEntity(columns).row())
        .toList();
  }

  private HistoryPage page(EntityManager em, int limit) {
    List<HistoryRow> rows =
        rows(
            em, "h.key.epoch desc, h.key.nonce desc, h.key.index desc, h.key.position desc", limit);
    return new HistoryPage(
        rows,
        rows.size() < limit ? Optional.empty() : Optional.of(rows.getLast().key().cursor().text()));
  }
}
