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
  private static final int HEARTBEAT = 2;

  private static final int STALL = 60;
  private static final byte[] COMMENT = ": alive\n\n".getBytes(StandardCharsets.UTF_8);

  /** An encoded view, shared by all streams with the same query. */
  static final class Event {
    private final byte[] bytes;
    private final int content;

    private Event(String text) {
      bytes = text.getBytes(StandardCharsets.UTF_8);
      content = text.indexOf(',');
    }

    static Event of(ViewAnswer answer) {
      return new Event("event: all\ndata: " + EngineJson.api().toJson(answer) + "\n\n");
    }

    /** Compares all but the first field, the log index, which changes with every entry. */
    boolean showsTheSameAs(Event other) {
      return Arrays.equals(
          bytes, content, bytes.length, other.bytes, other.content, other.bytes.length);
    }
  }

  private final ViewStreams all;
  private final ViewQuery query;
  private final EventOutlet out;
  private final Caller origin;
  private final long periodNanos;
  private volatile boolean writing;
  private volatile long servedNanos = System.nanoTime();

  // Confined to the thread of ViewStreams.
  private ViewSource.@Nullable Moment seen;
  private @Nullable Event sent;
  private long wroteNanos;

  // Confined to the event loop.
  private boolean stopped;
  private boolean beating;
  private @Nullable Future<?> heartbeat;

  ViewStream(ViewStreams all, ViewQuery query, EventOutlet out, Duration period) {
    this.all = all;
    this.query = query;
    this.out = out;
    this.origin = out.request().origin();
    this.periodNanos = period.toNanos();
  }

  @Override
  public void start() {
    if (!all.add(this)) {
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
    all.remove(this);
  }

  Caller origin() {
    return origin;
  }

  ViewQuery query() {
    return query;
  }

  boolean isNew() {
    return sent == null;
  }

  /** Whether the last event has been written. Disconnects a client that stalls for too long. */
  boolean takesMore() {
    servedNanos = System.nanoTime();
    if (writing) {
      // Do not keep an old state in memory for a slow client.
      seen = null;
      if (hasStalledSince(wroteNanos)) {
        all.remove(this);
        onLoop(out.client()::close);
      }
      return false;
    }
    return true;
  }

  boolean hasSeen(ViewSource.Moment moment) {
    return moment.equals(seen);
  }

  void offer(ViewSource.Moment moment, Event event) {
    seen = moment;
    if (sent == null || !sent.showsTheSameAs(event)) {
      sent = event;
      write(event.bytes);
    }
  }

  /** Sends a heartbeat, even while views are slow to compute, unless their thread is stuck. */
  private void beat() {
    if (!beating && !hasStalledSince(servedNanos)) {
      beating = true;
      out.client()
          .write(Unpooled.wrappedBuffer(COMMENT))
          .addListener(done -> beating = !done.isSuccess());
      out.client().flush();
    }
  }

  /** Ends the stream with an HTTP error or, after the first event, with an error event. */
  void fail(int status, String message) {
    all.remove(this);
    onLoop(
        () -> {
          stop();
          if (out.client().hasAnswerStarted()) {
            String members = DockerAnswer.error(status, message).body().substring(1);
            out.line("event: error\ndata: {\"Status\":" + status + "," + members);
            out.end();
          } else {
            out.fail(status, message);
          }
        });
  }

  private boolean hasStalledSince(long nanos) {
    return System.nanoTime() - nanos >= STALL * periodNanos;
  }

  private void write(byte[] bytes) {
    writing = true;
    wroteNanos = System.nanoTime();
    onLoop(
        () -> {
          if (!out.client().hasAnswerStarted()) {
            out.begin(ViewStreams.EVENT_STREAM);
            long every = HEARTBEAT * periodNanos;
            heartbeat =
                out.client()
                    .loop()
                    .scheduleWithFixedDelay(this::beat, every, every, TimeUnit.NANOSECONDS);
          }
          out.client()
              .write(Unpooled.wrappedBuffer(bytes))
              .addListener(done -> writing = !done.isSuccess());
          out.client().flush();
        });
  }

  private void onLoop(Runnable action) {
    out.later(
        () -> {
          if (!stopped) {
            action.run();
          }
        });
  }
}
