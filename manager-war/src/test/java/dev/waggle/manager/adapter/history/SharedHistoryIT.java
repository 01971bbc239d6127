package dev.waggle.manager.adapter.history;

import static dev.waggle.manager.core.Clusters.service;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.waggle.manager.core.reading.history.EntryLog;
import dev.waggle.manager.core.reading.history.HistoryLine;
import dev.waggle.manager.core.reading.history.HistoryQuery;
import dev.waggle.manager.core.reading.history.HistoryRows;
import dev.waggle.manager.core.state.Applied;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.object.StoredObject;
import dev.waggle.protocol.Epoch;
import dev.waggle.testing.PrivatePostgres;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

/** Projectors of several managers with one real PostgreSQL. */
class SharedHistoryIT {
  private static final HistoryLine LINE =
      new HistoryLine(new ClusterId("swarm00000000000000000000"), new Epoch(1, "abc"));
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final AtomicInteger DATABASES = new AtomicInteger();

  @TempDir private static Path server;
  private static PrivatePostgres postgres;

  @TempDir private Path directory;
  private final String database = "history" + DATABASES.incrementAndGet();
  private final EntryLog log = new EntryLog();
  private final List<HistoryProjector> managers = new ArrayList<>();
  private final AtomicLong nanos = new AtomicLong();

  @BeforeAll
  static void start() throws IOException {
    postgres = PrivatePostgres.start(server);
  }

  @AfterAll
  static void stop() throws IOException {
    if (postgres != null) {
      postgres.close();
    }
  }

  @BeforeEach
  void create() throws IOException {
    postgres.sql("postgres", "create database " + database);
  }

  @AfterEach
  void end() {
    managers.forEach(HistoryProjector::close);
  }

  private static PostgresAddress address(String database) {
    return new PostgresAddress(
        postgres.url(database),
        Optional.of(PrivatePostgres.USER),
        Optional.of(PrivatePostgres.PASSWORD));
  }

  private HistoryFeed manager(long rows) {
    HistorySettings settings =
        new HistorySettings(
            directory.resolve("m" + managers.size()),
            rows,
            HistorySettings.DEFAULT_AGE,
            10_000,
            Optional.of(address(database)));
    HistoryProjector projector =
        new HistoryProjector(
            settings,
            "file:",
            () -> EntryLog.START.plusSeconds(3_600),
            nanos::get,
            Duration.ofMillis(50));
    managers.add(projector);
    return projector.feed(LINE);
  }

  private Applied entry(String... names) {
    return log.put(
        Stream.of(names).map(name -> service(name).build()).toArray(StoredObject[]::new));
  }

  /** What the API of a manager answers, newest first. */
  private List<String> answer(int manager) {
    Optional<String> any = Optional.empty();
    HistoryQuery all =
        new HistoryQuery(
            any,
            Optional.empty(),
            Optional.empty(),
            any,
            any,
            any,
            any,
            any,
            Optional.empty(),
            100);
    return managers.get(manager).page(all).orThrow().rows().stream()
        .map(row -> row.facts().name().orElse(row.action()))
        .toList();
  }

