package dev.waggle.manager.adapter.gate;

import dev.waggle.dispatch.Headers;
import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.logs.LogMerge;
import dev.waggle.manager.core.logs.LogOrder;
import dev.waggle.manager.core.state.ClusterState;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.concurrent.Future;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Carries out the order with which the leader has answered a request for logs. Touched by the
 * client connection's event loop only.
 */
final class LogAnswer implements LogMerge.Output {
  static final DockerAnswer TOO_MANY =
      DockerAnswer.error(
          503,
          "too many clients read logs through this manager: try again, or ask another manager");

  private static final Logger LOG = System.getLogger(LogAnswer.class.getName());
  private static final long TURN_MILLIS = 100;
  private static final int CHUNK_BYTES = 32 << 10;

  private final FrontHandler front;
  private final AnswerRelay answer;
  private final NodeCalls calls;
  private final LogMerge merge;
  private final long beganNanos = System.nanoTime();
  private @Nullable Future<?> turns;
  private @Nullable ByteBuf chunk;
  private boolean writing;
  private boolean due;

  LogAnswer(FrontHandler front, AnswerRelay answer, NodeCalls calls, HttpResponse ordered) {
    this.front = front;
    this.answer = answer;
    this.calls = calls;
    byte[] order = ordered.headers().get(Headers.LOGS).getBytes(StandardCharsets.US_ASCII);
    this.merge =
        new LogMerge(
            EngineJson.log().fromJson(order, LogOrder.class),
            calls.from(front.loop()),
            this,
            this::soon,
            Instant.now());
  }

  /** Whether this is an order, and no gate nearer to the client has offered to carry it out. */
  static boolean isOrdered(HttpResponse head, HttpRequest request, Caller caller) {
    return head.headers().contains(Headers.LOGS)
        && !(GateHeaders.isHandedOn(request, caller) && request.headers().contains(Headers.LOGS));
  }

  /** Sends the head at once; false, and sends nothing, if there are too many readers. */
  boolean begin(HttpResponse ordered, HttpVersion client) {
    if (!calls.enter()) {
      return false;
    }
    turns = front.loop().scheduleWithFixedDelay(this::turn, 0, TURN_MILLIS, TimeUnit.MILLISECONDS);
    HttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
    head.headers()
        .set(ordered.headers())
        .remove(Headers.LOGS)
        .remove(HttpHeaderNames.CONTENT_LENGTH);
    HttpUtil.setTransferEncodingChunked(head, !client.equals(HttpVersion.HTTP_1_0));
    answer.part(head);
    front.flush();
    return true;
  }

  /** Ends all its calls. May be called twice. */
  void close() {
    if (turns != null) {
      turns.cancel(false);
      turns = null;
      calls.leave();
      merge.close();
    }
  }

  private void soon() {
    if (!due) {
      due = true;
      front.loop().execute(this::turn);
    }
  }

  private void turn() {
    due = false;
    if (turns == null) {
      return;
    }
    try {
      calls.state().ifPresentOrElse(this::turnIn, front::close);
    } catch (RuntimeException e) {
      LOG.log(Level.ERROR, "an answer with logs is broken off", e);
      send();
      front.close();
    }
  }

  private void turnIn(ClusterState state) {
    boolean complete =
        merge.turn(state, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos));
    send();
    if (complete) {
      answer.part(LastHttpContent.EMPTY_LAST_CONTENT);
    }
  }

  private void send() {
    ByteBuf full = chunk;
    chunk = null;
    if (full != null) {
      writing = true;
      front
          .write(new DefaultHttpContent(full))
          .addListener(
              written -> {
                if (written.isSuccess()) {
                  writing = false;
                  soon();
                } else {
                  front.close();
                }
              });
      front.flush();
    }
  }

  @Override
  public boolean hasRoom() {
    return !writing && (chunk == null || chunk.readableBytes() < CHUNK_BYTES);
  }

  @Override
  public void write(ByteBuffer bytes) {
    if (chunk == null) {
      chunk = front.channel().alloc().buffer();
    }
    chunk.writeBytes(bytes);
  }
}
