package dev.waggle.manager.adapter.gate.listener;

import dev.waggle.manager.adapter.gate.access.SharedPool;
import dev.waggle.manager.adapter.gate.http.GateLimits;
import dev.waggle.manager.adapter.gate.proxy.GateContext;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/** The console's port: plain HTTP on loopback, or TLS 1.3. It asks nobody for a certificate. */
public final class ConsoleListener {
  private static final String OPTION = "--console";

  private final List<Channel> listening;
  private final Front front;

  private ConsoleListener(List<Channel> listening, Front front) {
    this.listening = listening;
    this.front = front;
  }

  /**
   * Binds the port and serves it at once.
   *
   * @param tls queried for each connection, and must not block; empty for plain HTTP
   * @throws GateException if the port cannot be bound
   */
  public static ConsoleListener open(
      InetSocketAddress listen,
      Optional<Supplier<SSLContext>> tls,
      GateContext context,
      EventLoopGroup accepting,
      EventLoopGroup io) {
    Front front = new Front(context.withOwnStrangers(), tls);
    List<Channel> listening = new ArrayList<>();
    listening.add(TcpPort.bind(listen, OPTION, front, accepting, io));
    if (tls.isEmpty()) {
      // Browsers look for a name below localhost there first, so nobody else may listen there.
      try {
        InetSocketAddress twin = new InetSocketAddress(NetUtil.LOCALHOST6, listen.getPort());
        listening.add(TcpPort.bind(twin, OPTION, front, accepting, io));
      } catch (GateException e) {
        // Any other failure means that the machine has no IPv6.
        if (TcpPort.isInUse(e)) {
          listening.get(0).close().awaitUninterruptibly();
          throw e;
        }
      }
    }
    listening.forEach(port -> port.config().setAutoRead(true));
    return new ConsoleListener(listening, front);
  }

  public InetSocketAddress address() {
    return (InetSocketAddress) listening.get(0).localAddress();
  }

  /** Closes the port and all its connections; waits for that. */
  public void close() {
    listening.forEach(port -> port.close().awaitUninterruptibly());
    front.open.close().awaitUninterruptibly(1, TimeUnit.SECONDS);
  }

  @ChannelHandler.Sharable
  private static final class Front extends ChannelInitializer<Channel> {
    final ChannelGroup open = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);
    private final GateContext context;
    private final Optional<Supplier<SSLContext>> tls;
    private final Strangers strangers;
    private final SharedPool places;

    Front(GateContext context, Optional<Supplier<SSLContext>> tls) {
      this.context = context;
      this.tls = tls;
      GateLimits limits = context.limits();
      this.strangers = new Strangers(limits.strangers(), limits.strangersPerAddress());
      int most = limits.connections() / 4;
      this.places = SharedPool.ofPeople(most, most - most / 4, limits.connectionsPerNode());
    }

    @Override
    protected void initChannel(Channel channel) {
      open.add(channel);
      // Never without an address: behind the gate that would mean the API socket.
      if (!(channel.remoteAddress() instanceof InetSocketAddress from)
          || !strangers.enter(channel, from.getAddress().getHostAddress())) {
        channel.close();
        return;
      }
      channel.closeFuture().addListener(closed -> strangers.leave(channel));
      tls.ifPresent(current -> channel.pipeline().addLast(handshake(current.get())));
      new ConsoleConnection(channel, from.getAddress().getHostAddress(), context, strangers, places)
          .serve();
    }

    private SslHandler handshake(SSLContext current) {
      SSLEngine engine = current.createSSLEngine();
      engine.setUseClientMode(false);
      engine.setEnabledProtocols(new String[] {ClusterListener.PROTOCOL});
      SslHandler ssl = new SslHandler(engine);
      ssl.setHandshakeTimeout(context.limits().head().toMillis(), TimeUnit.MILLISECONDS);
      return ssl;
    }
  }
}
