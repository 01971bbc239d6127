package dev.waggle.manager.adapter.gate.listener;

import dev.waggle.manager.adapter.gate.access.Caller;
import dev.waggle.manager.adapter.gate.access.Certificates;
import dev.waggle.manager.adapter.gate.access.KeyGuard;
import dev.waggle.manager.adapter.gate.access.RootGuard;
import dev.waggle.manager.adapter.gate.access.TlsPeers;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * The first handler of a TLS connection: it waits for the handshake, identifies the caller, and
 * makes way for HTTP.
 */
final class HandshakeHandler extends ChannelInboundHandlerAdapter {
  private final Certificates certificates;
  private final Consumer<Optional<Caller>> onHandshake;

  /**
   * @param certificates checks the presented certificate
   * @param onHandshake gets the authenticated node or client, or empty; must add the HTTP handlers
   */
  HandshakeHandler(Certificates certificates, Consumer<Optional<Caller>> onHandshake) {
    this.certificates = certificates;
    this.onHandshake = onHandshake;
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    context.read();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof SslHandshakeCompletionEvent handshake) {
      SslHandler ssl = context.pipeline().get(SslHandler.class);
      if (!handshake.isSuccess() || ssl == null) {
        context.close();
        return;
      }
      SSLSession session = ssl.engine().getSession();
      Optional<Caller> client = client(session);
      if (client.isEmpty() && !session.getProtocol().equals(ClusterListener.PROTOCOL)) {
        context.close();
        return;
      }
      RootGuard.watch(context.channel(), session, certificates);
      KeyGuard.remember(context.channel(), session);
      onHandshake.accept(client.or(() -> TlsPeers.caller(ssl.engine(), certificates)));
      if (!context.isRemoved()) {
        context.pipeline().remove(this);
      }
    }
  }

  private static Optional<Caller> client(SSLSession session) {
    try {
      return Caller.Client.of((X509Certificate) session.getPeerCertificates()[0]);
    } catch (SSLPeerUnverifiedException _) {
      return Optional.empty();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    context.close();
  }
}
