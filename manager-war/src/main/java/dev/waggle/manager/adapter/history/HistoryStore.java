package dev.waggle.manager.adapter.history;

import jakarta.persistence.EntityManager;
import jakarta.persistence.PersistenceException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import javax.sql.DataSource;
import org.h2.engine.SessionLocal;
import org.h2.jdbc.JdbcConnection;
import org.h2.jdbcx.JdbcDataSource;
import org.h2.mvstore.MVStore;
import org.jspecify.annotations.Nullable;

/** The operations that differ between a node's own H2 database and the shared PostgreSQL. */
sealed interface HistoryStore {
  String SOURCE = "jakarta.persistence.nonJtaDataSource";

  /** Properties of the persistence unit that say how to connect. */
  Map<String, Object> connection();

  /** Throws if this database cannot hold a history. */
  default void requireSuitable(EntityManager em) {}

  /** Migrates the existing tables, which an older version may have created. */
  default void adjustTables(EntityManager em) {}

  /** Throws if something that was committed has been lost since. */
  default void requireIntact() {}

  /** Tells the store whether writes have paused, so that it can slow its background work. */
  default void setIdle(boolean idle) {}

  /** Keeps other writers out until the transaction ends. */
  default void lock(EntityManager em) {}

  /** Runs after the last connection is closed; never throws. */
  default void release() {}

  /** H2, in a file that no other process has open. */
  final class Embedded implements HistoryStore {
    private static final Logger LOG = System.getLogger(Embedded.class.getName());

    /** H2's default. Its writer wakes three times in each delay, also with nothing to write. */
    private static final int WRITE_DELAY_MILLIS = 500;

    private static final int IDLE_DELAY_MILLIS = 15_000;

    // Not through DriverManager: the server's own H2 driver would match the URL, too.
    private final JdbcDataSource source = new JdbcDataSource();

    private @Nullable Connection sentinel;
    private @Nullable MVStore file;

    Embedded(String url) {
      source.setUrl(url);
    }

    @Override
    public Map<String, Object> connection() {
      return Map.of(SOURCE, source);
    }

    /**
     * H2 closes itself when its background write fails, as on a full disk, and the next connection
     * reopens it silently. Only an older connection detects this.
     */
    @Override
    public synchronized void requireIntact() {
      try {
        if (sentinel == null) {
          sentinel = source.getConnection();
          SessionLocal session = (SessionLocal) sentinel.unwrap(JdbcConnection.class).getSession();
          file = session.getDatabase().getStore().getMvStore();
        }
        try (Statement statement = sentinel.createStatement()) {
          statement.execute("select 1");
        }
      } catch (SQLException e) {
        throw new PersistenceException(e);
      }
    }

    @Override
    public synchronized void setIdle(boolean idle) {
      if (file != null) {
        file.setAutoCommitDelay(idle ? IDLE_DELAY_MILLIS : WRITE_DELAY_MILLIS);
      }
    }

    /** Closes the database and writes its file anew, which drops the old versions of rows. */
    void compact() {
      try (Connection conn = source.getConnection();
          Statement statement = conn.createStatement()) {
        statement.execute("shutdown compact");
      } catch (SQLException e) {
        throw new PersistenceException(e);
      }
    }

    /** Also closes the file directly, because H2 leaves it locked after a failed write. */
    @Override
    public synchronized void release() {
      try (Connection conn = source.getConnection();
          Statement statement = conn.createStatement()) {
        statement.execute("shutdown");
      } catch (SQLException | RuntimeException e) {
        LOG.log(Level.DEBUG, "the history database was already closed", e);
      }
      if (file != null) {
        file.closeImmediately();
      }
    }
  }

  /** PostgreSQL, with a writer on each manager. */
  record Postgres(DataSource source) implements HistoryStore {
    /** Takes the write lock. The timeouts keep a frozen manager from blocking the others. */
    private static final String LOCK =
        """
        select 1 from set_config('idle_in_transaction_session_timeout', '30s', true) as idle,
          set_config('lock_timeout', '45s', true) as waiting,
          pg_advisory_xact_lock(hashtext('waggle history ' || current_schema()))\
        """;

    private static final String LACKS_IDENTITY =
        """
        select 1 from pg_class where oid = to_regclass('history_deleted')
          and relreplident = 'd' and pg_has_role(relowner, 'usage')\
        """;

    @Override
    public Map<String, Object> connection() {
      return Map.of(SOURCE, source, "eclipselink.connection-pool.force-internal-pool", "true");
    }

    @Override
    public void requireSuitable(EntityManager em) {
      Object encoding =
          em.createNativeQuery("select current_setting('server_encoding')").getSingleResult();
      if (!"UTF8".equals(encoding)) {
        throw new IllegalStateException(
            "the database has encoding " + encoding + ": create the database with ENCODING 'UTF8'");
      }
    }

    /**
     * Sets a replica identity, because logical replication forbids deletes from a table without a
     * key. A primary key is not possible: older versions wrote duplicate rows.
     */
    @Override
    public void adjustTables(EntityManager em) {
      // Check first: altering takes an exclusive lock, and only the table's owner may do it.
      if (!em.createNativeQuery(LACKS_IDENTITY).getResultList().isEmpty()) {
        em.createNativeQuery("alter table history_deleted replica identity full").executeUpdate();
      }
    }

    @Override
    public void lock(EntityManager em) {
      em.createNativeQuery(LOCK).getResultList();
    }
  }
}
