package dev.waggle.manager.adapter.history;

import dev.waggle.manager.core.reading.history.HistoryLine;
import dev.waggle.manager.core.reading.history.HistoryPage;
import dev.waggle.manager.core.reading.history.HistoryQuery;
import dev.waggle.manager.core.reading.history.HistoryRow;
import dev.waggle.model.policy.Label;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.eclipse.persistence.jpa.PersistenceProvider;

/**
 * The open history database. One thread writes; any may read. Every failure is a {@link
 * RuntimeException} of the persistence provider, after which the database should be closed.
 */
final class HistoryDatabase implements AutoCloseable {

  private static final List<String> TABLES =
      List.of(
          """
          create table if not exists history (
            swarm_id varchar(64) not null,
            epoch bigint not null,
            epoch_nonce varchar(64) not null,
            entry_index bigint not null,
            entry_position int not null,
            at_micros bigint not null,
            asked_by varchar(200),
            object_type varchar(20) not null,
            object_action varchar(20) not null,
            object_id varchar(200) not null,
            object_name varchar(1000),
            service_id varchar(64),
            slot bigint,
            node_id varchar(64),
            state varchar(64),
            desired_state varchar(64),
            image varchar(1000),
            changed varchar(1000),
            message varchar(1000),
            primary key (swarm_id, epoch, epoch_nonce, entry_index, entry_position))\
          """,
          "create index if not exists history_at on history (at_micros)",
          """
          create table if not exists history_progress (
            line varchar(150) not null primary key,
            swarm_id varchar(64) not null,
            through_index bigint not null,
            written_micros bigint not null)\
          """,
          // An older database did not record deletions: assume that all before its oldest row is
          // gone.
          """
          create table if not exists history_deleted as
            select swarm_id, epoch_nonce, min(entry_index) - 1 as through_index
            from history group by swarm_id, epoch_nonce\
          """);

  /** Records the highest deleted index. A gap row has its last index only in its message. */
  private static final String RECORD_DELETED =
      """
      insert into history_deleted select swarm_id, epoch_nonce, max(case when object_type <> 'history' then entry_index
          else cast(regexp_replace(regexp_replace(message, '^entries [0-9]+ to ', ''), ' .*', '')
            as bigint) end)
      from history where %s group by swarm_id, epoch_nonce\
      """;

  /** Selects the rows that name a caller. Policies do not count: cron can write thousands. */
  private static final String HAS_CALLER =
      "asked_by is not null and asked_by not like '" + Label.PREFIX + "%'";

  private static final String KEEP_HIGHEST_INDEX =
      """
      delete from history_deleted d where through_index < (select max(through_index)
        from history_deleted e where e.swarm_id = d.swarm_id and e.epoch_nonce = d.epoch_nonce)\
      """;

  private final HistoryStore store;
  private final EntityManagerFactory factory;

  private HistoryDatabase(HistoryStore store, EntityManagerFactory factory) {
    this.store = store;
    this.factory = factory;
  }

  /** Opens the database, and makes the tables where there are none. */
  static HistoryDatabase open(HistoryStore store) {
    Map<String, Object> properties = new HashMap<>(store.connection());
    properties.put("eclipselink.persistencexml", "META-INF/history-unit.xml");
    properties.put("eclipselink.classloader", HistoryDatabase.class.getClassLoader());
    // Not through Persistence, which asks the server's providers first and keeps our class loader.
    HistoryDatabase opened =
        new HistoryDatabase(
            store,
            new PersistenceProvider().createEntityManagerFactory("waggle-history", properties));
    try {
      opened.update(store::requireSuitable);
      opened.update(em -> TABLES.forEach(table -> em.createNativeQuery(table).executeUpdate()));
      opened.update(store::adjustTables);
      opened.requireColumns();
      return opened;
    } catch (RuntimeException e) {
      opened.close();
      throw e;
    }
  }

  /** Fails if the tables are not those of this version. */
  private void requireColumns() {
    read(em -> Optional.ofNullable(em.find(HistoryEntity.class, new HistoryEntityKey())));
    read(em -> Optional.ofNullable(em.find(ProgressEntity.class, "")));
  }

  /** Returns the index of the last stored entry of this Raft log; 0 if there is none. */
  long lastIndex(HistoryLine line) {
    return read(em -> ProgressEntity.lastIndex(em, line));
  }

  /** Returns all logs that have stored entries. */
  List<HistoryLine> lines() {
    return read(em ->
        em.createQuery("select p from Progress p order by p.written", ProgressEntity.class)
            .getResultStream()
            .map(ProgressEntity::line)
            .toList());
  }

  /** Makes {@link HistorySelect#gaps} quick, at a cost for each row that is written. */
  void indexGaps() {
    update(em ->
        em.createNativeQuery("create index if not exists history_type on history (object_type)")
            .executeUpdate());
  }

  /** Writes the rows and the log's last stored index in one transaction. */
  void write(List<HistoryRow> rows, HistoryLine line, long lastIndex, Instant now) {
    update(em -> {
      HistoryInsert.all(em, rows);
      em.merge(new ProgressEntity(line, lastIndex, HistoryEntity.micros(now)));
    });
  }

