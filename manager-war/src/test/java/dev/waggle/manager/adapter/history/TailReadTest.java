package dev.waggle.manager.adapter.history;

import static dev.waggle.manager.core.Clusters.service;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.reading.history.EntryLog;
import dev.waggle.manager.core.reading.history.HistoryCursor;
import dev.waggle.manager.core.reading.history.HistoryLine;
import dev.waggle.manager.core.reading.history.HistoryQuery;
import dev.waggle.manager.core.reading.history.HistoryRows;
import dev.waggle.manager.core.reading.history.HistoryTail;
import dev.waggle.manager.core.state.Applied;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.object.StoredObject;
import dev.waggle.model.policy.Label;
import dev.waggle.protocol.Epoch;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TailReadTest {
  private static final HistoryLine LINE =
      new HistoryLine(new ClusterId("swarm00000000000000000000"), new Epoch(1, "abc"));

  @TempDir private Path directory;
  private final EntryLog log = new EntryLog();
  private HistoryDatabase database;
  private Optional<String> name = Optional.empty();

  @BeforeEach
  void open() {
    database =
        HistoryDatabase.open(
            new HistoryStore.Embedded("jdbc:h2:file:" + directory.resolve("history")));
  }

  @AfterEach
  void close() {
    database.close();
  }

  private void entry(String... names) {
    write(
        log.put(Stream.of(names).map(each -> service(each).build()).toArray(StoredObject[]::new)));
  }

  private void write(Applied entry) {
    QueuedEntry arrival =
        new QueuedEntry(
            LINE, log.state().appliedIndex(), false, HistoryRows.of(LINE, entry, EntryLog.START));
    new Projection(database).write(List.of(arrival), EntryLog.START);
  }

  private HistoryTail.ReadResult read(
      Optional<HistoryCursor> cursor, OptionalLong index, boolean reached) {
    Optional<String> any = Optional.empty();
    HistoryQuery two =
        new HistoryQuery(
            any, Optional.empty(), Optional.empty(), any, any, name, any, any, Optional.empty(), 2);
    return new TailRead(database, LINE)
        .read(new HistoryTail.ReadRequest(cursor, index, two, reached));
  }

  private HistoryTail.ReadResult since(long index) {
    return read(Optional.empty(), OptionalLong.of(index), false);
  }

  /** Returns the names on this page and the next five. */
  private List<String> all(HistoryTail.ReadResult first) {
    return Stream.iterate(
            (HistoryTail.Rows) first,
            page ->
                (HistoryTail.Rows)
                    read(Optional.of(page.next()), OptionalLong.empty(), page.caughtUp()))
        .limit(6)
        .flatMap(page -> page.rows().stream())
        .map(row -> row.facts().name().orElse(row.action()))
        .toList();
  }

  @Test
  void each_row_comes_once_wherever_the_client_begins() {
    entry("a", "b", "c");
    HistoryTail.ReadResult fromNow = read(Optional.empty(), OptionalLong.empty(), false);
    HistoryTail.ReadResult ahead = since(2);
    entry("d");
    entry("e");
    assertThat(all(since(0))).containsExactly("a", "b", "c", "d", "e");
    assertThat(all(fromNow)).containsExactly("d", "e");
    assertThat(all(ahead)).containsExactly("e");
    assertThat(read(HistoryCursor.parse("2-xyz.1.0"), OptionalLong.empty(), false))
        .isInstanceOf(HistoryTail.Gone.class);
  }

  @Test
  void a_gap_passes_filters_and_is_told_to_who_begins_within_it() {
    entry("a");
    HistoryTail.ReadResult within = since(2);
    log.nothing();
    log.nothing();
    entry("b", "c");
    name = Optional.of("c");
    assertThat(all(since(0))).containsExactly("gap", "c");
    assertThat(all(within)).containsExactly("gap", "c");
    assertThat(all(since(3))).containsExactly("c");
  }

  @Test
  void what_was_deleted_is_gone_also_if_an_older_version_deleted_it() {
    Stream.of("a", "b", "c").forEach(this::entry);
    database.prune(2, Instant.EPOCH);
    database.prune(1, Instant.EPOCH);
    assertThat(since(1)).isInstanceOf(HistoryTail.Gone.class);
    assertThat(all(since(2))).containsExactly("c");

    database.update(em -> em.createNativeQuery("drop table history_deleted").executeUpdate());
    close();
    open();
    assertThat(since(1)).isInstanceOf(HistoryTail.Gone.class);
    assertThat(all(since(2))).containsExactly("c");
  }

  @Test
  void a_deleted_gap_is_gone_up_to_its_last_entry() {
    log.nothing();
    log.nothing();
    entry("a");
    database.prune(1, Instant.EPOCH);

    assertThat(since(1)).isInstanceOf(HistoryTail.Gone.class);
    assertThat(all(since(2))).containsExactly("a");
  }

  @Test
  void rows_that_say_who_asked_are_deleted_last_and_do_not_pass_for_the_whole_past() {
    Stream.of("a", "b", "c").forEach(each -> write(log.putBy("uid 0", service(each).build())));
    Stream.of("d", "e", "f", "g").forEach(this::entry);
    database.prune(4, Instant.EPOCH);

    String swarm = LINE.swarm().value();
    HistoryCursor end = new HistoryCursor(LINE.epoch(), 99, HistoryTail.WHOLE_ENTRY);
    assertThat(database.page(HistoryQuery.allBefore(swarm, end)).rows())
        .map(row -> row.facts().name().orElseThrow())
        .containsExactlyInAnyOrder("b", "c", "f", "g");
    assertThat(ReverseRows.from(database, LINE, 99)).toIterable().hasSize(2);
  }

  @Test
  void runs_of_a_cron_job_do_not_push_out_what_a_person_did() {
    write(log.putBy("uid 0", service("a").build()));
    Stream.of("b", "c", "d", "e", "f")
        .forEach(each -> write(log.putBy(Label.CRON.key(), service(each).build())));
    database.prune(4, Instant.EPOCH);

    HistoryCursor end = new HistoryCursor(LINE.epoch(), 99, HistoryTail.WHOLE_ENTRY);
    assertThat(database.page(HistoryQuery.allBefore(LINE.swarm().value(), end)).rows())
        .map(row -> row.facts().name().orElseThrow())
        .containsExactlyInAnyOrder("a", "d", "e", "f");
  }
}
