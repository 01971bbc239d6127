package dev.waggle.manager.adapter.history;

import dev.waggle.manager.core.reading.history.HistoryTail;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Reads new rows for all clients that follow the history, on one thread that ends when idle. */
public final class HistoryFollowing implements HistoryTail {
  private final HistoryProjector projector;
  private final Executor thread =
      new ThreadPoolExecutor(
          0,
          1,
          5,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          work -> HistoryProjector.newThread("waggle-history-tail", work));

  public HistoryFollowing(HistoryProjector projector) {
    this.projector = projector;
  }

  @Override
  public void read(HistoryTail.ReadRequest query, Consumer<HistoryTail.ReadResult> answer) {
    thread.execute(() -> answer.accept(readPage(query)));
  }

  private HistoryTail.ReadResult readPage(HistoryTail.ReadRequest query) {
    Optional<HistoryFeed> feed = projector.newestFeed();
    if (feed.isEmpty()) {
      return new HistoryTail.Unreadable("the Raft log is not open yet");
    }
    if (query.caughtUp() && query.cursor().equals(Optional.of(feed.get().end()))) {
      return new HistoryTail.Rows(
          List.of(), query.cursor().get(), true); // an idle swarm costs no query
    }
    return projector.read(
        db -> new TailRead(db, feed.get().line()).read(query), HistoryTail.Unreadable::new);
  }
}
