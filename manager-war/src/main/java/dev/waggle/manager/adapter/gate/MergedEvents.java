package dev.waggle.manager.adapter.gate;

import dev.waggle.json.FilterJson;
import dev.waggle.manager.core.decision.RejectedException;
import dev.waggle.manager.core.events.EventQuery;
import dev.waggle.manager.core.events.SwarmEvent;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.model.api.ApiVersion;
import io.netty.channel.ChannelFuture;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /events} for one client: the journal's events and the engine's. If one of the two
 * cannot go on without a hole, the stream ends. Used on the client's event loop only.
 */
final class MergedEvents implements EventOutlet.Source, EngineEvents.Reader {
  /** Less than the journal keeps, so that a replay is not overtaken at once. */
  private static final int REPLAYED = 1_024;

  private static final Duration ENGINE_ANSWERS = Duration.ofSeconds(30);

  /** An engine does not mark the end of its replay. Only the order depends on this guess. */
  private static final Duration ENGINE_REPLAYS = Duration.ofMillis(250);

  private final Shared shared;
  private final EventOutlet out;
  private final EventJournal journal;
  private final EventQuery query;
  private final EventFormat format;
  private final EngineEvents engine;
  private final Runnable wake = this::wake;
  private final AtomicBoolean woken = new AtomicBoolean();
  private final boolean onlyPast;
  private final long firstLive;
  private long next;
  private long end = Long.MAX_VALUE;
  private @Nullable Future<?> timer;
  private boolean flowing;
  private boolean awaitsClient;
  private boolean stopped;

  /**
   * @throws RejectedException if the request is faulty
   */
  MergedEvents(Shared shared, EventOutlet out) {
    this.shared = shared;
    this.out = out;
    Optional<ApiVersion> version =
        ApiVersion.split(out.request().uri()).map(ApiVersion.Versioned::version);
    Optional<String> refusal = version.flatMap(asked -> asked.refusal(ApiVersion.HIGHEST));
    if (refusal.isPresent()) {
      throw new RejectedException(Rejection.badParameter(refusal.get()));
    }
    format = EventFormat.of(version, String.join(",", out.request().headers().getAll("Accept")));
    query =
        EventQuery.parse(
            out.parameter("since"),
            out.parameter("until"),
            FilterJson.parse(out.parameter("filters"))
                .orElseThrow(
                    () -> new RejectedException(Rejection.badParameter("invalid filter"))));
    journal = shared.config().events().journal();
    onlyPast = query.until().filter(journal.now()::isAfter).isPresent();
    firstLive = journal.end();
    next = query.replays() ? Math.max(0, firstLive - REPLAYED) : firstLive;
    engine = new EngineEvents(out, this);
  }

  @Override
  public void start() {
    journal.watch(wake);
    Optional<Path> socket = shared.config().engine().socket();
    if (socket.isPresent() && query.concernsEngine()) {
      after(ENGINE_ANSWERS, () -> engine.failed(new IOException("it does not answer")));
      engine.open(shared.dialer(), socket.get(), shared.engineVersions().dialect());
    } else {
      query.until().ifPresent(until -> after(Duration.between(journal.now(), until), this::finish));
      out.begin(format.contentType());
      flow();
    }
  }

  @Override
  public void engineAnswers() {
    stopTimer();
    if (!onlyPast) {
      after(query.replays() ? ENGINE_REPLAYS : Duration.ZERO, this::flow);
    }
    out.begin(format.contentType());
  }

  @Override
  public ChannelFuture engineEvent(String line, Instant time) {
    while (!flowing
        && !stopped
        && next < firstLive
        && journal
            .at(next)
            .filter(noted -> !isWanted(noted) || !noted.event().time().isAfter(time))
            .isPresent()) {
      writeNext();
    }
    return out.line(format.ofEngine(line));
  }

  /** It has reached {@code until}, or it shuts down. */
  @Override
  public void engineEnded() {
    finish();
  }

  private void finish() {
    end = journal.end();
    flow();
  }

  private void flow() {
    flowing = true;
    pump();
  }

  private void wake() {
    if (woken.compareAndSet(false, true)) {
      out.later(
          () -> {
            woken.set(false);
            pump();
          });
    }
  }

  private void pump() {
    if (!flowing || stopped) {
      return;
    }
    long available = Math.min(end, journal.end());
    while (!stopped && !awaitsClient && next < available) {
      writeNext();
    }
    if (!stopped && next >= end) {
      out.end();
    }
    out.front().flush();
  }

  private void writeNext() {
    Optional<EventJournal.Noted> noted = journal.at(next);
    if (noted.isEmpty()) {
      stop();
      out.fail(500, "the client is more than " + EventJournal.KEPT + " events behind");
      return;
    }
    if (isWanted(noted.get())) {
      ChannelFuture written = out.line(format.ofSwarm(noted.get().event()));
      if (!awaitsClient && !out.front().channel().isWritable()) {
        awaitsClient = true;
        written.addListener(
            done -> {
              awaitsClient = !done.isSuccess();
              wake();
            });
      }
    }
    next++;
  }

  /** No clock decides on news: the leader's may differ from the client's. */
  private boolean isWanted(EventJournal.Noted atNext) {
    SwarmEvent event = atNext.event();
    boolean live = next >= firstLive && atNext.news() && !onlyPast;
    return (live || query.covers(event.time())) && query.matches(event);
  }

  private void after(Duration time, Runnable action) {
    timer = out.front().loop().schedule(action, time.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void stopTimer() {
    if (timer != null) {
      timer.cancel(false);
    }
  }

  @Override
  public void stop() {
    stopped = true;
    stopTimer();
    journal.unwatch(wake);
    engine.close();
  }
}
