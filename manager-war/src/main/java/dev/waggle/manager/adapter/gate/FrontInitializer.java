package dev.waggle.manager.adapter.gate;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.unix.PeerCredentials;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/** Sets up each connection that one door lets in, counts them and can end them all. */
@Sharable
final class FrontInitializer extends ChannelInitializer<Channel> {
  private static final AttributeKey<@Nullable Runnable> PLACE = AttributeKey.valueOf("place");

  private final Shared shared;
  private final boolean local;
  private final ConnectionLimit known;
  private final ConnectionLimit clients;
  private final Strangers strangers;
  private final ChannelGroup open = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);

  private FrontInitializer(Shared shared, boolean local) {
    this.shared = shared;
    this.local = local;
    GateLimits limits = shared.limits();
    this.known =
        new ConnectionLimit(
            limits.connections(), local ? limits.connections() : limits.connectionsPerNode());
    // Places of their own: no tool can take those of the agents.
    this.clients = new ConnectionLimit(limits.connections() / 4, limits.connectionsPerNode());
    this.strangers = new Strangers(limits.strangers(), limits.strangersPerAddress());
  }

  static FrontInitializer local(Shared shared) {
    return new FrontInitializer(shared, true);
  }

  static FrontInitializer cluster(Shared shared) {
    return new FrontInitializer(shared, false);
  }

  @Override
  protected void initChannel(Channel channel) throws IOException {
    open.add(channel);
    if (local) {
      PeerCredentials process = ((EpollDomainSocketChannel) channel).peerCredentials();
      letIn(channel, new Caller.Local(process.uid(), process.pid()), "");
    } else {
      greet(channel);
    }
  }

  private void greet(Channel channel) {
    String peer =
        channel.remoteAddress() instanceof InetSocketAddress address
            ? address.getAddress().getHostAddress()
            : "";
    Optional<SSLEngine> tls = ClusterDoor.engine(shared.config(), channel);
    if (tls.isEmpty() || !strangers.enter(channel, peer)) {
      channel.close();
      return;
    }
    channel.closeFuture().addListener(closed -> strangers.leave(channel));
    SslHandler ssl = new SslHandler(tls.get());
    ssl.setHandshakeTimeout(shared.limits().head().toMillis(), TimeUnit.MILLISECONDS);
    channel
        .pipeline()
        .addLast(
            ssl,
            new Greeting(
                shared.config().certificates(),
                caller -> greeted(channel, caller.orElse(new Caller.Anonymous(peer)), peer)));
  }

  private void greeted(Channel channel, Caller shown, String peer) {
    Caller caller = ClientGuard.checked(shown, shared.config().clients());
    if (caller.isStranger()) {
      Deadline.closes(channel, shared.limits().strangerLife());
      addHttp(channel, caller, peer);
    } else {
      strangers.leave(channel);
      letIn(channel, caller, peer);
    }
  }

  private void letIn(Channel channel, Caller caller, String peer) {
    if (caller.amongst(shared.config().managers()).isManager()) {
      // It hands on what others ask it, and has counted those at its own doors.
      addHttp(channel, caller, peer);
      return;
    }
    if (caller instanceof Caller.Client client) {
      NodeCall.keepAlive(channel);
      ClientGuard.watch(channel, client, shared.config().clients());
      letInCounted(channel, caller, peer, clients, client.name());
    } else {
      letInCounted(channel, caller, peer, known, caller.nodeId());
    }
  }

  private void letInCounted(
      Channel channel, Caller caller, String peer, ConnectionLimit places, String client) {
    if (!places.enter(client)) {
      channel.close();
      return;
    }
    channel.attr(PLACE).set(() -> places.leave(client));
    channel.closeFuture().addListener(closed -> freePlace(channel));
    addHttp(channel, caller, peer);
  }

  /** The connection is not counted any more. */
  static void freePlace(Channel channel) {
    Runnable leave = channel.attr(PLACE).getAndSet(null);
    if (leave != null) {
      leave.run();
    }
  }

  private void addHttp(Channel channel, Caller caller, String peer) {
    HeadTimeout headTimeout = new HeadTimeout(shared.limits().head());
    RequestDecoder decoder = RequestDecoder.of(caller);
    AnswerEncoder encoder = new AnswerEncoder();
    channel
        .pipeline()
        .addLast(
            headTimeout,
            decoder,
            encoder,
            new FrontHandler(shared, decoder, encoder, headTimeout, caller, peer));
  }

  /** Ends every connection of this door, and each that still slips in. */
  void closeAll() {
    open.close().awaitUninterruptibly(1, TimeUnit.SECONDS);
  }
}
