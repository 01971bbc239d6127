package dev.waggle.manager.adapter.gate.events;

import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.handler.Responder;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.manager.adapter.gate.network.KnownNetworks;
import dev.waggle.manager.core.reading.dockerevents.EventQuery;
import dev.waggle.manager.core.reading.dockerevents.SwarmEvent;
import dev.waggle.model.api.ApiVersion;
import io.netty.channel.ChannelFuture;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /events} for one client: merges swarm events (the journal) with engine events. The
 * stream ends if an event would be lost. Used on the client's event loop only.
 */
public final class MergedEvents implements Responder, EngineEvents.Reader {
  /** Fewer than the journal keeps, so that new events do not overwrite those being replayed. */
  private static final int MAX_REPLAY = 1_024;

  private static final Duration ENGINE_TIMEOUT = Duration.ofSeconds(30);

  /** A guess, because the engine does not mark the end of past events. Affects only ordering. */
  private static final Duration ENGINE_REPLAY_WAIT = Duration.ofMillis(250);

  private final EventSubscriber out;
  private final EventJournal journal;
  private final EventQuery query;
  private final EventFormat format;
  private final EngineEvents engine;
  private final Runnable wake = this::wake;
  private final AtomicBoolean wakeQueued = new AtomicBoolean();
  private final boolean onlyPast;
  private final long firstLive;
  private long next;
  private long end = Long.MAX_VALUE;
  private @Nullable Future<?> timer;
  private boolean streaming;
  private boolean awaitsClient;
  private boolean stopped;

  public static Handler handler(EventSources sources, KnownNetworks networks) {
    return request ->
        NextHop.takenOver(client ->
            new MergedEvents(sources.journal(), networks, new EventSubscriber(client, request)));
  }

  private MergedEvents(EventJournal journal, KnownNetworks networks, EventSubscriber out) {
    this.journal = journal;
    this.out = out;
    ApiRequest request = out.request();
    Optional<ApiVersion> version =
        ApiVersion.split(request.target()).map(ApiVersion.Versioned::version);
    Optional<String> refusal = version.flatMap(it -> it.refusal(ApiVersion.HIGHEST));
    if (refusal.isPresent()) {
      throw new Refusal(400, refusal.get());
    }
    format = EventFormat.of(version, String.join(",", request.head().headers().getAll("Accept")));
    query = EventQuery.parse(request.value("since"), request.value("until"), request.filters());
    onlyPast = query.until().filter(journal.now()::isAfter).isPresent();
    firstLive = journal.end();
    next = query.replays() ? Math.max(0, firstLive - MAX_REPLAY) : firstLive;
    engine = new EngineEvents(out, new NetworkEvents(networks, request), this);
  }

  @Override
  public void start() {
    journal.watch(wake);
    if (out.request().upstreams().hasEngine() && query.includesEngine()) {
      schedule(ENGINE_TIMEOUT, () -> engine.failed(new IOException("it does not answer")));
      engine.open();
    } else {
      query
          .until()
          .ifPresent(until -> schedule(Duration.between(journal.now(), until), this::finish));
      out.begin(format.contentType());
      startStreaming();
    }
  }

  @Override
  public void onEngineConnected() {
    stopTimer();
    if (!onlyPast) {
      schedule(query.replays() ? ENGINE_REPLAY_WAIT : Duration.ZERO, this::startStreaming);
    }
    out.begin(format.contentType());
  }

  @Override
  public ChannelFuture onEngineEvent(String line, Instant time) {
    while (!streaming
        && !stopped
        && next < firstLive
        && journal
            .at(next)
            .filter(item -> !isWanted(item) || !item.event().time().isAfter(time))
            .isPresent()) {
      writeNext();
    }
    return out.writeLine(format.ofEngine(line));
  }

  /** Called when the engine has reached {@code until}, or shuts down. */
  @Override
  public void onEngineEnded() {
    finish();
  }

  private void finish() {
    end = journal.end();
    startStreaming();
  }

  private void startStreaming() {
    streaming = true;
    pump();
  }

  private void wake() {
    if (wakeQueued.compareAndSet(false, true)) {
      out.execute(() -> {
        wakeQueued.set(false);
        pump();
      });
    }
  }

  private void pump() {
    if (!streaming || stopped) {
      return;
    }
    long available = Math.min(end, journal.end());
    while (!stopped && !awaitsClient && next < available) {
      writeNext();
    }
    if (!stopped && next >= end) {
      out.end();
    }
    out.client().flush();
  }

  private void writeNext() {
    Optional<EventJournal.JournalItem> item = journal.at(next);
    if (item.isEmpty()) {
      stop();
      out.fail(500, "the client is more than " + EventJournal.CAPACITY + " events behind");
      return;
    }
    if (isWanted(item.get())) {
      ChannelFuture written = out.writeLine(format.ofSwarm(item.get().event()));
      if (!awaitsClient && !out.client().channel().isWritable()) {
        awaitsClient = true;
        written.addListener(done -> {
          awaitsClient = !done.isSuccess();
          wake();
        });
      }
    }
    next++;
  }

  /** Live events skip the time filter: the leader's clock may differ from the client's. */
  private boolean isWanted(EventJournal.JournalItem item) {
    SwarmEvent event = item.event();
    boolean live = next >= firstLive && item.live() && !onlyPast;
    return (live || query.covers(event.time())) && query.matches(event);
  }

  private void schedule(Duration time, Runnable action) {
    timer = out.client().loop().schedule(action, time.toMillis(), TimeUnit.MILLISECONDS);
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
