package dev.waggle.manager.adapter.gate.agents;

import dev.waggle.manager.adapter.gate.access.ConnectionLimit;
import dev.waggle.manager.adapter.gate.handler.ClientConnection;
import dev.waggle.manager.core.agents.logs.Calls;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.util.ReferenceCountUtil;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A connection that an agent opens so that this manager can call it. Idle until then. */
final class NodeCall extends ChannelInboundHandlerAdapter implements Calls.Call {
  private static final int MAX_BACKLOG_BYTES = 1 << 20;

  private final Channel channel;
  private volatile @Nullable Consumer<byte[]> onBytes;
  private volatile boolean hungUp;

  /** Whether a read is pending. Confined to the caller's thread. */
  private boolean reading = true;

  private NodeCall(Channel channel) {
    this.channel = channel;
  }

  static NodeCall takeOver(ClientConnection agent) {
    Channel channel = agent.channel();
    NodeCall call = new NodeCall(channel);
    agent.upgrade(call);
    // Calls have their own limits, so log readers use up none of a node's session connections.
    ConnectionLimit.release(channel);

    channel.read();
    return call;
  }

  /** Netty reads the whole kernel buffer when the peer closes, and clients have many calls. */
  void shrinkBuffer() {
    try {
      channel.config().setOption(ChannelOption.SO_RCVBUF, 64 << 10);
    } catch (ChannelException _) {
      channel.close();
    }
  }

  void begin(Executor loop, Calls.Listener listener) {
    onBytes =
        bytes ->
            notifyOn(
                loop,
                () -> {
                  reading = false;
                  listener.onData(bytes);
                });
    whenClosed(() -> notifyOn(loop, listener::onClosed));
  }

  /**
   * Moves the connection, with only TLS in its pipeline, to a client's event loop, because both
   * share state. Then calls either {@code onMoved} or {@code closed} on that loop.
   */
  void moveTo(EventLoop loop, Consumer<Channel> onMoved, Runnable closed) {
    Runnable onRegistered =
        () -> {
          if (channel.isActive()) {
            channel.pipeline().remove(this);
            onMoved.accept(channel);
          } else {
            closed.run();
          }
        };
    channel
        .deregister()
        .addListener(_ -> loop.register(channel).addListener(_ -> notifyOn(loop, onRegistered)));
  }

  private void notifyOn(Executor loop, Runnable callback) {
    try {
      loop.execute(() -> {
        if (!hungUp) {
          callback.run();
        }
      });
    } catch (RejectedExecutionException _) {
      // The gate has stopped, which closed the client's connection.
    }
  }

  void whenClosed(Runnable action) {
    channel.closeFuture().addListener(_ -> action.run());
  }

  @Override
  public void send(byte[] bytes) {
    channel.writeAndFlush(Unpooled.wrappedBuffer(bytes));
  }

  @Override
  public boolean isBacklogged() {
    return channel.bytesBeforeWritable() > MAX_BACKLOG_BYTES;
  }

  @Override
  public void read() {
    if (!reading) {
      reading = true;
      channel.read();
    }
  }

  @Override
  public void close() {
    hungUp = true;
    channel.close();
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object msg) {
    Consumer<byte[]> consumer = onBytes;
    if (consumer != null && msg instanceof ByteBuf bytes) {
      consumer.accept(ByteBufUtil.getBytes(bytes));
    } else {
      ctx.close();
    }
    ReferenceCountUtil.release(msg);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    ctx.close();
  }
}
