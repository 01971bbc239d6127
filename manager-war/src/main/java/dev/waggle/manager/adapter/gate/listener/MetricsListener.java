package dev.waggle.manager.adapter.gate.listener;

import dev.waggle.manager.adapter.gate.access.Caller;
import dev.waggle.manager.adapter.gate.http.Deadline;
import dev.waggle.manager.adapter.gate.proxy.GateContext;
import dev.waggle.manager.adapter.gate.upstream.SideCalls;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpServerCodec;
import java.net.InetSocketAddress;
import java.time.Duration;

/**
 * The port of {@code --metrics}: plain HTTP without authentication, one request per connection.
 * Requests are never forwarded to the server. See {@link MonitoringPages}.
 */
public final class MetricsListener {
  private static final int CONNECTIONS = 64;
  private static final int PER_ADDRESS = 16;
  private static final int MAX_HEAD = 8_192;
  private static final Duration CONNECTION_TIMEOUT = Duration.ofSeconds(30);

  private final TcpPort port;

  private MetricsListener(TcpPort port) {
    this.port = port;
  }

  /**
   * Binds the port, but accepts no connection before {@link #startAccepting}.
   *
   * @throws GateException if the port cannot be bound
   */
  public static MetricsListener bind(
      InetSocketAddress listen, GateContext context, EventLoopGroup acceptor, EventLoopGroup io) {
    EventLoop loop = io.next();
    SideCalls server =
        new SideCalls(context.backends(), Duration.ZERO, loop, new Caller.Local(0, 0));
    MonitoringPages pages =
        new MonitoringPages(path -> server.fork(() -> server.replica(path)), System::nanoTime);
    TcpPort port =
        new TcpPort(
            new UnauthenticatedLimit(CONNECTIONS, PER_ADDRESS),
            (channel, _) -> serve(channel, pages));
    port.bind(listen, "--metrics", acceptor, loop);
    return new MetricsListener(port);
  }

  public void startAccepting() {
    port.startAccepting();
  }

  public InetSocketAddress address() {
    return port.address();
  }

  /** Closes the port and all its connections, and waits until they are closed. */
  public void close() {
    port.close();
  }

  private static void serve(Channel channel, MonitoringPages pages) {
    Deadline.closeAfter(channel, CONNECTION_TIMEOUT);
    channel
        .pipeline()
        .addLast(new HttpServerCodec(MAX_HEAD, MAX_HEAD, MAX_HEAD), new OneRequest(pages));
    channel.config().setAutoRead(true);
  }

  private static final class OneRequest extends SimpleChannelInboundHandler<HttpRequest> {
    private final MonitoringPages pages;
    private boolean received;

    OneRequest(MonitoringPages pages) {
      this.pages = pages;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, HttpRequest request) {
      if (received) {
        ctx.close(); // pipelined requests would pile up in the codec
        return;
      }
      received = true;
      pages
          .answer(request)
          .thenAccept(
              page -> ctx.writeAndFlush(page.response()).addListener(ChannelFutureListener.CLOSE));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
      ctx.close();
    }
  }
}
