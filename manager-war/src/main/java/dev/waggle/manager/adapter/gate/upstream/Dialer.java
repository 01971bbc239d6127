package dev.waggle.manager.adapter.gate.upstream;

import dev.waggle.manager.adapter.gate.access.Caller;
import dev.waggle.manager.adapter.gate.access.TlsPeers;
import dev.waggle.manager.adapter.gate.http.GateLimits;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoop;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/** Opens backend connections, on the event loop of the client connection that needs them. */
public final class Dialer {
  private static final int LOCAL_CONNECT_MILLIS = 5_000;
  private static final int LEADER_CONNECT_MILLIS = 1_500;
  private static final int LEADER_HANDSHAKE_MILLIS = 2_000;
  private static final AttributeKey<@Nullable SSLContext> DIALED_WITH =
      AttributeKey.valueOf("dialed with");

  private final Supplier<Optional<SSLContext>> clientTls;
  private final LocalServer server;

  public Dialer(LocalServer server, Supplier<Optional<SSLContext>> clientTls) {
    this.server = server;
    this.clientTls = clientTls;
  }

  /** Connects to the target. For a leader, also verifies the identity in its certificate. */
  public Future<BackendHandler> dial(Target target, EventLoop loop) {
    Promise<BackendHandler> ready = loop.newPromise();
    if (target instanceof Target.Leader leader) {
      dialLeader(leader, loop, ready);
    } else {
      dialLocal(target, loop, ready);
    }
    return ready;
  }

  /** Whether the connection uses a replaced certificate, whose root CA may be rotated out. */
  public boolean isOutdated(BackendHandler backend) {
    SSLContext used = backend.channel().attr(DIALED_WITH).get();
    return used != null && !clientTls.get().equals(Optional.of(used));
  }

  private void dialLocal(Target target, EventLoop loop, Promise<BackendHandler> ready) {
    boolean engine = target instanceof Target.Engine;
    SocketAddress address =
        target instanceof Target.Engine e
            ? new DomainSocketAddress(e.socket().toFile())
            : new InetSocketAddress(server.host(), ((Target.Server) target).port());
    BackendHandler backend = new BackendHandler(target);
    Bootstrap bootstrap =
        bootstrap(loop, backend, null, LOCAL_CONNECT_MILLIS)
            .channel(engine ? EpollDomainSocketChannel.class : EpollSocketChannel.class);
    bootstrap
        .connect(address)
        .addListener(connected -> {
          if (connected.isSuccess() && !engine && !server.holdsPort()) {
            backend.close();
            ready.tryFailure(new IOException("it has closed its HTTP port"));
          } else if (connected.isSuccess()) {
            if (!engine && !server.root().isEmpty()) {
              ChannelPipeline pipeline = backend.channel().pipeline();
              pipeline.addBefore(
                  pipeline.context(backend).name(),
                  null,
                  new ContextRoot(server.root(), ContextRoot.IDLE));
            }
            ready.trySuccess(backend);
          } else {
            ready.tryFailure(connected.cause());
          }
        });
  }

  private void dialLeader(Target.Leader leader, EventLoop loop, Promise<BackendHandler> ready) {
    Optional<SSLContext> tls = clientTls.get();
    if (tls.isEmpty()) {
      ready.tryFailure(new IOException("this node has no certificate of the swarm"));
      return;
    }
    SSLEngine engine =
        tls.get().createSSLEngine(leader.addr().getHostString(), leader.addr().getPort());
    engine.setUseClientMode(true);
    engine.setEnabledProtocols(new String[] {"TLSv1.3"});
    SslHandler ssl = new SslHandler(engine);
    ssl.setHandshakeTimeoutMillis(LEADER_HANDSHAKE_MILLIS);
    BackendHandler backend = new BackendHandler(leader);
    ChannelFuture connecting =
        bootstrap(loop, backend, ssl, LEADER_CONNECT_MILLIS)
            .channel(EpollSocketChannel.class)
            // A leader that was powered off answers no packet: without these its streams hang.
            .option(ChannelOption.SO_KEEPALIVE, true)
            .option(EpollChannelOption.TCP_KEEPIDLE, 5)
            .option(EpollChannelOption.TCP_KEEPINTVL, 2)
            .option(EpollChannelOption.TCP_KEEPCNT, 3)
            .option(EpollChannelOption.TCP_USER_TIMEOUT, 10_000)
            .connect(leader.addr());
    connecting.channel().attr(DIALED_WITH).set(tls.get());
    connecting.addListener(connected -> {
      if (!connected.isSuccess()) {
        ready.tryFailure(connected.cause());
        return;
      }
      connecting.channel().read();
      ssl.handshakeFuture()
          .addListener(done -> onHandshake(done, ssl.engine(), leader, backend, ready));
    });
  }

  private static void onHandshake(
      Future<? super Channel> handshake,
      SSLEngine engine,
      Target.Leader leader,
      BackendHandler backend,
      Promise<BackendHandler> ready) {
    if (!handshake.isSuccess()) {
      ready.tryFailure(handshake.cause());
      return;
    }
    Optional<Caller.Node> peer = TlsPeers.peer(engine);
    if (peer.filter(node -> node.isManager() && node.id().equals(leader.nodeId())).isEmpty()) {
      backend.close();
      ready.tryFailure(
          new IOException(
              "the peer at its address is "
                  + peer.map(Caller::text).orElse("no member of the swarm")));
      return;
    }
    backend.setOwnNodeId(TlsPeers.self(engine).map(Caller.Node::id).orElse("unknown"));
    ready.trySuccess(backend);
  }

  public static HttpDecoderConfig answerLimits() {
    return new HttpDecoderConfig()
        .setMaxInitialLineLength(8 * 1024)
        .setMaxHeaderSize(64 * 1024)
        .setMaxChunkSize(64 * 1024)
        .setValidateHeaders(false);
  }

  private static Bootstrap bootstrap(
      EventLoop loop, BackendHandler backend, @Nullable SslHandler ssl, int connectMillis) {
    return new Bootstrap()
        .group(loop)
        .option(ChannelOption.AUTO_READ, false)
        .option(ChannelOption.RECVBUF_ALLOCATOR, GateLimits.readSizes())
        // A failed write must not throw away an answer that is waiting to be read.
        .option(ChannelOption.AUTO_CLOSE, false)
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, connectMillis)
        .handler(
            new ChannelInitializer<Channel>() {
              @Override
              protected void initChannel(Channel channel) {
                if (ssl != null) {
                  channel.pipeline().addLast(ssl);
                }
                channel
                    .pipeline()
                    .addLast(new HttpClientCodec(answerLimits(), true, false), backend);
              }
            });
  }
}
