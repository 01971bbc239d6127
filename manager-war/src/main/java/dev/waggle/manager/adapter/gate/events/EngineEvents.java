package dev.waggle.manager.adapter.gate.events;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.upstream.BackendHandler;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.concurrent.PromiseNotifier;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The engine's events for one client, in whole lines. Used on that client's event loop only. */
final class EngineEvents implements BackendHandler.Receiver {
  private static final int MAX_LINE = 4 << 20;
  private static final Pattern TIME = Pattern.compile("\"timeNano\":(\\d{1,10})(\\d{9})");

  interface Reader {
    void onEngineConnected();

    /** Writes an event. The next read from the engine waits for the returned future. */
    ChannelFuture onEngineEvent(String line, Instant time);

    void onEngineEnded();
  }

  private final EventSubscriber out;
  private final NetworkEvents networks;
  private final Reader reader;

  /** Completes when the last line is delivered, which may wait for a network lookup. */
  private CompletableFuture<?> delivered = completedFuture(true);

  private @Nullable ChannelFuture lastWrite;
  private ByteArrayOutputStream line = new ByteArrayOutputStream();
  private @Nullable BackendHandler backend;
  private boolean refused;
  private boolean closed;

  EngineEvents(EventSubscriber out, NetworkEvents networks, Reader reader) {
    this.out = out;
    this.networks = networks;
    this.reader = reader;
  }

  /** Opens the engine's event stream with the client's parameters. */
  void open() {
    ApiRequest request = out.request();
    request
        .upstreams()
        .dialEngine()
        .addListener(dialed -> {
          if (dialed.isSuccess()) {
            sendRequest(
                (BackendHandler) dialed.getNow(), request.dialect().target(networks.begin()));
          } else {
            failed(dialed.cause());
          }
        });
  }

  private void sendRequest(BackendHandler engine, String target) {
    backend = engine;
    if (closed) {
      engine.close();
      return;
    }
    HttpRequest head = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, target);
    head.headers().set(HttpHeaderNames.HOST, "localhost");
    engine.begin(this, head);
    engine.send(LastHttpContent.EMPTY_LAST_CONTENT);
    engine.flush();
  }

  @Override
  public @Nullable ChannelFuture answer(HttpObject part) {
    refused |= part instanceof HttpResponse head && head.status().code() != 200;
    if (refused) {
      return out.client().answer(part);
    }
    if (!(part instanceof HttpContent content)) {
      reader.onEngineConnected();
      return null;
    }
    byte[] bytes = ByteBufUtil.getBytes(content.content());
    content.release();
    splitLines(bytes);
    if (line.size() > MAX_LINE) {
      failed(new IOException("an event is over " + MAX_LINE + " bytes"));
    } else if (part instanceof LastHttpContent && !closed) {
      hangUp();
      afterLines(reader::onEngineEnded);
    }
    return delivered.isDone() && !delivered.isCompletedExceptionally()
        ? lastWrite
        : writeOfLastLine();
  }

  private ChannelFuture writeOfLastLine() {
    ChannelPromise written = out.client().channel().newPromise();
    afterLines(() -> {
      out.client().flush();
      if (lastWrite == null) {
        written.setSuccess();
      } else {
        PromiseNotifier.cascade(lastWrite, written);
      }
    });
    return written;
  }

  private void afterLines(Runnable action) {
    delivered =
        delivered.whenComplete((_, error) -> {
          if (error != null) {
            out.client().close();
          } else if (!closed) {
            action.run();
          }
        });
  }

  private void deliver(String event) {
    delivered =
        delivered
            .thenCompose(_ -> networks.translate(event))
            .thenAccept(text -> {
              if (text.isPresent() && !closed) {
                lastWrite = reader.onEngineEvent(text.get(), time(text.get()));
              }
            });
  }

  private void splitLines(byte[] bytes) {
    int from = 0;
    for (int i = 0; i < bytes.length && !closed; i++) {
      if (bytes[i] == '\n') {
        line.write(bytes, from, i - from);
        from = i + 1;
        String text = line.toString(StandardCharsets.UTF_8);
        line = new ByteArrayOutputStream();
        // An engine may be in a swarm of its own, whose objects this socket does not show.
        if (!text.contains("},\"scope\":\"swarm\"")) {
          deliver(text);
        }
      }
    }
    line.write(bytes, from, bytes.length - from);
  }

  private static Instant time(String event) {
    Matcher time = TIME.matcher(event);
    return time.find()
        ? Instant.ofEpochSecond(Long.parseLong(time.group(1)), Long.parseLong(time.group(2)))
        : Instant.EPOCH;
  }

  @Override
  public void failed(Throwable cause) {
    close();
    out.fail(
        502,
        "cannot reach the engine: "
            + cause.getMessage()
            + "; with --filter scope=swarm you get the swarm's events without it");
  }

  void close() {
    closed = true;
    hangUp();
  }

  private void hangUp() {
    if (backend != null) {
      backend.close();
    }
  }
}
