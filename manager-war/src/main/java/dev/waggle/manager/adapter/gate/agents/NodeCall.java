package dev.waggle.manager.adapter.gate.agents;

import dev.waggle.manager.adapter.gate.access.ConnectionLimit;
import dev.waggle.manager.adapter.gate.handler.ClientConnection;
import dev.waggle.manager.adapter.gate.http.KeepAlive;
import dev.waggle.manager.core.agents.logs.Calls;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.util.ReferenceCountUtil;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An agent's connection that has stopped being HTTP: silent until this manager speaks first. */
final class NodeCall extends ChannelInboundHandlerAdapter implements Calls.Call {
  private final Channel channel;
  private volatile @Nullable Consumer<byte[]> heard;
  private volatile boolean hungUp;

  /** Whether bytes are asked for and have not come; on the caller's thread. */
  private boolean reading = true;

  private NodeCall(Channel channel) {
    this.channel = channel;
  }

  static NodeCall takeOver(ClientConnection agent) {
    Channel channel = agent.channel();
    NodeCall call = new NodeCall(channel);
    agent.upgrade(call);
    // Calls have limits of their own: readers of logs take no place from a node's session.
    ConnectionLimit.release(channel);
    // When the other side closes, Netty reads unasked all that the kernel holds.
    channel.config().setOption(ChannelOption.SO_RCVBUF, 64 << 10);
    KeepAlive.enable(channel);
    channel.read();
    return call;
  }

  void begin(Executor loop, Calls.Hearer hearer) {
    heard =
        bytes ->
            tell(
                loop,
                () -> {
                  reading = false;
                  hearer.heard(bytes);
                });
    whenClosed(() -> tell(loop, hearer::ended));
  }

  /**
   * Gives the connection up, with nothing but TLS in its pipeline, to a client's event loop: a back
   * connection shares its state with the client's. One of the two is told, on that loop.
   */
  void moveTo(EventLoop loop, Consumer<Channel> moved, Runnable closed) {
    Runnable arrived =
        () -> {
          if (channel.isActive()) {
            channel.pipeline().remove(this);
            moved.accept(channel);
          } else {
            closed.run();
          }
        };
    channel
        .deregister()
        .addListener(left -> loop.register(channel).addListener(done -> tell(loop, arrived)));
  }

  private void tell(Executor loop, Runnable news) {
    try {
      loop.execute(
          () -> {
            if (!hungUp) {
              news.run();
            }
          });
    } catch (RejectedExecutionException e) {
      // The client's connection has ended with the gate.
    }
  }

  void whenClosed(Runnable action) {
    channel.closeFuture().addListener(closed -> action.run());
  }

  @Override
  public void send(byte[] bytes) {
    channel.writeAndFlush(Unpooled.wrappedBuffer(bytes));
  }

  @Override
  public void read() {
    if (!reading) {
      reading = true;
      channel.read();
    }
  }

  @Override
  public void hangUp() {
    hungUp = true;
    channel.close();
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object msg) {
    Consumer<byte[]> to = heard;
    if (to != null && msg instanceof ByteBuf bytes) {
      to.accept(ByteBufUtil.getBytes(bytes));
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
