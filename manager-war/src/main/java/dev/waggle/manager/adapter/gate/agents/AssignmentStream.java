package dev.waggle.manager.adapter.gate.agents;

import dev.waggle.manager.adapter.gate.handler.ClientConnection;
import dev.waggle.manager.adapter.gate.handler.Responder;
import dev.waggle.manager.core.agents.dispatch.AgentDispatch;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.compact.TableBase;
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
 * One assignment stream as server-sent events. It writes only as fast as the connection drains. The
 * queue is bounded, and an agent that falls behind is disconnected. The control thread calls {@code
 * offer} and {@code close}, which never block; all else runs on the client's event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class AssignmentStream implements AgentDispatch.Stream, Responder {
  static final int MAX_WAITING = 1_024;

  private static final Logger LOG = System.getLogger(AssignmentStream.class.getName());

  /** The most bytes per write, so that the loop's other connections get their turn. */
  private static final int MAX_WRITE = 64 << 10;

  /** How late the leader's keep-alive may be before the gate sends one itself. */
  private static final long SLACK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** If the leader is silent this long, the gate stops its keep-alives and agents fail over. */
  private static final long MAX_QUIET_NANOS = TimeUnit.SECONDS.toNanos(15);

  /** Timers are rounded up to multiples of this, so that many streams share one wake-up. */
  private static final long GRID_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final byte[] COMMENT = ":\n".getBytes(StandardCharsets.US_ASCII);

  private final ClientConnection client;

  private final BiFunction<ManagerMessage, TableBase, AssignmentEvent> events;
  private final Consumer<AssignmentStream> register;
  private final Queue<AssignmentEvent> queue = new LinkedBlockingQueue<>(MAX_WAITING);
  private volatile boolean closed;
  private volatile int keepAliveSeconds = 1;

  // The fields below are confined to the event loop.
  private @Nullable CompletableFuture<Iterator<byte[]>> encoding;
  private Iterator<byte[]> parts = Collections.emptyIterator();
  private ByteBuf part = Unpooled.EMPTY_BUFFER;
  private @Nullable Future<?> timer;
  private long lastWriteNanos;
  private boolean writing;
  private boolean stopped;

  /**
   * @param register registers the stream with the leader, which then calls {@link
   *     #onSessionChecked}
   */
  AssignmentStream(
      ClientConnection client,
      BiFunction<ManagerMessage, TableBase, AssignmentEvent> events,
      Consumer<AssignmentStream> register) {
    this.client = client;

    this.events = events;
    this.register = register;
  }

  @Override
  public void start() {
    register.accept(this);
  }

  /** Starts the response, or refuses a session that is not current. Precedes all messages. */
  void onSessionChecked(boolean isCurrent) {
    onLoop(isCurrent ? this::begin : () -> client.finishWith(HeartbeatHandler.SESSION_OVER));
  }

  private void begin() {
    HttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
    head.headers()
        .set(HttpHeaderNames.CONTENT_TYPE, "text/event-stream")
        .set(HttpHeaderNames.CACHE_CONTROL, "no-store");
    HttpUtil.setTransferEncodingChunked(head, true);
    client.answer(head);
    client.flush();
    lastWriteNanos = System.nanoTime();
    keepAlive();
  }

  @Override
  public boolean offer(ManagerMessage message) {
    return offer(message, TableBase.NONE);
  }

  @Override
  public boolean offer(ManagerMessage message, TableBase base) {
    if (closed || !queue.offer(events.apply(message, base))) {
      return false;
    }
    onLoop(this::write);
    return !closed;
  }

  @Override
  public void setKeepAliveInterval(int seconds) {
    keepAliveSeconds = seconds;
  }

  @Override
  public void close() {
    closed = true;
    onLoop(this::end);
  }

  /** Ends the response. Closes the connection if data is pending: the agent may never read. */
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
    closed = true;
    queue.clear();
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
    lastWriteNanos = System.nanoTime();
    client
        .write(part.readRetainedSlice(Math.min(MAX_WRITE, part.readableBytes())))
        .addListener(written -> {
          writing = !written.isSuccess();
          if (writing) {
            client.close();
          } else if (part.isReadable() || parts.hasNext() || !queue.isEmpty()) {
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
      AssignmentEvent event = queue.poll();
      if (event == null) {
        return false;
      }
      next = event.parts();
      if (!next.isDone()) {
        encoding = next;
        next.whenComplete((_, _) -> onLoop(this::write));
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
   * Sends a keep-alive if one is overdue. Agents must not mistake a busy leader or a slow encoding
   * for a dead stream: reopening all their sessions would cost the leader far more.
   */
  private void keepAlive() {
    long now = System.nanoTime();
    long interval = TimeUnit.SECONDS.toNanos(keepAliveSeconds) + SLACK_NANOS;
    long delay = lastWriteNanos + interval - now;
    if (delay <= 0) {
      delay = interval;
      boolean betweenEvents = !writing && !part.isReadable() && !parts.hasNext();
      if (betweenEvents && now - lastWriteNanos < MAX_QUIET_NANOS) {
        client.write(Unpooled.wrappedBuffer(COMMENT));
        client.flush();
      }
    }
    delay += Math.floorMod(-(now + delay), GRID_NANOS);
    timer = client.loop().schedule(() -> run(this::keepAlive), delay, TimeUnit.NANOSECONDS);
  }

  private void onLoop(Runnable action) {
    try {
      client.loop().execute(() -> run(action));
    } catch (RejectedExecutionException _) {
      closed = true; // the gate has closed, and the connection with it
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
