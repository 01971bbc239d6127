package dev.waggle.manager.adapter.gate.listener;

import dev.waggle.manager.adapter.gate.access.Trust;
import dev.waggle.manager.adapter.gate.proxy.GateContext;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/** Listens on the cluster port with TLS 1.3. Client certificates are requested, but optional. */
public final class ClusterListener {
  static final String PROTOCOL = "TLSv1.3";

  /** For clients only: docker-py before version 6 speaks nothing newer. */
  private static final String OLDER_PROTOCOL = "TLSv1.2";

  /** The cipher suites of TLS 1.3, and their equivalents in TLS 1.2. */
  private static final Pattern CIPHERS =
      Pattern.compile("TLS_(ECDHE_ECDSA_WITH_)?(AES_\\d+_GCM|CHACHA20_POLY1305)_SHA\\d+");

  private final TcpPort port;

  private ClusterListener(TcpPort port) {
    this.port = port;
  }

  /** Binds the port. Clients wait in the kernel's backlog until {@link #startAccepting}. */
  public static ClusterListener bind(
      InetSocketAddress listen, GateContext context, EventLoopGroup acceptor, EventLoopGroup io) {
    TcpPort port = FrontendInitializer.clusterPort(context);
    port.bind(listen, "--listen", acceptor, io);
    return new ClusterListener(port);
  }

  /** The server's side of TLS for a connection; empty while the node has no certificate. */
  static Optional<SSLEngine> engine(Trust trust, Channel channel) {
    return Optional.ofNullable((InetSocketAddress) channel.localAddress())
        .flatMap(local -> trust.clients().tls(NetUtil.toAddressString(local.getAddress())))
        .map(tls -> engine(tls, PROTOCOL, OLDER_PROTOCOL))
        .or(() -> trust.serverTls().get().map(tls -> engine(tls, PROTOCOL)));
  }

  private static SSLEngine engine(SSLContext tls, String... protocols) {
    SSLEngine engine = tls.createSSLEngine();
    engine.setUseClientMode(false);
    engine.setWantClientAuth(true);
    engine.setEnabledProtocols(protocols);
    engine.setEnabledCipherSuites(
        Stream.of(engine.getEnabledCipherSuites())
            .filter(CIPHERS.asMatchPredicate())
            .toArray(String[]::new));
    return engine;
  }

  public InetSocketAddress address() {
    return port.address();
  }

  public void startAccepting() {
    port.startAccepting();
  }

  public void close() {
    port.close();
  }
}