  private static void eventually(org.awaitility.core.ThrowingRunnable check) {
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(300))
        .ignoreExceptions()
        .untilAsserted(check);
  }

  private void awaitShared(String... rows) {
    eventually(() ->
        assertThat(
                postgres.sql(
                    database,
                    "select coalesce(object_name, split_part(message, ' are', 1)) from history order by entry_index, object_name"))
            .containsExactly(rows));
  }

  @Test
  void three_managers_write_each_row_once_also_of_entries_that_a_batch_would_cut()
      throws IOException {
    List<HistoryFeed> feeds = List.of(manager(10_000), manager(10_000), manager(10_000));
    String[] names = IntStream.range(0, 2_100).mapToObj("s%04d"::formatted).toArray(String[]::new);
    for (int from = 0; from < names.length; from += 700) {
      Applied entry = entry(Arrays.copyOfRange(names, from, from + 700));
      feeds.forEach(feed -> feed.onApplied(entry));
    }

    awaitShared(names);
    eventually(() -> assertThat(managers).allMatch(HistoryProjector::isCopying));
    assertThat(
            postgres.sql(
                database,
                "select pid from pg_stat_activity where application_name = 'waggle' and datname = current_database()"))
        .hasSize(3);
  }

  @Test
  void what_happens_while_the_database_is_stopped_is_readable_and_follows() throws IOException {
    HistoryFeed feed = manager(100);
    feed.onApplied(entry("a"));
    awaitShared("a");

    postgres.close();
    try {
      feed.onApplied(entry("b"));
      eventually(() -> assertThat(answer(0)).containsExactly("b", "a"));
      assertThat(managers.getFirst().isCopying()).isFalse();
    } finally {
      postgres.launch();
    }

    awaitShared("a", "b");
    // Take the copy lock first, since a running copy locks the tables in another order.
    postgres.sql(
        database,
        """
        select pg_advisory_xact_lock(hashtext('waggle history ' || current_schema()));
        drop table history, history_progress, history_deleted\
        """);
    awaitShared("a", "b");
  }

  @Test
  void a_gap_of_one_manager_is_filled_by_those_that_have_the_rows() {
    Applied a = entry("a");
    Applied b = entry("b");
    Applied c = entry("c");
    HistoryFeed newcomer = manager(100);
    newcomer.onRestored(log.state());
    newcomer.onApplied(entry("d"));
    awaitShared("entries 1 to 3", "d");

    manager(100).onApplied(b);
    awaitShared("entries 1 to 1", "b", "entries 3 to 3", "d");

    List.of(a, b, c).forEach(manager(100)::onApplied);
    awaitShared("a", "b", "c", "d");
    eventually(() -> assertThat(answer(0)).containsExactly("d", "c", "b", "a"));
  }

  @Test
  void what_a_manager_had_to_delete_meanwhile_is_a_gap() throws IOException {
    HistoryFeed feed = manager(2);
    feed.onApplied(entry("a"));
    awaitShared("a");

    postgres.close();
    try {
      Stream.of("b", "c", "d", "e").map(this::entry).forEach(feed::onApplied);
      eventually(() -> assertThat(answer(0)).containsExactly("e", "d"));
    } finally {
      postgres.launch();
    }

    awaitShared("a", "entries 2 to 3", "d", "e");
    nanos.addAndGet(Pruning.INTERVAL.toNanos());
    awaitShared("entries 2 to 3", "e");
  }

  @Test
  void a_published_database_is_pruned_also_if_an_older_version_made_its_tables()
      throws IOException {
    postgres.sql(database, "create publication everything for all tables");
    for (int opening = 0; opening < 2; opening++) {
      try (HistoryDatabase shared =
          HistoryDatabase.open(new HistoryStore.Postgres(address(database).source()))) {
        shared.write(
            HistoryRows.of(LINE, entry("s" + opening), EntryLog.START),
            LINE,
            opening + 1,
            EntryLog.START);
        shared.prune(100, EntryLog.START.plusSeconds(3_600));

        assertThat(shared.oldest()).isEmpty();
        assertThat(shared.deletedThrough(LINE)).isEqualTo(opening + 1);
      }
      postgres.sql(database, "alter table history_deleted replica identity default");
    }
  }

  @Test
  void a_text_that_postgresql_refuses_holds_nothing_up() {
    HistoryFeed feed = manager(100);
    feed.onApplied(log.putBy("a\0b", service("a").build()));
    awaitShared("a");
  }

  @Test
  void a_database_that_cannot_hold_every_name_is_refused() throws IOException {
    postgres.sql("postgres", "create database latin encoding 'LATIN1' template template0");
    assertThatThrownBy(
            () -> HistoryDatabase.open(new HistoryStore.Postgres(address("latin").source())))
        .hasMessageContaining("ENCODING 'UTF8'");
  }

  @Test
  void rows_that_0_1_has_copied_are_cleaned_once() throws IOException {
    manager(100_000).onApplied(entry("a"));
    awaitShared("a");
    awaitCleaningMark();
    insertOldRows("old");

    postgres.sql(database, "drop table history_cleaned");
    manager(100_000).onApplied(entry("b"));
    awaitCleaningMark();
    assertThat(messagesOf("old")).containsExactly("starting: mount a:/v, data: …: no such device");

    insertOldRows("later");
    try (HistoryDatabase shared =
        HistoryDatabase.open(new HistoryStore.Postgres(address(database).source()))) {
      new RowCleaning().stepUnlessMarked(shared);
    }
    assertThat(messagesOf("later")).singleElement().asString().contains("hush");
  }

  private void awaitCleaningMark() {
    eventually(() ->
        assertThat(postgres.sql(database, "select tablename from pg_tables"))
            .contains("history_cleaned"));
  }

  private void insertOldRows(String nonce) throws IOException {
    postgres.sql(
        database,
        """
        insert into history (swarm_id, epoch, epoch_nonce, entry_index, entry_position, at_micros,
          object_type, object_action, object_id, message)
        select swarm_id, 0, '%s', n, 0, at_micros - n, 'task', 'update', 't',
          'starting: mount a:/v, data: password=hush: no such device'
        from (select * from history order by at_micros limit 1) oldest, generate_series(1, 6000) n\
        """
            .formatted(nonce));
  }

  private List<String> messagesOf(String nonce) throws IOException {
    return postgres.sql(
        database, "select distinct message from history where epoch_nonce = '" + nonce + "'");
  }

  @Test
  void a_server_that_was_verified_once_is_not_used_without_a_check() throws Exception {
    PostgresAddress address = address(database);
    new PostgresTrust(address, directory).source().getConnection().close();
    try {
      for (int certificates = 0; certificates < 2; certificates++) {
        postgres.tls(true);
        PGSimpleDataSource checked =
            (PGSimpleDataSource) new PostgresTrust(address, directory).source();
        assertThat(checked.getChannelBinding()).isEqualTo("require");
      }
    } finally {
      postgres.tls(false);
    }

    assertThatThrownBy(() -> new PostgresTrust(address, directory).source())
        .hasMessageContaining("was verified before");
    PostgresAddress accepted =
        new PostgresAddress(address.url() + "?sslmode=prefer", address.user(), address.password());
    new PostgresTrust(accepted, directory).source().getConnection().close();
  }
}
