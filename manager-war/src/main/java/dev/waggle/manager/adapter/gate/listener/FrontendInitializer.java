package dev.waggle.manager.adapter.gate.listener;

import dev.waggle.manager.adapter.gate.access.Caller;
import dev.waggle.manager.adapter.gate.access.Certificates;
import dev.waggle.manager.adapter.gate.access.ClientGuard;
import dev.waggle.manager.adapter.gate.access.ConnectionLimit;
import dev.waggle.manager.adapter.gate.access.KeyGuard;
import dev.waggle.manager.adapter.gate.http.Deadline;
import dev.waggle.manager.adapter.gate.http.GateLimits;
import dev.waggle.manager.adapter.gate.proxy.FrontendHandler;
import dev.waggle.manager.adapter.gate.proxy.GateContext;
import dev.waggle.node.Threads;
import io.netty.channel.Channel;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.unix.PeerCredentials;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;

/** Sets up each connection of the API socket or the cluster port, and counts them by caller. */
final class FrontendInitializer {
  private final GateContext context;
  private final ConnectionLimit members;
  private final ConnectionLimit clients;
  private final UnauthenticatedLimit unauthenticated;

  /** Runs TLS handshakes off the event loops during a burst. Its thread ends when idle. */
  private final Executor handshakes;

  private FrontendInitializer(GateContext context, boolean local) {
    this.context = context;
    GateLimits limits = context.limits();
    this.members =
        new ConnectionLimit(
            limits.connections(), local ? limits.connections() : limits.connectionsPerNode());
    // A separate limit, so that remote clients cannot use up the agents' connections.
    this.clients = new ConnectionLimit(limits.connections() / 4, limits.connectionsPerNode());
    this.unauthenticated =
        new UnauthenticatedLimit(limits.unauthenticated(), limits.unauthenticatedPerAddress());
    this.handshakes =
        new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(limits.unauthenticated()),
            work -> Threads.daemon("gate-handshakes", work),
            new ThreadPoolExecutor.CallerRunsPolicy());
  }

  static FrontendInitializer local(GateContext context) {
    return new FrontendInitializer(context, true);
  }

  static TcpPort clusterPort(GateContext context) {
    FrontendInitializer front = new FrontendInitializer(context, false);
    return new TcpPort(front.unauthenticated, front::startHandshake);
  }

  void serveLocal(EpollDomainSocketChannel channel) throws IOException {
    PeerCredentials process = channel.peerCredentials();
    admit(channel, new Caller.Local(process.uid(), process.pid()), "");
  }

  private void startHandshake(Channel channel, String peer) {
    Optional<SSLEngine> tls = ClusterListener.engine(context.trust(), channel);
    if (tls.isEmpty()) {
      channel.close();
      return;
    }
    SslHandler ssl =
        unauthenticated.isInBurst(peer)
            ? new SslHandler(tls.get(), handshakes)
            : new SslHandler(tls.get());
    ssl.setHandshakeTimeout(context.limits().headTimeout().toMillis(), TimeUnit.MILLISECONDS);
    channel
        .pipeline()
        .addLast(
            ssl,
            new HandshakeHandler(
                context.trust().certificates(),
                caller -> onHandshake(channel, caller.orElse(new Caller.Anonymous(peer)), peer)));
  }

  private void onHandshake(Channel channel, Caller presented, String peer) {
    Certificates certificates = context.trust().certificates();
    Caller caller =
        KeyGuard.check(
            channel, ClientGuard.check(presented, context.trust().clients()), certificates);
    if (caller.isUnauthenticated()) {
      Deadline.closeAfter(channel, context.limits().unauthenticatedTimeout());
      FrontendHandler.install(channel, context, caller, peer);
    } else {
      unauthenticated.leave(channel);
      if (caller instanceof Caller.Node) {
        KeyGuard.watch(
            channel,
            caller,
            certificates,
            () -> Deadline.closeAfter(channel, context.limits().linger()));
      }
      admit(channel, caller, peer);
    }
  }

  private void admit(Channel channel, Caller caller, String peer) {
    if (caller.withCurrentRole(context.trust().managers()).isManager()) {
      unauthenticated.addManagerAddress(peer);
      // No limit for a manager, because it has already counted the clients it forwards for.
      FrontendHandler.install(channel, context, caller, peer);
      return;
    }
    if (caller instanceof Caller.Remote client) {
      ClientGuard.watch(channel, client, context.trust().clients());
      admitLimited(channel, caller, peer, clients, client.name());
    } else {
      admitLimited(channel, caller, peer, members, caller.nodeId());
    }
  }

  private void admitLimited(
      Channel channel, Caller caller, String peer, ConnectionLimit limit, String client) {
    if (limit.admit(channel, client)) {
      FrontendHandler.install(channel, context, caller, peer);
    } else {
      channel.close();
    }
  }
}
