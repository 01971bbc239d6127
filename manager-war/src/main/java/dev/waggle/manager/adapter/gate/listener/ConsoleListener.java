package dev.waggle.manager.adapter.gate.listener;

import dev.waggle.manager.adapter.gate.access.SharedPool;
import dev.waggle.manager.adapter.gate.http.GateLimits;
import dev.waggle.manager.adapter.gate.proxy.GateContext;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/** Listens on the console's port: plain HTTP on loopback, or TLS 1.3 without client auth. */
public final class ConsoleListener {
  private static final String OPTION = "--console";

  private final TcpPort port;

  private ConsoleListener(TcpPort port) {
    this.port = port;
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
      EventLoopGroup acceptor,
      EventLoopGroup io) {
    Front front = new Front(context.withOwnUnauthenticatedBudget(), tls);
    TcpPort port = new TcpPort(front.unauthenticated, front::serve);
    port.bind(listen, OPTION, acceptor, io);
    if (tls.isEmpty()) {
      // Also bind ::1, which browsers try first for *.localhost, so no other program can.
      try {
        InetSocketAddress ipv6 = new InetSocketAddress(NetUtil.LOCALHOST6, listen.getPort());
        port.bind(ipv6, OPTION, acceptor, io);
      } catch (GateException e) {
        // Any other failure means that the machine has no IPv6.
        if (TcpPort.isInUse(e)) {
          port.close();
          throw e;
        }
      }
    }
    port.startAccepting();
    return new ConsoleListener(port);
  }

  public InetSocketAddress address() {
    return port.address();
  }

  /** Closes the port and all its connections, and waits until they are closed. */
  public void close() {
    port.close();
  }

  private static final class Front {
    private final GateContext context;
    private final Optional<Supplier<SSLContext>> tls;
    private final UnauthenticatedLimit unauthenticated;
    private final SharedPool permits;

    Front(GateContext context, Optional<Supplier<SSLContext>> tls) {
      this.context = context;
      this.tls = tls;
      GateLimits limits = context.limits();
      this.unauthenticated =
          new UnauthenticatedLimit(limits.unauthenticated(), limits.unauthenticatedPerAddress());
      int max = limits.connections() / 4;
      this.permits = SharedPool.consoleOnly(max, max - max / 4, limits.connectionsPerNode());
    }

    void serve(Channel channel, String peer) {
      tls.ifPresent(provided -> channel.pipeline().addLast(handshake(provided.get())));
      new ConsoleConnection(channel, peer, context, unauthenticated, permits).serve();
    }

    private SslHandler handshake(SSLContext provided) {
      SSLEngine engine = provided.createSSLEngine();
      engine.setUseClientMode(false);
      engine.setEnabledProtocols(new String[] {ClusterListener.PROTOCOL});
      SslHandler ssl = new SslHandler(engine);
      ssl.setHandshakeTimeout(context.limits().headTimeout().toMillis(), TimeUnit.MILLISECONDS);
      return ssl;
    }
  }
}