  /** Flushes and fsyncs. H2 also flushes within a second, but then does not report failures. */
  void sync() {
    update(em -> em.createNativeQuery("checkpoint sync").executeUpdate());
  }

  /** Flushes without an fsync. */
  void checkpoint() {
    update(em -> em.createNativeQuery("checkpoint").executeUpdate());
  }

  void setIdle(boolean idle) {
    store.setIdle(idle);
  }

  HistoryPage page(HistoryQuery query) {
    Optional<String> swarm = swarmOf(query);
    return swarm.isEmpty()
        ? new HistoryPage(List.of(), Optional.empty())
        : read(em -> HistorySelect.page(em, swarm.get(), query));
  }

  Optional<String> swarmOf(HistoryQuery query) {
    return query.swarm().or(this::newestSwarm);
  }

  /** Returns the swarm with the most recent write. */
  private Optional<String> newestSwarm() {
    return read(em ->
        em.createQuery("select p from Progress p order by p.written desc", ProgressEntity.class)
            .setMaxResults(1)
            .getResultStream()
            .findFirst()
            .map(ProgressEntity::swarm));
  }

  /**
   * Deletes rows older than {@code oldest}, then the oldest rows beyond {@code maxRows}. Up to half
   * the limit is reserved for rows that name a caller, so that task rows cannot push them out. Uses
   * native SQL, so that a node that only writes need not load the JPQL parser.
   */
  void prune(long maxRows, Instant oldest) {
    long cutoff = HistoryEntity.micros(oldest);
    long rows = rows();
    String deleted =
        "(" + (maxRows >= rows ? "at_micros < " + cutoff : pruneWhere(rows, maxRows, cutoff)) + ")";
    if (rows() < rows) {
      return; // another manager has pruned a shared database meanwhile, so the counts are wrong
    }
    update(em -> {
      em.createNativeQuery(RECORD_DELETED.formatted(deleted)).executeUpdate();
      em.createNativeQuery(KEEP_HIGHEST_INDEX).executeUpdate();
      em.createNativeQuery("delete from history where " + deleted).executeUpdate();
    });
  }

  /**
   * Returns the SQL condition for rows that are too old or over the limit. It starts with a time
   * bound so that the index is used, because a full scan takes seconds.
   */
  private String pruneWhere(long rows, long maxRows, long cutoff) {
    long callerRows = number("select count(*) from history where " + HAS_CALLER);
    long reserved = Math.min(maxRows / 2, callerRows);
    String others = "not (" + HAS_CALLER + ")";
    long count = rows - callerRows;
    if (reserved < callerRows) {
      others =
          reserved == 0
              ? "true"
              : "not ("
                  + HAS_CALLER
                  + " and at_micros >= "
                  + timeAt(HAS_CALLER, callerRows - reserved)
                  + ")";
      count = number("select count(*) from history where " + others);
    }
    long surplus = count - (maxRows - reserved);
    long bound = surplus > 0 ? Math.max(cutoff, timeAt(others, surplus)) : cutoff;
    return "at_micros < " + bound + " and (at_micros < " + cutoff + " or " + others + ")";
  }

  /** The last entry of which a row was deleted; 0 if none was. */
  long deletedThrough(HistoryLine line) {
    String sql =
        "select coalesce(max(through_index), 0) from history_deleted"
            + " where swarm_id = ? and epoch_nonce = ?";
    Object index =
        read(em ->
            em.createNativeQuery(sql)
                .setParameter(1, line.swarm().value())
                .setParameter(2, line.epoch().nonce())
                .getSingleResult());
    return ((Number) index).longValue();
  }

  /** When the oldest row was written; empty if there is none. */
  Optional<Instant> oldest() {
    return rows() == 0
        ? Optional.empty()
        : Optional.of(
            Instant.EPOCH.plus(number("select min(at_micros) from history"), ChronoUnit.MICROS));
  }

  private long rows() {
    return number("select count(*) from history");
  }

  /** Returns the time of the row after the {@code n} oldest that match the condition. */
  private long timeAt(String condition, long n) {
    return number(
        "select coalesce((select at_micros from history where "
            + condition
            + " order by at_micros limit 1 offset "
            + n
            + "), 0)");
  }

  private long number(String sql) {
    return read(em -> ((Number) em.createNativeQuery(sql).getSingleResult()).longValue());
  }

  void update(Consumer<EntityManager> work) {
    inTransaction(em -> {
      work.accept(em);
      return em;
    });
  }

  /** Runs the work in one transaction that excludes other writers, and returns its result. */
  <T> T inTransaction(Function<EntityManager, T> work) {
    return read(em -> {
      em.getTransaction().begin();
      try {
        store.lock(em);
        T result = work.apply(em);
        em.getTransaction().commit();
        return result;
      } finally {
        if (em.getTransaction().isActive()) {
          em.getTransaction().rollback();
        }
      }
    });
  }

  <T> T read(Function<EntityManager, T> work) {
    store.requireIntact();
    EntityManager em = factory.createEntityManager();
    try {
      return work.apply(em);
    } finally {
      em.close();
    }
  }

  /** Flushes the database and releases its file. */
  @Override
  public void close() {
    factory.close();
    store.release();
  }
}
