package dev.waggle.manager.adapter.gate.proxy;

import dev.waggle.manager.adapter.gate.http.Deadline;
import dev.waggle.manager.adapter.gate.upstream.HalfClose;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * One direction of a hijacked connection: copies bytes to the other channel, with backpressure. End
 * of input only half-closes the other channel, because {@code docker run -i} may send its last byte
 * long before it reads the first.
 */
final class Tunnel extends ChannelInboundHandlerAdapter {
  private static final Duration LINGER = Duration.ofSeconds(5);

  /** Long, because input after a TCP close causes a reset, which drops unsent output. */
  private static final Duration REMOTE_LINGER = Duration.ofMinutes(10);

  private final Channel peer;
  private final boolean toClient;
  private @Nullable Tunnel opposite;
  private @Nullable ChannelFuture lastWrite;
  private boolean inputEnded;
  private boolean finished;
  private boolean discarding;

  private Tunnel(Channel peer, boolean toClient) {
    this.peer = peer;
    this.toClient = toClient;
  }

  /** The two directions, to be put into the pipelines of the two channels. */
  static Tunnel[] between(Channel front, Channel back) {
    Tunnel fromFront = new Tunnel(back, false);
    Tunnel fromBack = new Tunnel(front, true);
    fromFront.opposite = fromBack;
    fromBack.opposite = fromFront;
    return new Tunnel[] {fromFront, fromBack};
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object msg) {
    if (discarding) {
      ReferenceCountUtil.release(msg);
    } else if (msg instanceof ByteBuf bytes) {
      lastWrite = peer.write(bytes);
    } else if (msg instanceof HttpContent part) {
      lastWrite = peer.write(part.content());
    } else {
      ReferenceCountUtil.release(msg);
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    peer.flush();
    if (inputEnded) {
      return;
    }
    ChannelFuture written = lastWrite;
    if (written == null || discarding) {
      ctx.read();
      return;
    }
    written.addListener(done -> {
      if (!done.isSuccess()) {
        onWriteFailed(ctx);
      }
      if (!inputEnded) {
        ctx.read();
      }
    });
  }

  /** Discards input after a failed write. Closes only if the opposite direction has finished. */
  private void onWriteFailed(ChannelHandlerContext ctx) {
    discarding = true;
    if (opposite != null && !opposite.finished) {
      return;
    }
    if (toClient) {
      ctx.close();
    } else {
      closeLater(ctx.channel());
    }
  }

  // Closing with unread input would reset the client before it has read the output.
  private void closeLater(Channel client) {
    Tunnel input = toClient ? opposite : this;
    Deadline.closeAfter(
        client, hasTls(client) && input != null && !input.inputEnded ? REMOTE_LINGER : LINGER);
  }

  private static boolean hasTls(Channel channel) {
    return channel.pipeline().get(SslHandler.class) != null;
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof ChannelInputShutdownEvent
        || event instanceof SslCloseCompletionEvent closed && closed.isSuccess()) {
      end(ctx);
    }
    ctx.fireUserEventTriggered(event);
  }

  private void end(ChannelHandlerContext ctx) {
    if (inputEnded) {
      return;
    }
    inputEnded = true;
    peer.writeAndFlush(Unpooled.EMPTY_BUFFER)
        .addListener(_ -> {
          finished = true;
          HalfClose inBand = peer.pipeline().get(HalfClose.class);
          if (opposite == null || opposite.finished) {
            ctx.close();
            peer.close();
          } else if (inBand != null) {
            inBand.endOutput(peer);
          } else if (peer instanceof DuplexChannel duplex) {
            endOutput(duplex);
          }
        });
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    inputEnded = true;
    finished = true;
    ChannelFuture flushed = peer.writeAndFlush(Unpooled.EMPTY_BUFFER);
    if (toClient && peer instanceof DuplexChannel client) {
      discardOpposite();
      flushed.addListener(_ -> endOutput(client));
      flushed.addListener(_ -> closeLater(peer));
    } else if (hasTls(ctx.channel())) {
      peer.close(); // drop the pending input of a client that may be revoked
    } else {
      flushed.addListener(ChannelFutureListener.CLOSE);
    }
    ctx.fireChannelInactive();
  }

  /** Half-closes. TLS needs a close_notify first, or the end looks like a broken connection. */
  private static void endOutput(DuplexChannel channel) {
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    if (tls == null) {
      channel.shutdownOutput();
    } else {
      tls.setCloseNotifyFlushTimeoutMillis(REMOTE_LINGER.toMillis());
      tls.closeOutbound().addListener(_ -> channel.shutdownOutput());
    }
  }

  private void discardOpposite() {
    if (opposite != null) {
      opposite.discarding = true;
      peer.read();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    ctx.close();
  }
}
