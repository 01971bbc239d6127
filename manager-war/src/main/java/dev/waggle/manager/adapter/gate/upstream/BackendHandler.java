package dev.waggle.manager.adapter.gate.upstream;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A backend connection: to the server, the engine or the leader. A client connection has one, which
 * carries one exchange at a time. Confined to the client connection's event loop.
 */
public final class BackendHandler extends ChannelInboundHandlerAdapter {
  /** Receives the answer. */
  public interface Receiver {
    /** Takes ownership of a part. Returns the write that the next read waits for, if any. */
    @Nullable ChannelFuture answer(HttpObject part);

    /** The connection broke. */
    void failed(Throwable cause);
  }

  private final Target target;
  private String ownNodeId = "";
  private @Nullable Channel channel;
  private @Nullable Receiver exchange;
  private @Nullable ChannelFuture lastAnswerWrite;

  public BackendHandler(Target target) {
    this.target = target;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    channel = ctx.channel();
  }

  public Target target() {
    return target;
  }

  /** Records the node id with which this connection authenticated to the leader. */
  void setOwnNodeId(String nodeId) {
    ownNodeId = nodeId;
  }

  public String ownNodeId() {
    return ownNodeId;
  }

  public boolean isOpen() {
    return channel().isActive();
  }

  /** Whether the next exchange may begin: the last one has its whole answer. */
  boolean isIdle() {
    return exchange == null && isOpen();
  }

  public Channel channel() {
    if (channel == null) {
      throw new AssertionError("not connected yet: " + target);
    }
    return channel;
  }

  /** Sends a request's head. The receiver gets the answer until {@link #release} is called. */
  public void begin(Receiver newExchange, HttpRequest head) {
    exchange = newExchange;
    // Do not wait for a write to the previous client, which may have disconnected.
    lastAnswerWrite = null;
    channel().write(head);
    channel().read();
  }

  public ChannelFuture send(HttpContent part) {
    return channel().write(part);
  }

  public void flush() {
    channel().flush();
  }

  /** The exchange is over; the connection may carry the next one. */
  public void release() {
    exchange = null;
  }

  public void close() {
    exchange = null;
    channel().close();
  }

  /** Replaces HTTP by the tunnel, which gets the bytes that the codec has buffered. */
  public void switchTo(ChannelHandler tunnel) {
    exchange = null;
    channel().pipeline().addLast(tunnel);
    channel().pipeline().remove(this);
    if (target instanceof Target.RemoteEngine) {
      channel().pipeline().remove(HttpResponseDecoder.class);
    } else {
      channel().pipeline().remove(HttpClientCodec.class);
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object msg) {
    Receiver current = exchange;
    if (current == null) {
      // Unsolicited data: the next answer would not match its request either.
      ReferenceCountUtil.release(msg);
      ctx.close();
      return;
    }
    HttpObject part = (HttpObject) msg;
    if (part.decoderResult().isFailure()) {
      ReferenceCountUtil.release(msg);
      fail(ctx, part.decoderResult().cause());
      return;
    }
    ChannelFuture written = current.answer(part);
    if (written != null) {
      lastAnswerWrite = written;
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    ChannelFuture written = lastAnswerWrite;
    if (written == null) {
      ctx.read();
      return;
    }
    written.channel().flush();
    written.addListener(done -> {
      if (done.isSuccess()) {
        ctx.read();
      }
    });
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    fail(ctx, new IOException("connection closed"));
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    fail(ctx, cause);
  }

  private void fail(ChannelHandlerContext ctx, Throwable cause) {
    Receiver current = exchange;
    exchange = null;
    ctx.close();
    if (current != null) {
      current.failed(cause);
    }
  }
}
