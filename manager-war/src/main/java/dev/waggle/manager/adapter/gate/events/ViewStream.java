package dev.waggle.manager.adapter.gate.events;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.access.Caller;
import dev.waggle.manager.adapter.gate.handler.Responder;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.core.reading.console.ViewAnswer;
import dev.waggle.manager.core.reading.console.ViewQuery;
import dev.waggle.manager.core.reading.console.ViewSource;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One client's stream of a console view, as server-sent events. The thread of {@link ViewStreams}
 * decides what to send; the client's event loop writes it. At most one event is in flight.
 */
final class ViewStream implements Responder {
  /** In refresh periods of the views. By default the heartbeat is 1 s, the stall limit 30 s. */
  private static final int HEARTBEAT_PERIODS = 2;

  private static final int STALL_PERIODS = 60;
  private static final byte[] COMMENT = ": alive\n\n".getBytes(StandardCharsets.UTF_8);

  /** An encoded view, shared by all streams with the same query. */
  static final class Event {
    private final byte[] bytes;
    private final int bodyStart;

    private Event(String text) {
      bytes = text.getBytes(StandardCharsets.UTF_8);
      bodyStart = text.indexOf(',');
    }

    static Event of(ViewAnswer answer) {
      return new Event("event: all\ndata: " + EngineJson.api().toJson(answer) + "\n\n");
    }

    /** Compares all but the first field, the log index, which changes with every entry. */
    boolean hasSameContent(Event other) {
      return Arrays.equals(
          bytes, bodyStart, bytes.length, other.bytes, other.bodyStart, other.bytes.length);
    }
  }

  private final ViewStreams streams;
  private final ViewQuery query;
  private final EventSubscriber out;
  private final Caller origin;
  private final long periodNanos;
  private volatile boolean writing;
  private volatile long lastRoundNanos = System.nanoTime();

  // Confined to the thread of ViewStreams.
  private ViewSource.@Nullable Moment lastMoment;
  private @Nullable Event lastEvent;
  private long lastWriteNanos;

  // Confined to the event loop.
  private boolean stopped;
  private boolean heartbeatPending;
  private @Nullable Future<?> heartbeat;

  ViewStream(ViewStreams streams, ViewQuery query, EventSubscriber out, Duration period) {
    this.streams = streams;
    this.query = query;
    this.out = out;
    this.origin = out.request().origin();
    this.periodNanos = period.toNanos();
  }

  @Override
  public void start() {
    if (!streams.add(this)) {
      out.fail(
          503,
          "too many streams of views are open on this manager, or in this session: close a tab, or use another manager");
    }
  }

  @Override
  public void stop() {
    stopped = true;
    if (heartbeat != null) {
      heartbeat.cancel(false);
    }
    streams.remove(this);
  }

  Caller origin() {
    return origin;
  }

  ViewQuery query() {
    return query;
  }

  boolean isNew() {
    return lastEvent == null;
  }

  /** Whether the last event has been written. Disconnects a client that stalls for too long. */
  boolean checkWritable() {
    lastRoundNanos = System.nanoTime();
    if (writing) {
      // Do not keep an old state in memory for a slow client.
      lastMoment = null;
      if (hasStalledSince(lastWriteNanos)) {
        streams.remove(this);
        onLoop(out.client()::close);
      }
      return false;
    }
    return true;
  }

  boolean hasSeen(ViewSource.Moment moment) {
    return moment.equals(lastMoment);
  }

  void offer(ViewSource.Moment moment, Event event) {
    lastMoment = moment;
    if (lastEvent == null || !lastEvent.hasSameContent(event)) {
      lastEvent = event;
      write(event.bytes);
    }
  }

  /** Sends a heartbeat, even while views are slow to compute, unless their thread is stuck. */
  private void sendHeartbeat() {
    if (!heartbeatPending && !hasStalledSince(lastRoundNanos)) {
      heartbeatPending = true;
      out.client()
          .write(Unpooled.wrappedBuffer(COMMENT))
          .addListener(done -> heartbeatPending = !done.isSuccess());
      out.client().flush();
    }
  }

  /** Ends the stream with an HTTP error or, after the first event, with an error event. */
  void fail(int status, String message) {
    streams.remove(this);
    onLoop(() -> {
      stop();
      if (out.client().hasAnswerStarted()) {
        String fields = DockerAnswer.error(status, message).body().substring(1);
        out.writeLine("event: error\ndata: {\"Status\":" + status + "," + fields);
        out.end();
      } else {
        out.fail(status, message);
      }
    });
  }

  private boolean hasStalledSince(long nanos) {
    return System.nanoTime() - nanos >= STALL_PERIODS * periodNanos;
  }

  private void write(byte[] bytes) {
    writing = true;
    lastWriteNanos = System.nanoTime();
    onLoop(() -> {
      if (!out.client().hasAnswerStarted()) {
        out.begin(ViewStreams.EVENT_STREAM);
        long delay = HEARTBEAT_PERIODS * periodNanos;
        heartbeat =
            out.client()
                .loop()
                .scheduleWithFixedDelay(this::sendHeartbeat, delay, delay, TimeUnit.NANOSECONDS);
      }
      out.client()
          .write(Unpooled.wrappedBuffer(bytes))
          .addListener(done -> writing = !done.isSuccess());
      out.client().flush();
    });
  }

  private void onLoop(Runnable action) {
    out.execute(() -> {
      if (!stopped) {
        action.run();
      }
    });
  }
}
