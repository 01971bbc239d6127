package dev.waggle.manager.adapter.gate.events;

import dev.waggle.manager.adapter.gate.access.SharedPool;
import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.manager.core.membership.cluster.LocalSwarm;
import dev.waggle.manager.core.reading.console.ViewQuery;
import dev.waggle.manager.core.reading.console.ViewSource;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.RejectedException;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.util.concurrent.DefaultEventExecutor;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Streams the console's live views. One thread, not an event loop, computes the views in rounds.
 * Each round uses one state, and computes each distinct query once. A slow reader skips
 * intermediate answers and gets the newest one.
 */
public final class ViewStreams implements Handler, AutoCloseable {
  public static final Duration PERIOD = Duration.ofMillis(500);

  static final int MAX_STREAMS = 100;
  static final String EVENT_STREAM = "text/event-stream";

  private static final Logger LOG = System.getLogger(ViewStreams.class.getName());

  private final Set<ViewStream> streams = ConcurrentHashMap.newKeySet();
  private final SharedPool permits = new SharedPool(MAX_STREAMS);
  private final EventExecutor thread =
      new DefaultEventExecutor(new DefaultThreadFactory("gate-views", true));
  private final AtomicBoolean serveNewQueued = new AtomicBoolean();
  private volatile Duration period = PERIOD;
  private volatile ViewSource source =
      () -> {
        throw RejectedException.unavailable(LocalSwarm.IN_NO_SWARM);
      };
  private volatile boolean threadStarted;

  /** Confined to {@link #thread}. */
  private boolean scheduled;

  /** Sets the source and the time between rounds. No thread starts before the first stream. */
  public void setSource(ViewSource views, Duration interval) {
    source = views;
    period = interval;
  }

  @Override
  public boolean applies(ApiRequest request) {
    return request.head().headers().getAll(HttpHeaderNames.ACCEPT).stream()
        .anyMatch(accept -> accept.toLowerCase(Locale.ROOT).contains(EVENT_STREAM));
  }

  @Override
  public CompletableFuture<NextHop> handle(ApiRequest request) {
    ViewQuery query;
    try {
      query = ViewQuery.parse(request.name(), request.parameters());
    } catch (RejectedException e) {
      throw new Refusal(status(e.rejection()), e.rejection().message());
    }
    return NextHop.takenOver(
        client -> new ViewStream(this, query, new EventSubscriber(client, request), period));
  }

  /** Adds the stream. Returns false if too many are open. */
  boolean add(ViewStream stream) {
    if (!permits.enter(stream.origin())) {
      return false;
    }
    threadStarted = true;
    streams.add(stream);
    // One task serves all new streams, so that reconnecting clients do not pile up tasks.
    if (serveNewQueued.compareAndSet(false, true)) {
      thread.execute(this::serveNew);
    }
    return true;
  }

  void remove(ViewStream stream) {
    if (streams.remove(stream)) {
      permits.leave(stream.origin());
    }
  }

  private void serveNew() {
    serveNewQueued.set(false);
    serve(streams.stream().filter(ViewStream::isNew).toList());
    schedule();
  }

  private void round() {
    scheduled = false;
    serve(streams.stream().filter(ViewStream::checkWritable).toList());
    schedule();
  }

  private void schedule() {
    if (!scheduled && !streams.isEmpty()) {
      scheduled = true;
      thread.schedule(this::round, period.toNanos(), TimeUnit.NANOSECONDS);
    }
  }

  private void serve(List<ViewStream> ready) {
    if (ready.isEmpty()) {
      return;
    }
    ViewSource.Moment moment;
    try {
      moment = source.now();
    } catch (RuntimeException e) {
      fail(ready, e);
      return;
    }
    Map<ViewQuery, List<ViewStream>> outdated = new HashMap<>();
    for (ViewStream stream : ready) {
      if (!stream.hasSeen(moment)) {
        outdated.computeIfAbsent(stream.query(), _ -> new ArrayList<>()).add(stream);
      }
    }
    outdated.forEach((query, group) -> publish(moment, query, group));
  }

  private static void publish(ViewSource.Moment moment, ViewQuery query, List<ViewStream> group) {
    try {
      ViewStream.Event event = ViewStream.Event.of(moment.answer(query));
      group.forEach(stream -> stream.offer(moment, event));
    } catch (RuntimeException e) {
      fail(group, e);
    }
  }

  private static void fail(List<ViewStream> group, RuntimeException e) {
    if (e instanceof RejectedException refused) {
      group.forEach(
          stream -> stream.fail(status(refused.rejection()), refused.rejection().message()));
    } else {
      LOG.log(Level.ERROR, "cannot compute a view", e);
      group.forEach(stream -> stream.fail(500, "cannot compute the view: see this manager's log"));
    }
  }

  private static int status(Rejection rejection) {
    if (!(rejection instanceof Rejection.ByEngine refused)) {
      return 500;
    }
    return switch (refused.kind()) {
      case BAD_PARAMETER -> 400;
      case NOT_FOUND -> 404;
      case UNAVAILABLE -> 503;
      default -> 500;
    };
  }

  @Override
  public void close() {
    // Shutting down an unused executor would start its thread.
    if (threadStarted) {
      thread.shutdownGracefully(0, 2, TimeUnit.SECONDS);
    }
  }
}
