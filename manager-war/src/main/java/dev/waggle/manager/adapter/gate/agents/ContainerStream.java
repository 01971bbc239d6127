package dev.waggle.manager.adapter.gate.agents;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.manager.adapter.gate.http.EngineDialect;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.manager.adapter.gate.upstream.BackendHandler;
import dev.waggle.manager.adapter.gate.upstream.HalfClose;
import dev.waggle.model.api.ApiVersion;
import dev.waggle.protocol.exec.ContainerOperation;
import dev.waggle.protocol.exec.ExecFrame;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.epoll.AbstractEpollStreamChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The gate's end of a reverse connection to a container's node. To later handlers it looks like a
 * connection to an engine: it wraps the request and input in {@link ExecFrame}s, and unwraps the
 * response. Confined to the client connection's event loop.
 */
final class ContainerStream extends ChannelDuplexHandler implements HalfClose {
  /** Multiplies the timeout once the stream is open, so that a shell survives a short stall. */
  private static final int OPEN_TIMEOUT_FACTOR = 2;

  /** How long a process may take to read the input of a client that has disconnected. */
  private static final int DELIVERY_SECONDS = 600;

  private final RemoteContainer target;
  private final Channel client;
  private final Duration timeout;
  private final BrokenExecs brokenExecs;
  private final BackendHandler backend;
  private final Promise<BackendHandler> ready;
  private EngineDialect dialect = EngineDialect.UNKNOWN;
  private boolean awaitsFrame;
  private boolean finished;
  private boolean endedWithClient;
  private boolean inputPending;
  private int silentSeconds;
  private int secondsWithoutClient;

  /**
   * @param ready gets {@code backend} when the agent has found the container
   */
  ContainerStream(
      RemoteContainer target,
      Channel client,
      BackendHandler backend,
      Promise<BackendHandler> ready) {
    this.target = target;
    this.client = client;
    this.timeout = target.context().timeout();
    this.brokenExecs = target.context().brokenExecs();
    this.backend = backend;
    this.ready = ready;
  }

