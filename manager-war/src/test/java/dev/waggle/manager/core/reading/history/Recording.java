package dev.waggle.manager.core.reading.history;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.SecretId;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.meta.Version;
import dev.waggle.model.object.Secret;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.spec.SecretSpecBuilder;
import dev.waggle.protocol.Epoch;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A log with its history in memory. The entries are one second apart. */
public final class Recording implements HistoryReader {
  public static final HistoryLine LINE =
      new HistoryLine(new ClusterId("swarm00000000000000000000"), new Epoch(1, "abc"));

  private final EntryLog log = new EntryLog();
  private final List<HistoryRow> rows = new ArrayList<>();
  private int reads;

  public ClusterState state() {
    return log.state();
  }

  /** The time of the last entry. */
  public Instant now() {
    return EntryLog.START.plusSeconds(state().appliedIndex());
  }

  public void put(Clusters.Part... parts) {
    entry(draft -> put(draft, parts));
  }

  /** As in a round: the request changes the first part, and the deciders the others. */
  public void asked(String by, Clusters.Part first, Clusters.Part... decided) {
    entry(draft -> {
      draft.onBehalfOf(by, () -> put(draft, first));
      put(draft, decided);
    });
  }

  private static Draft put(Draft draft, Clusters.Part... parts) {
    Stream.of(parts).flatMap(Clusters.Part::objects).forEach(draft::put);
    return draft;
  }

  public void entry(Consumer<Draft> decision) {
    rows.addAll(HistoryRows.of(LINE, log.entry(decision), EntryLog.START));
  }

  /** Creates a secret named {@code db}, which supersedes the current one. */
  public void secret(String id) {
    SecretSpec spec = SecretSpecBuilder.builder().name(Optional.of("db")).extra(Extra.NONE).build();
    Secret secret = new Secret(new SecretId(Clusters.id(id)), Version.NONE, now(), now(), spec);
    entry(draft -> {
      state().secretNamed("db").ifPresent(old -> draft.put(old.supersededBy(secret.key(), now())));
      draft.put(secret);
    });
  }

  public void pass(int seconds) {
    IntStream.range(0, seconds).forEach(_ -> log.nothing());
  }

  /** Returns the mutable list of rows, oldest first. */
  public List<HistoryRow> rows() {
    return rows;
  }

  public Iterator<HistoryRow> newestFirst() {
    return new ArrayDeque<>(rows).descendingIterator();
  }

  /** How often it was read backwards. */
  public int reads() {
    return reads;
  }

  @Override
  public Verdict<HistoryPage> page(HistoryQuery query) {
    return Verdict.accepted(new HistoryPage(rows, Optional.empty()));
  }

  @Override
  public <T> Verdict<T> backwards(HistoryQuery query, Function<Iterator<HistoryRow>, T> reader) {
    reads++;
    return Verdict.accepted(
        reader.apply(
            new ArrayDeque<>(
                    rows.stream()
                        .filter(row -> query.type().map(row.type()::equals).orElse(true))
                        .toList())
                .descendingIterator()));
  }

  @Override
  public <T> Verdict<T> backwardsFrom(long index, Function<Iterator<HistoryRow>, T> reader) {
    return backwards(
        HistoryQuery.allBefore(LINE.swarm().value(), new HistoryCursor(LINE.epoch(), index, 0)),
        reader);
  }

  @Override
  public Verdict<HistoryReach> reach() {
    return Verdict.accepted(new HistoryReach(rows.stream().findFirst().map(HistoryRow::at), 0, 0));
  }
}
