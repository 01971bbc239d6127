package dev.waggle.manager.adapter.gate.listener;

import dev.waggle.manager.adapter.gate.http.GateLimits;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.unix.Errors.NativeIoException;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A TCP port that anybody may connect to. It binds, limits the unauthenticated connections, and
 * closes all of them.
 */
final class TcpPort {
  /** Linux errno values, which are the same on x86_64 and aarch64. */
  private static final int ADDRESS_IN_USE = 98;

  private static final int NO_SUCH_ADDRESS = 99;

  private final List<Channel> serverChannels = new CopyOnWriteArrayList<>();
  private final ChannelGroup connections =
      new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);
  private final UnauthenticatedLimit unauthenticated;
  private final BiConsumer<Channel, String> serve;

  /**
   * A port that is not bound yet.
   *
   * @param serve sets up each connection that {@code unauthenticated} admits; it also gets the
   *     client's address
   */
  TcpPort(UnauthenticatedLimit unauthenticated, BiConsumer<Channel, String> serve) {
    this.unauthenticated = unauthenticated;
    this.serve = serve;
  }

  /**
   * Binds one more address. Clients wait in the kernel's queue until {@link #startAccepting}.
   *
   * @param option the command-line option that sets the address, for the error message
   * @throws GateException if the port cannot be bound
   */
  void bind(InetSocketAddress listen, String option, EventLoopGroup acceptor, EventLoopGroup io) {
    // Request IPv6 explicitly: the server's JVM may be set to prefer IPv4.
    ChannelFactory<EpollServerSocketChannel> sockets =
        listen.getAddress() instanceof Inet6Address ipv6 && ipv6.isLoopbackAddress()
            ? () -> new EpollServerSocketChannel(SocketProtocolFamily.INET6)
            : EpollServerSocketChannel::new;
    ChannelFuture binding =
        new ServerBootstrap()
            .group(acceptor, io)
            .channelFactory(sockets)
            .option(ChannelOption.SO_REUSEADDR, true)
            .option(ChannelOption.SO_BACKLOG, 1024)
            .option(ChannelOption.AUTO_READ, false)
            .childOption(ChannelOption.AUTO_READ, false)
            .childOption(ChannelOption.RECVBUF_ALLOCATOR, GateLimits.clusterReadSizes())
            .childOption(ChannelOption.TCP_NODELAY, true)
            // A peer that loses power closes nothing, and the kernel's default is two hours.
            .childOption(ChannelOption.SO_KEEPALIVE, true)
            .childOption(EpollChannelOption.TCP_KEEPIDLE, 30)
            .childOption(EpollChannelOption.TCP_KEEPINTVL, 5)
            .childHandler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    admit(channel);
                  }
                })
            .bind(listen);
    binding.awaitUninterruptibly();
    if (!binding.isSuccess()) {
      throw new GateException(bindError(listen, option, binding.cause()), binding.cause());
    }
    serverChannels.add(binding.channel());
  }

  private void admit(Channel channel) {
    connections.add(channel);
    // Require an address, because later code treats a peer without one as the local socket.
    if (!(channel.remoteAddress() instanceof InetSocketAddress peer)
        || !unauthenticated.enter(channel, NetUtil.toAddressString(peer.getAddress()))) {
      channel.close();
      return;
    }
    channel.closeFuture().addListener(_ -> unauthenticated.leave(channel));
    serve.accept(channel, NetUtil.toAddressString(peer.getAddress()));
  }

  void startAccepting() {
    serverChannels.forEach(socket -> socket.config().setAutoRead(true));
  }

  /** The address that was bound first. */
  InetSocketAddress address() {
    return (InetSocketAddress) serverChannels.getFirst().localAddress();
  }

  /** Closes the port and all its connections, and waits until they are closed. */
  void close() {
    serverChannels.forEach(socket -> socket.close().awaitUninterruptibly());
    connections.close().awaitUninterruptibly(1, TimeUnit.SECONDS);
  }

  static boolean isInUse(GateException failure) {
    return errno(failure.getCause()) == ADDRESS_IN_USE;
  }

  /** Returns the errno. The error's text is localized and cannot be matched. */
  private static int errno(@Nullable Throwable cause) {
    return cause instanceof NativeIoException nativeError ? -nativeError.expectedErr() : 0;
  }

  private static String bindError(InetSocketAddress listen, String option, Throwable cause) {
    int error = errno(cause);
    if (error == ADDRESS_IN_USE) {
      return "port "
          + listen.getPort()
          + " is already in use: stop what listens there (another node, dockerd in swarm mode?) or"
          + " choose another with "
          + option
          + " ADDR:PORT";
    }
    if (error == NO_SUCH_ADDRESS || listen.isUnresolved()) {
      return "cannot listen on "
          + listen.getHostString()
          + ": this machine has no such address; choose one that it has with "
          + option
          + " ADDR:PORT";
    }
    return "cannot listen on " + NetUtil.toSocketAddressString(listen) + ": " + cause.getMessage();
  }
}
