package dev.waggle.manager.adapter.gate.agents;

import dev.waggle.dispatch.ManagerMessage;
import dev.waggle.dispatch.lean.TableBase;
import dev.waggle.manager.adapter.gate.handler.ClientConnection;
import dev.waggle.manager.adapter.gate.handler.Responder;
import dev.waggle.manager.core.agents.dispatch.AgentDispatch;
import dev.waggle.node.Packing;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Iterator;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One assignment stream as server-sent events. Nothing is written but when the connection takes it;
 * what waits is bounded, and a reader that falls behind is cut off. The control thread offers and
 * closes, and never waits; all else happens on the client's event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class AssignmentStream implements AgentDispatch.Stream, Responder {
  static final int MOST_WAITING = 1_024;

  private static final Logger LOG = System.getLogger(AssignmentStream.class.getName());

  /** After so many bytes the loop's other connections have their turn. */
  private static final int SLICE = 64 << 10;

  /** A keep-alive may be so late before the gate speaks for the leader. */
  private static final long SLACK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** After this silence of the leader its agents are to look for another. */
  private static final long MOST_QUIET_NANOS = TimeUnit.SECONDS.toNanos(15);

  /** The timers of all streams end at multiples of this, and wake their event loop once. */
  private static final long GRID_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final byte[] COMMENT = ":\n".getBytes(StandardCharsets.US_ASCII);

  private final ClientConnection client;
  private final Packing.Form form;
  private final BiFunction<ManagerMessage, TableBase, AssignmentEvent> events;
  private final Consumer<AssignmentStream> request;
  private final Queue<AssignmentEvent> waiting = new LinkedBlockingQueue<>(MOST_WAITING);
  private volatile boolean over;
  private volatile int keepAliveSeconds = 1;

  // Confined to the event loop.
  private @Nullable CompletableFuture<Iterator<byte[]>> encoding;
  private Iterator<byte[]> parts = Collections.emptyIterator();
  private ByteBuf part = Unpooled.EMPTY_BUFFER;
  private @Nullable Future<?> timer;
  private long wroteNanos;
  private boolean writing;
  private boolean stopped;

  /**
   * @param request asks the leader, which answers by {@link #known}
   */
  AssignmentStream(
      ClientConnection client,
      Packing.Form form,
      BiFunction<ManagerMessage, TableBase, AssignmentEvent> events,
      Consumer<AssignmentStream> request) {
    this.client = client;
    this.form = form;
    this.events = events;
    this.request = request;
  }

  @Override
  public void start() {
    request.accept(this);
  }

  /** Whether it is the node's session; told before the first message. */
  void known(boolean isCurrent) {
    onLoop(isCurrent ? this::begin : () -> client.finishWith(HeartbeatHandler.OVER));
  }

  private void begin() {
    HttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
    head.headers()
        .set(HttpHeaderNames.CONTENT_TYPE, "text/event-stream")
        .set(HttpHeaderNames.CACHE_CONTROL, "no-store");
    HttpUtil.setTransferEncodingChunked(head, true);
    client.answer(head);
    client.flush();
    wroteNanos = System.nanoTime();
    showLife();
  }

  @Override
  public boolean offer(ManagerMessage message) {
    return offer(message, TableBase.NONE);
  }

  @Override
  public boolean offer(ManagerMessage message, TableBase base) {
    if (over || !waiting.offer(events.apply(message, base))) {
      return false;
    }
    onLoop(this::write);
    return !over;
  }

  @Override
  public void speaksEvery(int seconds) {
    keepAliveSeconds = seconds;
  }

  @Override
  public void close() {
    over = true;
    onLoop(this::end);
  }

  /** A reader that takes nothing would never get the end, and keep its connection. */
  private void end() {
    if (writing || part.isReadable() || parts.hasNext()) {
      client.close();
    } else {
      client.answer(LastHttpContent.EMPTY_LAST_CONTENT);
      client.flush();
    }
  }

  @Override
  public void stop() {
    stopped = true;
    over = true;
    waiting.clear();
    parts = Collections.emptyIterator();
    part = Unpooled.EMPTY_BUFFER;
    if (encoding != null) {
      encoding.cancel(false);
      encoding = null;
    }
    if (timer != null) {
      timer.cancel(false);
    }
  }

  private void write() {
    if (writing || !hasBytes()) {
      return;
    }
    writing = true;
    wroteNanos = System.nanoTime();
    client
        .write(part.readRetainedSlice(Math.min(SLICE, part.readableBytes())))
        .addListener(
            written -> {
              writing = !written.isSuccess();
              if (writing) {
                client.close();
              } else if (part.isReadable() || parts.hasNext() || !waiting.isEmpty()) {
                onLoop(this::write);
              }
            });
    client.flush();
  }

  private boolean hasBytes() {
    while (!part.isReadable()) {
      if (parts.hasNext()) {
        part = Unpooled.wrappedBuffer(parts.next());
      } else if (!nextEvent()) {
        return false;
      }
    }
    return true;
  }

  private boolean nextEvent() {
    CompletableFuture<Iterator<byte[]>> next = encoding;
    if (next == null) {
      AssignmentEvent event = waiting.poll();
      if (event == null) {
        return false;
      }
      next = event.parts(form);
      if (!next.isDone()) {
        encoding = next;
        next.whenComplete((done, failure) -> onLoop(this::write));
      }
    }
    if (!next.isDone()) {
      return false;
    }
    encoding = null;
    parts = next.join();
    return true;
  }

  /**
   * The agents must not take a long round of the leader, or a table that is long in encoding, for a
   * dead stream: to open all their sessions again would cost the leader far more.
   */
  private void showLife() {
    long now = System.nanoTime();
    long quiet = TimeUnit.SECONDS.toNanos(keepAliveSeconds) + SLACK_NANOS;
    long due = wroteNanos + quiet - now;
    if (due <= 0) {
      due = quiet;
      boolean betweenEvents = !writing && !part.isReadable() && !parts.hasNext();
      if (betweenEvents && now - wroteNanos < MOST_QUIET_NANOS) {
        client.write(Unpooled.wrappedBuffer(COMMENT));
        client.flush();
      }
    }
    due += Math.floorMod(-(now + due), GRID_NANOS);
    timer = client.loop().schedule(() -> run(this::showLife), due, TimeUnit.NANOSECONDS);
  }

  private void onLoop(Runnable action) {
    try {
      client.loop().execute(() -> run(action));
    } catch (RejectedExecutionException e) {
      over = true; // the gate has closed, and the connection with it
    }
  }

  private void run(Runnable action) {
    try {
      if (!stopped) {
        action.run();
      }
    } catch (RuntimeException e) {
      LOG.log(Level.ERROR, "cannot write the assignments of a node", e);
      client.close();
    }
  }
}