  /** Ends the process's input by a frame, because the connection must stay open both ways. */
  @Override
  public void endOutput(Channel call) {
    call.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT);
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    Future<?> ticks =
        ctx.executor().scheduleWithFixedDelay(() -> tick(ctx), 1, 1, TimeUnit.SECONDS);
    ctx.channel().closeFuture().addListener(_ -> ticks.cancel(false));
    ExecFrame.Open open =
        new ExecFrame.Open(target.task(), target.operation().name(), target.exec());
    ctx.writeAndFlush(
        Unpooled.wrappedBuffer(
            new byte[] {ExecFrame.CALL_TYPE},
            ExecFrame.OPEN.encode(EngineJson.log().toJsonBytes(open))));
  }

  /** Checks the timeouts each second. The node's silence counts only while the gate reads. */
  private void tick(ChannelHandlerContext ctx) {
    long max = timeout.toSeconds() * (ready.isDone() ? OPEN_TIMEOUT_FACTOR : 1);
    if (isDisconnected(client) && (!inputPending || ++secondsWithoutClient > DELIVERY_SECONDS)) {
      if (inputPending) {
        markBroken();
      }
      client.close();
      ctx.channel().close();
    } else if (awaitsFrame && ++silentSeconds > max) {
      String advice =
          ready.isDone()
              ? "the request may still be carried out"
              : "check that the node and its engine are running";
      fail(ctx, 503, "has not answered for " + max + " s: " + advice);
    } else if (ctx.channel().isWritable()) {
      ctx.writeAndFlush(Unpooled.wrappedBuffer(ExecFrame.ALIVE.encodeEmpty()));
    }
  }

  /**
   * Whether the client has disconnected. On reading, a killed client looks like one that only
   * closed its input, and the process may never print again. An empty write tells them apart; over
   * TCP only after a keep-alive has failed.
   */
  private static boolean isDisconnected(Channel client) {
    if (client.isActive()
        && client instanceof AbstractEpollStreamChannel socket
        && socket.isInputShutdown()) {
      ByteBuf emptyBuffer = client.alloc().directBuffer(1);
      try {
        socket.fd().write(emptyBuffer.nioBuffer(0, 1), 0, 0);
      } catch (IOException _) {
        return true;
      } finally {
        emptyBuffer.release();
      }
    }
    return !client.isActive();
  }

  @Override
  public void read(ChannelHandlerContext ctx) {
    awaitsFrame = true;
    ctx.read();
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object msg) {
    awaitsFrame = false;
    silentSeconds = 0;
    ByteBuf frame = (ByteBuf) msg;
    try {
      ExecFrame.of(frame.getByte(frame.readerIndex()))
          .ifPresentOrElse(
              kind -> onFrame(ctx, kind, frame.skipBytes(ExecFrame.HEADER_BYTES)),
              () -> protocolError(ctx));
    } catch (MalformedJsonException _) {
      protocolError(ctx);
    } finally {
      frame.release();
    }
  }

  private void onFrame(ChannelHandlerContext ctx, ExecFrame kind, ByteBuf content) {
    boolean open = ready.isSuccess();
    if (kind == ExecFrame.REFUSAL) {
      ExecFrame.Refusal refusal = parse(content, ExecFrame.Refusal.class);
      fail(ctx, Math.clamp(refusal.status(), 400, 599), refusal.reason());
    } else if (kind == ExecFrame.READY && !open) {
      ExecFrame.Ready engine = parse(content, ExecFrame.Ready.class);
      dialect =
          new EngineDialect(
              ApiVersion.parse(engine.lowestApi()).orElse(dialect.lowest()),
              ApiVersion.parse(engine.highestApi()).orElse(dialect.highest()));
      ready.trySuccess(backend);
    } else if (kind == ExecFrame.DATA && open) {
      ctx.fireChannelRead(content.retain());
    } else if (kind == ExecFrame.END && open) {
      endedWithClient = !isDisconnected(client);
      ctx.channel().close();
    } else if (kind == ExecFrame.DELIVERED && open) {
      inputPending = false;
    } else if (kind != ExecFrame.ALIVE || !open) {
      protocolError(ctx);
    }
  }

  private static <T> T parse(ByteBuf json, Class<T> type) {
    return EngineJson.log().fromJson(ByteBufUtil.getBytes(json), type);
  }

  @Override
  public void write(ChannelHandlerContext ctx, Object msg, ChannelPromise promise) {
    if (msg instanceof HttpRequest request) {
      writeHead(ctx, request, promise);
      return;
    }
    ByteBuf bytes = msg instanceof HttpContent part ? part.content() : (ByteBuf) msg;
    inputPending |= msg instanceof ByteBuf && bytes.isReadable();
    ByteBuf frames = ctx.alloc().buffer(bytes.readableBytes() + 2 * ExecFrame.HEADER_BYTES);
    while (bytes.isReadable()) {
      int length = Math.min(bytes.readableBytes(), ExecFrame.MAX_BYTES);
      frames.writeBytes(ExecFrame.DATA.header(length)).writeBytes(bytes, length);
    }
    if (msg instanceof LastHttpContent) {
      frames.writeBytes(ExecFrame.END.encodeEmpty());
    }
    bytes.release();
    ctx.write(frames, promise);
  }

  private void writeHead(ChannelHandlerContext ctx, HttpRequest request, ChannelPromise promise) {
    byte[] json = EngineJson.log().toJsonBytes(head(request));
    if (json.length > ExecFrame.MAX_BYTES) {
      promise.setSuccess();
      fail(ctx, 414, "accepts at most 64 KB of query and headers");
    } else {
      ctx.write(Unpooled.wrappedBuffer(ExecFrame.HEAD.encode(json)), promise);
    }
  }

  private ExecFrame.Head head(HttpRequest request) {
    QueryStringDecoder uri = new QueryStringDecoder(dialect.target(request.uri()));
    return new ExecFrame.Head(
        ApiVersion.split(uri.rawPath()).map(path -> path.version().text()),
        uri.rawQuery(),
        ExecFrame.Head.HEADERS.stream()
            .filter(request.headers()::contains)
            .collect(Collectors.toMap(name -> name, request.headers()::get)),
        HttpUtil.isTransferEncodingChunked(request) ? -1 : HttpUtil.getContentLength(request, 0L),
        request.protocolVersion().equals(HttpVersion.HTTP_1_0));
  }

  /** Bypasses TLS, whose close would wait behind input that the process does not read. */
  @Override
  public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
    markBrokenRun();
    finished = true;
    ctx.pipeline().firstContext().close(promise);
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof ChannelInputShutdownEvent || event instanceof SslCloseCompletionEvent) {
      markBroken();
    }
    ctx.fireUserEventTriggered(event);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    markBroken();
    ctx.fireExceptionCaught(cause);
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    markBroken();
    ready.tryFailure(new IOException("the node has closed the connection"));
    ctx.fireChannelInactive();
  }

  /** Records a broken exec, unless the gate closed the connection, as it does on success. */
  private void markBroken() {
    markBrokenRun();
    if (!finished && ready.isSuccess() && target.operation() == ContainerOperation.EXEC_START) {
      target.exec().ifPresent(brokenExecs::add);
    }
    finished = true;
  }

  /** A break on either side ends the input of a one-off run, which may then exit with 0. */
  private void markBrokenRun() {
    if (!finished
        && !endedWithClient
        && ready.isSuccess()
        && target.oneOff()
        && target.operation() == ContainerOperation.ATTACH) {
      brokenExecs.add(target.task().value());
    }
  }

  private void protocolError(ChannelHandlerContext ctx) {
    fail(ctx, 502, "sent a malformed frame");
  }

  private void fail(ChannelHandlerContext ctx, int status, String reason) {
    Refusal failure = target.failure(status, reason);
    ready.tryFailure(failure);
    exceptionCaught(ctx, failure);
  }
}
